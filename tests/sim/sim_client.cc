#include "tests/sim/sim_client.h"

#include <memory>
#include <utility>

#include "tests/model/core_calls.h"

namespace tusk::sim {

using model::Action;
using model::Operation;
using namenode::Caller;
using namenode::Namesystem;
using std::chrono::milliseconds;

constexpr Duration kAnswerLimit = std::chrono::seconds(2);
constexpr int64_t kLength = 100;  // of each block; a truncate cuts between two of them

SimClient::SimClient(World* world, int node, Surroundings surroundings)
    : world_(world),
      node_(node),
      name_("c" + std::to_string(node)),
      home_("/" + name_),
      client_id_("client-" + name_ + std::string(9 - name_.size(), '-')),
      around_(std::move(surroundings)),
      operations_(
          &model_, home_,
          {.without = {Action::kAppend, Action::kRead}, .with_bytes = false, .unit = kLength},
          &world->random()) {}

void SimClient::Start() {
  idle_ = false;
  const std::vector<Operation> first = operations_.Preparation();
  Do(first[0], [this, first] { Do(first[1], [this] { Next(); }); });
}

void SimClient::Resume() {
  stopping_ = false;
  if (std::exchange(idle_, false)) Next();
}

void SimClient::ExpectOlderNamespace() {
  if (idle_ || !removing_) return;
  for (const auto& [id, block] : std::exchange(held_, {})) around_.gives_up(block);
}

// ---- calls -------------------------------------------------------------------------------------

void SimClient::Ask(const Call& call, const Done& done, const User& user) {
  Caller caller{.user = user.name.empty() ? User{.name = "hdfs"} : user,
                .host = "10.0.0." + std::to_string(node_)};
  caller.client_id = client_id_;
  caller.call_id = ++calls_;
  retry_count_ = 0;
  Try([caller, call](Namesystem* ns,
                     const std::function<void(SimAnswer)>& answer) { call(caller, ns, answer); },
      done);
}

void SimClient::Try(const SimCall& call, const Done& done) {
  const int attempt = ++attempt_;
  const namenode::CallCopy copy{client_id_, calls_, retry_count_++};
  SimNamenode* const namenode = around_.namenodes[current_];
  struct Connection {
    bool used = false;  // it brings the call once, however often the network does
    bool closed = false;
  };
  const auto connection = std::make_shared<Connection>();
  world_->After(node_, kAnswerLimit, [this, attempt, call, done, connection] {
    if (attempt != attempt_) return;
    ++given_up_;
    // Some clients leave the connection open, and the end of others gets lost.
    connection->closed = !world_->random().OneIn(3);
    GoOnElsewhere(call, done);
  });
  world_->Send(node_, namenode->node(), [=, this, life = namenode->life()] {
    if (std::exchange(connection->used, true) || life != namenode->life()) return;
    const auto reply = [this, namenode, attempt, call, done](const SimAnswer& answer) {
      world_->Send(namenode->node(), node_, [this, attempt, call, done, answer] {
        if (attempt != attempt_) return;
        const Reason reason = answer.status.reason();
        // New edits wait until the active has heard that the other NameNode can read them.
        const bool too_early = answer.status.message().ends_with("upgrade them all");
        if (too_early || reason == Reason::kStandby || reason == Reason::kSafeMode ||
            reason == Reason::kRetriable) {
          return GoOnElsewhere(call, done);
        }
        ++attempt_;
        ++answers_;
        done(answer);
      });
    };
    namenode->Serve(call, reply, [connection] { return connection->closed; }, copy);
  });
}

void SimClient::GoOnElsewhere(const SimCall& call, const Done& done) {
  const int attempt = ++attempt_;
  current_ = (current_ + 1) % around_.namenodes.size();
  world_->After(node_, milliseconds(50), [this, attempt, call, done] {
    if (attempt == attempt_) Try(call, done);
  });
}

// ---- operations --------------------------------------------------------------------------------

void SimClient::Next() {
  if (stopping_) {
    idle_ = true;
    return;
  }
  world_->After(node_, world_->Between(Duration(0), milliseconds(40)), [this] {
    if (world_->random().OneIn(8)) return WriteOutput();
    const Operation op = operations_.Next();
    if (op.action == Action::kCreate) return WriteFile(op);
    if (op.action == Action::kSetReplication) return ChangeReplication(op);
    Do(op, [this] { Next(); });
  });
}

// Blocks may go as soon as the call is sent, so the model is asked first.
model::Answer SimClient::Predict(const Operation& op) {
  removing_ = op.action == Action::kDelete || op.action == Action::kDeleteSnapshot ||
              op.action == Action::kTruncate ||
              (op.flag && (op.action == Action::kRename2 || op.action == Action::kCreate));
  model::Answer expected = model_.Apply(op);
  if (!expected.ok() || op.action >= Action::kGetStatus) return expected;
  const std::set<int64_t> left = model_.Blocks();
  std::erase_if(held_, [&](const auto& held) {
    if (!left.contains(held.first)) around_.gives_up(held.second);
    return !left.contains(held.first);
  });
  return expected;
}

void SimClient::Compare(const Operation& op, const SimAnswer& answer,
                        const model::Answer& expected) {
  const std::string difference = model::Difference(
      op, answer.status.ok() ? model::Answer(answer.text) : answer.status, expected);
  if (!difference.empty()) around_.violated(name_ + ": " + difference);
}

void SimClient::Do(const Operation& op, const std::function<void()>& then) {
  Ask(
      [op](const Caller& caller, Namesystem* ns, const std::function<void(SimAnswer)>& done) {
        const model::Answer answer = model::PerformOnCore(*ns, caller, op);
        done({.status = answer.status(), .text = answer.value_or("")});
      },
      [this, op, then, expected = Predict(op)](const SimAnswer& answer) {
        Compare(op, answer, expected);
        then();
      },
      op.user);
}

void SimClient::Delete(const std::string& path) {
  Do({Action::kDelete, path}, [this] { Next(); });
}

// Up and down again, so that there is a replica too many.
void SimClient::ChangeReplication(Operation op) {
  op.number = 3;
  Do(op, [this, op]() mutable {
    op.number = 2;
    world_->After(node_, milliseconds(50), [this, op] { Do(op, [this] { Next(); }); });
  });
}

// ---- files -------------------------------------------------------------------------------------

// As a job does. The deletion finds nothing and logs nothing, so no retry cache knows of it.
void SimClient::WriteOutput() {
  const std::string path = home_ + "/" + std::to_string(++outputs_);
  Do({Action::kDelete, path}, [this, path] { WriteFile({Action::kCreate, path}); });
}

void SimClient::WriteFile(Operation op) {
  op.number = 2;
  Ask(
      [args = model::CreateArgsOf(op, name_)](const Caller& caller, Namesystem* ns,
                                              const std::function<void(SimAnswer)>& done) {
        done({.status = namenode::ops::Create(*ns, caller, args).status(), .text = "true"});
      },
      [this, op, expected = Predict(op)](const SimAnswer& answer) {
        Compare(op, answer, expected);
        answer.status.ok() && expected.ok() ? AddBlock(op.path) : Next();
      },
      op.user);
}

void SimClient::AddBlock(const std::string& path) {
  const auto located = [this, path](const SimAnswer& answer) {
    const Operation write{
        .action = Action::kAppend, .path = path, .text = std::string(kLength, 'x')};
    const model::Answer expected = model_.Apply(write);
    if (answer.status.ok() || answer.status.reason() == Reason::kDsQuotaExceeded) {
      Compare(write, {.status = answer.status, .text = "true"}, expected);
    }
    // Without room, or without a DataNode that could take it, there is no file.
    if (!answer.block.has_value() || !expected.ok()) return Delete(path);
    WriteBlock(path, *answer.block);
  };
  Ask(
      [path, client = name_](const Caller& caller, Namesystem* ns,
                             const std::function<void(SimAnswer)>& done) {
        AddBlockArgs args;
        args.path = path;
        args.client_name = client;
        namenode::ops::AddBlock(
            *ns, caller, args,
            {.may_hold = [] { return true; },
             .done =
                 [done](const StatusOr<LocatedBlock>& block) {
                   done({.status = block.status(),
                         .block = block.ok() ? std::optional(*block) : std::nullopt});
                 }});
      },
      located);
}

void SimClient::WriteBlock(const std::string& path, const LocatedBlock& located) {
  ExtendedBlock block = located.block;
  block.block.num_bytes = kLength;
  const auto stored = std::make_shared<size_t>(0);
  for (const DatanodeInfo& location : located.locations) {
    SimDatanode* const datanode = around_.datanodes->at(location.id.uuid);
    world_->Send(node_, datanode->node(), [this, datanode, block, stored] {
      if (!datanode->Store(block.block)) return;
      world_->Send(datanode->node(), node_, [stored] { ++*stored; });
    });
  }
  world_->After(node_, milliseconds(100), [this, path, block, stored] {
    *stored == 0 ? Delete(path) : Complete(path, block);
  });
}

void SimClient::Complete(const std::string& path, const ExtendedBlock& block) {
  Ask(
      [path, block, client = name_](const Caller& caller, Namesystem* ns,
                                    const std::function<void(SimAnswer)>& done) {
        namenode::ops::Complete(
            *ns, caller, path, client, block, InodeId(0),
            {.may_hold = [] { return true; },
             .done =
                 [done](const StatusOr<bool>& closed) {
                   done({.status = closed.status(), .done = closed.value_or(false)});
                 }});
      },
      [this, path, block](const SimAnswer& answer) {
        if (!answer.status.ok()) {
          around_.violated(name_ + ": complete " + path +
                           " should work: " + answer.status.ToString());
          return Next();
        }
        if (!answer.done) {  // its replicas are not reported yet
          world_->After(node_, milliseconds(200), [this, path, block] { Complete(path, block); });
          return;
        }
        held_[model_.Find(path)->blocks.front().id] = block.block;
        around_.holds(block.block);
        Next();
      });
}

}  // namespace tusk::sim
