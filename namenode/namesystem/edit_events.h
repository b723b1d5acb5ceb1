// Turns edits, which name inodes by id, into Hadoop's inotify events, which name them by path.
//
// Owns:    room for two paths, so that an edit allocates nothing. Borrows the tree and the history.
// Threads: not thread-safe (the namesystem's writer lock).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "namenode/namesystem/directory.h"
#include "namenode/namesystem/event_history.h"

namespace tusk::proto::edits {
class EditOp;
class NewDirectory;
}  // namespace tusk::proto::edits

namespace tusk::namenode {

class EditEvents {
 public:
  EditEvents(const Directory* directory, EventHistory* history)
      : directory_(*directory), history_(*history) {}

  // Each checked edit passes both, around its effect. What loses its path is noted before.
  void BeforeEdit(TxId txid, const proto::edits::EditOp& op);
  void AfterEdit(TxId txid, const proto::edits::EditOp& op);

 private:
  // Adds the event with the path that the inode has now.
  void Note(int64_t inode_id, NamespaceEvent event);
  void NoteDirectory(TxId txid, const proto::edits::NewDirectory& made, int64_t time_ms);
  void NoteClose(TxId txid, int64_t inode_id, int64_t time_ms);
  void NoteAttributes(TxId txid, const proto::edits::EditOp& op);
  // The path of `name` in the directory `parent`. It lies at the end of `room`.
  std::string_view PathIn(const Inode* parent, std::string_view name, std::string* room) const;

  const Directory& directory_;
  EventHistory& history_;
  std::string path_room_;
  std::string target_room_;
};

}  // namespace tusk::namenode
