#include "tests/sim/sim_datanode.h"

#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "tests/sim/sim_namenode.h"

namespace tusk::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kHeartbeat = milliseconds(300);
constexpr Duration kNoAnswer = seconds(1);
constexpr size_t kChunks = 3;  // of a full report

}  // namespace

SimDatanode::SimDatanode(World* world, int node, std::vector<SimNamenode*> namenodes,
                         Deleting deleting)
    : world_(world),
      node_(node),
      uuid_("dn" + std::to_string(node)),
      deleting_(std::move(deleting)) {
  for (SimNamenode* namenode : namenodes) sessions_.push_back({.namenode = namenode});
}

// ---- life --------------------------------------------------------------------------------------

void SimDatanode::Start() {
  if (up_) return;
  up_ = true;
  ++incarnation_;
  LOG_INFO("{} starts", uuid_);
  reader_.reset();
  reader_.emplace(&events_.emplace());
  reader_->SetOnNews([this] { PumpAll(); });
  const auto store_epoch = [this](uint64_t epoch, const auto& durable) {
    Soon([=, this] {
      if (world_->random().OneIn(20)) return durable(UnavailableError("the disk fails once"));
      epoch_ = std::max(epoch_, epoch);
      durable(Status::Ok());
    });
  };
  gate_.emplace(
      datanode::EpochGate::Deps{.epoch_found = epoch_,
                                .store_epoch = store_epoch,
                                .end_dropped = [] {},
                                .epoch_taken =
                                    [this](uint64_t epoch) {
                                      marked_epoch_ = epoch;
                                      events_->AddEpochTaken(epoch);
                                    },
                                .carry_out = std::bind_front(&SimDatanode::CarryOut, this)});
  Beat();
}

void SimDatanode::Kill() {
  if (!up_) return;
  up_ = false;
  gate_.reset();
  for (Session& session : sessions_) {
    const int64_t number = std::exchange(session.number, 0);
    if (number == 0) continue;
    world_->Send(node_, session.namenode->node(),
                 [this, namenode = session.namenode, number, incarnation = incarnation_] {
                   namenode->Disconnected(uuid_, number, incarnation);
                 });
  }
}

void SimDatanode::Soon(std::function<void()> work, Duration later) {
  world_->After(node_, later + world_->Between(Duration(0), milliseconds(50)),
                [this, life = incarnation_, work = std::move(work)] {
                  if (up_ && life == incarnation_) work();
                });
}

Duration SimDatanode::HoldUp() {
  return slow_until_ > world_->now() && world_->random().OneIn(3) ? slow_until_ - world_->now()
                                                                  : Duration(0);
}

void SimDatanode::Beat() {
  gate_->RetryStoring();
  for (Session& session : sessions_) {
    if (session.number == 0) {
      Dial(&session);
    } else if (session.registered) {
      Say(&session, Heartbeat{.storages = Storages()});
    } else if (world_->now() > session.dialled + kNoAnswer) {
      session.number = 0;
    }
  }
  world_->After(node_, kHeartbeat, [this, life = incarnation_] {
    if (up_ && life == incarnation_) Beat();
  });
}

// ---- what it says ------------------------------------------------------------------------------

std::vector<StorageReport> SimDatanode::Storages() const {
  return {{.storage_uuid = "DS-" + uuid_,
           .capacity_bytes = int64_t{1} << 40,
           .remaining_bytes = int64_t{1} << 40}};
}

void SimDatanode::Dial(Session* session) {
  session->number = ++last_session_;
  session->registered = false;
  session->dialled = world_->now();
  DatanodeRegistration registration;
  registration.id = {.ip_addr = "10.0.0." + std::to_string(node_),
                     .host_name = uuid_,
                     .uuid = uuid_,
                     .xfer_port = 9866};
  registration.cluster_id = "CID-sim";
  registration.incarnation = incarnation_;
  registration.epoch = gate_->epoch();
  registration.storages = Storages();
  if (!world_->SendInOrder(node_, session->namenode->node(), &session->last_arrival,
                           [this, namenode = session->namenode, number = session->number,
                            registration] { namenode->Register(this, number, registration); })) {
    session->number = 0;
  }
}

