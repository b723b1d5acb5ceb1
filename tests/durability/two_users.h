// Two users of one NameNode who know each other's leases, blocks and ids, and use them like their
// own: calls of ClientProtocol in any order, with values that are nearly right.
//
// Whatever they are answered, the NameNode must live, and its log must replay to the state that
// it had. Choices come from outside: a seed in a test, the fuzzer's bytes in tests/fuzz.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "namenode/namesystem/testing/namesystem_fixture.h"

namespace tusk::namenode {

class TwoUsers {
 public:
  // The next choice, in [0, bound).
  using Choose = std::function<uint64_t(uint64_t bound)>;

  // `world` is not started yet, and outlives this.
  TwoUsers(OneThreadNamesystem* world, Choose choose);

  void Act();
  // Ends the NameNode as by a power loss and starts it again: CHECKs that nothing differs.
  void CheckReplay();
  // Another NameNode has become active; the DataNodes are started anew.
  void GoOnAt(OneThreadNamesystem* world);

  int64_t calls() const { return calls_; }
  // Calls that were answered without an error: a test that never gets through shows nothing.
  int64_t successes() const { return successes_; }

 private:
  // What a writer knows of a file it has open, or had.
  struct Writing {
    std::string path;
    std::string client;
    InodeId file;
    ExtendedBlock last;
    bool has_block = false;
  };

  bool OneIn(uint64_t n) { return choose_(n) == 0; }
  template <typename T>
  const T& AnyOf(const std::vector<T>& all) {
    return all[choose_(all.size())];
  }
  void Took(const Status& status);

  Caller AnyCaller();
  std::string AnyPath();
  std::string AnyClient();
  int64_t AnyLength();
  // One writer's knowledge, at times with a part of the other's.
  Writing AnyWriting();
  ExtendedBlock AnyBlockOf(const Writing& writing);
  std::vector<DatanodeId> AnyNodes();

  void Write();
  void ChangePipeline();
  void ChangeNames();
  void ChangeAttributes();
  void ChangeFeatures();
  void ChangeSnapshots();
  void Happen();
  void StartDatanodes();

  OneThreadNamesystem* world_;
  const Choose choose_;
  std::vector<Writing> writings_;
  std::map<std::string, std::vector<ReportedReplica>> replicas_;  // finalized, by DataNode
  int32_t last_call_ = 0;
  int64_t calls_ = 0;
  int64_t successes_ = 0;
};

}  // namespace tusk::namenode
