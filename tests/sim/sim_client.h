// A client of the pair. It does random operations in its own folder, one after the other, and compares
// each answer with the model's; it gives up a call that takes too long, and asks again, elsewhere, until
// it has an answer.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/model/random_operations.h"
#include "tests/sim/sim_datanode.h"
#include "tests/sim/sim_namenode.h"
#include "tests/sim/world.h"

namespace tusk::sim {

class SimClient {
 public:
  struct Surroundings {
    std::vector<SimNamenode*> namenodes;
    const std::map<std::string, SimDatanode*>* datanodes = nullptr;
    std::function<void(const std::string&)> violated;
    // A closed file or a snapshot holds the block, until before its deletion is asked for.
    std::function<void(const Block&)> holds;
    std::function<void(const Block&)> gives_up;
  };

  SimClient(World* world, int node, Surroundings surroundings);

  void Start();
  void Stop() { stopping_ = true; }  // after the call under way
  void Resume();
  // The namespace may go back to an older state, where the call under way can delete other blocks
  // than the model says.
  void ExpectOlderNamespace();
  bool idle() const { return idle_; }
  int64_t answers() const { return answers_; }
  int64_t given_up() const { return given_up_; }

 private:
  using Done = std::function<void(const SimAnswer&)>;
  using Call = std::function<void(const namenode::Caller&, namenode::Namesystem*,
                                  std::function<void(SimAnswer)>)>;

  void Next();
  void Ask(const Call& call, const Done& done, const User& user = {});
  void Try(const SimCall& call, const Done& done);
  void GoOnElsewhere(const SimCall& call, const Done& done);

  model::Answer Predict(const model::Operation& op);
  void Compare(const model::Operation& op, const SimAnswer& answer, const model::Answer& expected);
  void Do(const model::Operation& op, const std::function<void()>& then);
  void Delete(const std::string& path);
  void WriteOutput();
  void ChangeReplication(model::Operation op);
  void WriteFile(model::Operation op);
  void AddBlock(const std::string& path);
  void WriteBlock(const std::string& path, const LocatedBlock& located);
  void Complete(const std::string& path, const ExtendedBlock& block);

  World* const world_;
  const int node_;
  const std::string name_;
  const std::string home_;
  const std::string client_id_;
  const Surroundings around_;
  size_t current_ = 0;
  int attempt_ = 0;  // late answers to earlier ones are dropped
  int32_t calls_ = 0;
  int32_t retry_count_ = 0;  // of the next copy of the call under way
  int outputs_ = 0;
  int64_t answers_ = 0;
  int64_t given_up_ = 0;
  bool stopping_ = false;
  bool idle_ = true;
  bool removing_ = false;  // The call under way is one that can delete blocks.
  model::Model model_{"hdfs"};
  model::RandomOperations operations_;
  std::map<int64_t, Block> held_;  // by the model's ids
};

}  // namespace tusk::sim