void SimDatanode::Say(Session* session, DatanodeMessage message) {
  SimNamenode* const namenode = session->namenode;
  const int64_t number = session->number;
  if (world_->SendInOrder(
          node_, namenode->node(), &session->last_arrival,
          [this, namenode, number, message] { namenode->Receive(this, number, message); })) {
    return;
  }
  session->number = 0;  // broken; the other end notices later
  world_->After(namenode->node(), milliseconds(300),
                [this, namenode, number, incarnation = incarnation_] {
                  namenode->Disconnected(uuid_, number, incarnation);
                });
}

void SimDatanode::PumpAll() {
  for (Session& session : sessions_) Pump(&session);
}

void SimDatanode::Pump(Session* session) {
  if (session->number == 0 || !session->registered || session->sent >= events_->last_number())
    return;
  ReplicaEvents news{reader_->After(session->sent, SIZE_MAX)};
  session->sent = events_->last_number();
  Say(session, std::move(news));
}

void SimDatanode::ReportAll(Session* session, bool instead_of_events) {
  if (instead_of_events) session->sent = events_->last_number();
  Pump(session);
  session->report = ++last_report_;
  std::vector<BlockReportChunk> chunks(kChunks, {.report_id = session->report,
                                                 .at_event = events_->last_number(),
                                                 .storage_uuid = "DS-" + uuid_});
  for (const auto& [id, block] : replicas_) {
    chunks[world_->random().Below(kChunks)].replicas.push_back({.block = block});
  }
  chunks.front().first = chunks.back().last = true;
  chunks.back().all_storage_uuids = {chunks.back().storage_uuid};
  SendChunks(session, std::move(chunks));
  events_->RepeatEpochTaken();
}

// The first one leaves at once. Later events overtake the others, and a newer report or connection ends them.
void SimDatanode::SendChunks(Session* session, std::vector<BlockReportChunk> chunks) {
  const uint64_t report = chunks.front().report_id;
  Say(session, std::move(chunks.front()));
  chunks.erase(chunks.begin());
  if (chunks.empty() || session->number == 0) return;
  const auto rest = [=, this, number = session->number] {
    if (number == session->number && report == session->report) SendChunks(session, chunks);
  };
  Soon(rest,
       world_->random().OneIn(3) ? world_->Between(Duration(0), milliseconds(400)) : Duration(0));
}

// ---- replicas ----------------------------------------------------------------------------------

bool SimDatanode::Store(const Block& block) {
  if (!up_) return false;
  replicas_[block.id] = block;
  ever_stored_.insert(block.id);
  LOG_INFO("{} stores {}", uuid_, BlockName(block));
  events_->OnReceived(block, "DS-" + uuid_);
  return true;
}

void SimDatanode::Deleted(const Block& block) {
  events_->OnDeleted(block, "DS-" + uuid_);
}

// ---- what it hears -----------------------------------------------------------------------------

void SimDatanode::Accepted(SimNamenode* namenode, int64_t session,
                           const RegistrationAccepted& accepted) {
  for (Session& known : sessions_) {
    if (!up_ || known.namenode != namenode || known.number != session) continue;
    known.registered = true;
    if (accepted.epoch > 0) gate_->NoteEpoch(accepted.epoch);
    if (accepted.need_full_report) {
      ReportAll(&known, /*instead_of_events=*/true);
    } else {
      known.sent = accepted.last_event_taken;
      Pump(&known);
    }
  }
}

void SimDatanode::Closed(SimNamenode* namenode, int64_t session) {
  for (Session& known : sessions_) {
    if (known.namenode == namenode && known.number == session) known.number = 0;
  }
}

