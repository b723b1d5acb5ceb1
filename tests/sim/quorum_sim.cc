#include "tests/sim/quorum_sim.h"

#include <algorithm>
#include <memory>

#include "tests/sim/sim_writer.h"

namespace tusk::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kWriters = 3;
constexpr int kReaders = 2;
constexpr int kQuorumNodes = kJournals + kWriters + kReaders;
constexpr int kRounds = 3;

class QuorumRun final : public SimRun {
 public:
  QuorumRun(uint64_t seed, bool tell) : SimRun(seed, kQuorumNodes, tell) {
    for (int i = kJournals; i < kQuorumNodes; ++i) {
      namenodes_.push_back(std::make_unique<SimWriter>(this, i, world_.ClockRate(),
                                                       i < kJournals + kWriters, &truth_));
    }
  }

  RunResult Run() {
    for (const auto& namenode : namenodes_) namenode->Start();
    for (int round = 0; round < kRounds && sound(); ++round) {
      const TimePoint end = world_.now() + world_.Between(seconds(2), seconds(5));
      while (world_.now() < end) {
        Fault();
        Go(world_.Between(milliseconds(50), milliseconds(800)));
      }
      Heal();
      SetSyncTimes(Duration(0));
      ExpectProgressWithoutOne(6 * kLease);
    }
    if (sound() && world_.random().OneIn(4)) ExpectFailoverOnSlowDisks();
    if (sound()) ExpectAllWell();
    for (const auto& namenode : namenodes_) namenode->End();
    result_.fingerprint = truth_.fingerprint();
    return result_;
  }

 private:
  void CheckInvariants() override {
    int leases = 0;
    for (const auto& namenode : namenodes_) {
      if (!namenode->HoldsLease()) continue;
      witness_.Leads(namenode->name());
      if (++leases > 1) Violated("two writers hold live leases");
    }
  }

  void Fault() {
    const Duration time = world_.Between(milliseconds(100), seconds(3));
    const int writer = static_cast<int>(world_.random().Below(kWriters));
    switch (world_.random().Below(13)) {
      case 0:
        Count("writers killed");
        return namenodes_[writer]->Restart(time);
      case 1:
        Count("writers frozen");
        return world_.Freeze(kJournals + writer, time);
      case 2:
        Count("writers that gave up");
        return namenodes_[writer]->GiveUp();
      case 3:
        return Purge();
      case 4:
        // One short turn after the other leaves the journals with tails that contradict each other.
        Count("times in which every writer stumbles");
        for (const auto& each : namenodes_) each->StumbleUntil(world_.now() + seconds(10));
        return Go(seconds(10));
      case 5:
        Count("journals with a slow disk");
        return journals_[world_.random().Below(kJournals)]->SetSyncTime(
            world_.Between(milliseconds(50), kLease));
      default:
        return world_.Chance(0.6) ? FaultOfJournal(time) : FaultOfNetwork(time);
    }
  }

  void SetSyncTimes(Duration time) {
    for (const auto& journal : journals_) journal->SetSyncTime(time);
  }

  // Each sync takes as long as a vote lasts. A writer is elected all the same, and keeps its lease.
  void ExpectFailoverOnSlowDisks() {
    Count("failovers with three slow disks");
    world_.usual_noise = {.lost = 0, .doubled = 0, .slow = 0};
    Heal();
    Go(6 * kLease);
    SetSyncTimes(kLease);
    for (int i = 0; i < kWriters; ++i) {
      if (namenodes_[i]->HoldsLease()) namenodes_[i]->Restart(kLease);
    }
    const TimePoint limit = world_.now() + 60 * kLease;
    const TxId enough(witness_.acknowledged().value() + 15);
    while (witness_.acknowledged() < enough && world_.now() < limit) Go(milliseconds(100));
    if (witness_.acknowledged() < enough) return Violated("slow disks stop the writers");
    for (int look = 0; look < 30; ++look) {
      const auto leads = [](const auto& namenode) { return namenode->HoldsLease(); };
      if (std::ranges::none_of(namenodes_, leads))
        return Violated("slow disks cost a writer its lease");
      Go(milliseconds(100));
    }
    SetSyncTimes(Duration(0));
  }

  // Up to where everybody has read.
  void Purge() {
    TxId upto = witness_.acknowledged();
    for (const auto& namenode : namenodes_) upto = std::min(upto, namenode->position());
    for (const auto& namenode : namenodes_) namenode->Purge(upto);
  }

  void ExpectAllWell() {
    world_.usual_noise = {.lost = 0, .doubled = 0, .slow = 0};
    Heal();
    Go(6 * kLease);
    const TxId acknowledged = witness_.acknowledged();
    Go(kLease);
    ExpectJournalsWhole(acknowledged);
    for (int i = kWriters; i < kWriters + kReaders; ++i) {
      const TxId position = namenodes_[i]->position();
      if (position < acknowledged) {
        Violated("a reader stands at edit " + std::to_string(position.value()) + " of " +
                 std::to_string(acknowledged.value()));
      }
    }
  }

  Truth truth_{this};
  std::vector<std::unique_ptr<SimWriter>> namenodes_;  // writers first
};

}  // namespace

RunResult RunSeed(uint64_t seed, bool tell) {
  return QuorumRun(seed, tell).Run();
}

}  // namespace tusk::sim
