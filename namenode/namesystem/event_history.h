// The latest changes to the namespace, by path, for clients that follow them (Hadoop's inotify).
//
// The edit log cannot serve them: its edits name inodes by id, and it is purged at each checkpoint.
// So events are noted whenever an edit is applied (edit_events.h): live, on a standby and in the replay
// at a start. All NameNodes of a log therefore have the same events under the same txids.
//
// Owns:    the events, packed in chunks. The oldest chunk goes when the limit is reached.
// Threads: not thread-safe (the namesystem's lock), but for Widen.
// On disk: nothing.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "common/protocol/ids.h"

namespace tusk::namenode {

enum class EventKind : uint8_t {
  kCreateFile,
  kCreateDirectory,
  kClose,
  kAppend,
  kRename,
  kUnlink,
  kTruncate,
  kTimes,
  kReplication,
  kOwner,
  kPermission,
  kAcl,
  kXAttr,
};

// The part of an event that has a fixed size.
struct EventHead {
  TxId txid;
  int64_t time_ms = 0;
  // The block size of kCreateFile, the length of kClose and kTruncate, the access time of kTimes.
  int64_t amount = 0;
  uint16_t permission = 0;
  uint16_t replication = 0;
  EventKind kind = EventKind::kCreateFile;
  // Whether kCreateFile may overwrite, and whether kAppend begins a new block.
  bool flag = false;
};

// It borrows its texts.
struct NamespaceEvent {
  EventHead head;
  std::string_view path;
  std::string_view owner;
  std::string_view group;
  // The new path of kRename. For kAcl and kXAttr it is the serialized SetAcl or SetXAttr.
  std::string_view detail;
};

// A copy of all events of the edits from `first` to `last`. Many edits have none.
struct EventPage {
  TxId first;
  TxId last;
  std::string packed;

  // They borrow from this page.
  std::vector<NamespaceEvent> Events() const;
};

class EventHistory {
 public:
  struct Limits {
    int64_t bytes = 1 << 20;
    int64_t watched_bytes = 64 << 20;  // This counts from the first Widen on, if it is more.
  };

  explicit EventHistory(Limits limits) : limits_(limits) {}

  // Nothing is known of the edits up to `last`, which came with the image.
  void BeginAfter(TxId last) { forgotten_ = last; }
  // Txids do not fall from one event to the next.
  void Add(const NamespaceEvent& event);
  // Somebody follows the events, so more of them are worth their memory.
  void Widen() const { watched_.store(true, std::memory_order_relaxed); }

  // The page begins with the edit `from`, or later if that is forgotten, and ends with `up_to` at the
  // latest. It ends early after the edit with which it has `max_events` events or a megabyte. Its
  // `last` is below its `first` when there is no such edit.
  EventPage Read(TxId from, TxId up_to, int64_t max_events) const;

 private:
  struct Chunk {
    TxId last;  // of its last event
    size_t used = 0;
    std::vector<char> bytes;
  };

  void BeginChunk(size_t least_bytes);

  const Limits limits_;
  mutable std::atomic<bool> watched_{false};
  std::deque<Chunk> chunks_;
  size_t held_bytes_ = 0;
  TxId forgotten_;  // The events of this edit and of earlier ones are gone, at least in part.
};

}  // namespace tusk::namenode