void SimDatanode::Hear(SimNamenode* namenode, int64_t session, const NamenodeMessage& message) {
  const auto known = std::find_if(sessions_.begin(), sessions_.end(), [&](const Session& each) {
    return each.namenode == namenode && each.number == session;
  });
  if (!up_ || known == sessions_.end()) return;
  if (const auto* turn = std::get_if<TurnBegun>(&message)) {
    gate_->NoteEpoch(turn->epoch);
    return;
  }
  const auto& command = std::get<NamenodeCommand>(message);
  if (std::holds_alternative<SendFullReport>(command.work)) {
    return ReportAll(&*known, /*instead_of_events=*/false);
  }
  gate_->Run(command);
}

// An order waits for the disk, and once it is begun it is finished, whatever epoch comes meanwhile.
void SimDatanode::CarryOut(const NamenodeCommand& command, const datanode::EpochOrdersPtr& orders) {
  const auto begin = [=, this] {
    if (!orders->dropped()) Soon([this, command, under_way = orders] { Do(command); }, HoldUp());
  };
  Soon(begin, HoldUp());
}

void SimDatanode::Do(const NamenodeCommand& command) {
  if (const auto* invalidate = std::get_if<InvalidateBlocks>(&command.work)) {
    for (const Block& block : invalidate->blocks) {
      if (events_->HasAnswered(block.id, invalidate->first_unread)) continue;
      const auto found = replicas_.find(block.id);
      // The NameNode waits for an answer also where there was nothing to delete.
      if (found == replicas_.end()) {
        Deleted(block);
        continue;
      }
      if (found->second.generation_stamp > block.generation_stamp) {
        events_->OnReceived(found->second, "DS-" + uuid_);
        continue;
      }
      deleting_(*this, found->second, command.epoch);
      const Block gone = found->second;
      replicas_.erase(found);
      Deleted(gone);
    }
  } else if (const auto* transfer = std::get_if<TransferBlock>(&command.work)) {
    const auto found = replicas_.find(transfer->block.block.id);
    for (const DatanodeInfo& target : transfer->targets) {
      SimDatanode* const other = all_->at(target.id.uuid);
      if (found == replicas_.end() || !other->up()) {
        for (Session& session : sessions_) {
          if (session.number == 0 || !session.registered) continue;
          Say(&session, TransferFailed{.block = transfer->block.block,
                                       .target_uuid = target.id.uuid,
                                       .error = "not copied"});
        }
        continue;
      }
      world_->Send(node_, other->node(), [other, copy = found->second] { other->Store(copy); });
    }
  } else if (const auto* recover = std::get_if<RecoverBlock>(&command.work)) {
    Recover(*recover);
  }
}

// All replicas get the length of the shortest one and the new stamp.
void SimDatanode::Recover(const RecoverBlock& recover) {
  BlockSynchronization outcome{.block = recover.block.block,
                               .new_generation_stamp = recover.recovery_id};
  std::vector<SimDatanode*> holders;
  for (const DatanodeInfo& location : recover.locations) {
    SimDatanode* const other = all_->at(location.id.uuid);
    if (!other->up()) continue;
    const auto found = other->replicas_.find(outcome.block.id);
    if (found == other->replicas_.end()) continue;
    const int64_t length = found->second.num_bytes;
    outcome.new_length = holders.empty() ? length : std::min(outcome.new_length, length);
    holders.push_back(other);
  }
  outcome.delete_block = holders.empty();
  for (SimDatanode* holder : holders) {
    Block block = outcome.block;
    block.generation_stamp = outcome.new_generation_stamp;
    block.num_bytes = outcome.new_length;
    holder->Store(block);
    outcome.datanode_uuids.push_back(holder->uuid());
    outcome.storage_uuids.push_back("DS-" + holder->uuid());
  }
  for (Session& session : sessions_) {
    if (session.number != 0 && session.registered) Say(&session, outcome);
  }
}

}  // namespace tusk::sim
