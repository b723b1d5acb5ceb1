// Reads a stored replica again, a piece at a time, and compares it with its checksums.
//
//   ReplicaVerifier verifier(std::move(reader));
//   while (!verifier.done()) ASSIGN_OR_RETURN(const int64_t bytes, verifier.Next());
//
// What it brought into the page cache it drops again, so that it takes nothing from readers there;
// what they had in it stays.
// Threads: one.
// Fails:   kDataLoss naming the place when bytes are wrong, missing or unreadable. A replica that is
//          appended to meanwhile still verifies as it was when it was opened; one that is cut or
//          removed need not: look whether it has changed before you believe an error.
#pragma once

#include <cstdint>
#include <memory>

#include "datanode/storage/replica_store.h"

namespace tusk::datanode {

class ReplicaVerifier {
 public:
  // `reader` is of a finalized replica; `offset`, where to begin, starts a chunk.
  explicit ReplicaVerifier(ReplicaReader reader, int64_t offset = 0);

  const ReplicaReader& reader() const { return reader_; }
  bool done() const { return offset_ >= reader_.length && looked_; }
  // Where the next piece starts; after an error, the piece that failed.
  int64_t offset() const { return offset_; }
  // Reads the next piece, 1 MiB at most, and returns its size.
  StatusOr<int64_t> Next();
  // The bytes that Next has just verified.
  const char* piece() const { return data_.get(); }

 private:
  Status Verify(int64_t size);

  ReplicaReader reader_;
  int64_t offset_;
  bool looked_ = false;  // an empty replica has a look at its files, too
  bool cached_ = false;  // readers had the last piece in the page cache
  std::unique_ptr<char[]> data_;
};

}  // namespace tusk::datanode
