#include "tests/sim/operator_sim.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "common/io/checksum.h"
#include "journal/quorum/quorum_admin.h"
#include "namenode/edits/testing/shared_store.h"
#include "namenode/ha/new_log.h"
#include "namenode/namesystem/image_salvage.h"
#include "tests/sim/sim_client.h"

namespace tusk::sim {
namespace {

using journal::JournalPeer;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kOperatedNamenodes = 2;
constexpr int kOperatedDatanodes = 3;
constexpr int kOperatedClients = 2;
constexpr int kFirstOperatedDatanode = kJournals + kOperatedNamenodes;
constexpr int kFirstSpare =
    kFirstOperatedDatanode + kOperatedDatanodes;  // JournalNodes that are empty and unused
constexpr int kFirstOperatedClient = kFirstSpare + kJournals;
constexpr int kTasks = 4;  // of the operator, in each seed

using Journals = std::vector<std::unique_ptr<SimJournal>>;
using Files = std::map<std::string, std::string>;

// How a command reaches a journal. It waits for answers, so they come at once.
class DirectPeer final : public JournalPeer {
 public:
  explicit DirectPeer(SimJournal* journal) : journal_(journal) {}

  const std::string& name() const override { return name_; }
  void Call(journal::JournalRequest request,
            std::function<void(StatusOr<journal::JournalAnswer>)> done) override {
    const auto answer = journal_->Handle(request);
    answer.has_value() ? done(*answer) : done(UnavailableError("it is down"));
  }
  void Read(journal::JournalReadRequest,
            std::function<void(StatusOr<journal::JournalEdits>)> done) override {
    done(UnimplementedError("no command reads"));
  }

 private:
  SimJournal* const journal_;
  const std::string name_ = "journal";
};

// Without the inodes for which `rots` says so.
std::unique_ptr<MemoryStore> CopyOf(MemoryStore* store,
                                    const std::function<bool()>& rots = nullptr) {
  KvBatch batch;
  const auto it = store->NewIterator();
  for (it->Seek(""); it->Valid(); it->Next()) {
    const bool is_inode = it->key().front() == static_cast<char>(namenode::ImageRecord::kInode);
    if (is_inode && rots != nullptr && rots()) continue;
    batch.Put(std::string(it->key()), std::string(it->value()));
  }
  auto copy = std::make_unique<MemoryStore>();
  CHECK(copy->Write(batch, WriteSync::kYes).ok());
  return copy;
}

Files FilesOf(Env* disk) {
  Files files;
  const auto entries = disk->List("/");
  for (const DirEntry& entry : entries.value()) {
    files["/" + entry.name] = disk->ReadFile("/" + entry.name).value();
  }
  return files;
}

void PutBack(const Files& files, SimJournal* journal) {
  journal->Kill();
  for (const auto& [path, content] : FilesOf(journal->disk()))
    CHECK(journal->disk()->Remove(path).ok());
  for (const auto& [path, content] : files) {
    CHECK(journal->disk()->WriteFileAtomically(path, content).ok());
  }
  journal->Start();
}

class OperatorRun final : public SimRun {
 public:
  OperatorRun(uint64_t seed, bool tell) : SimRun(seed, kFirstOperatedClient, tell) {
    witness_.Dismiss();
    // Their clocks agree: that block ids are never given out twice rests on the time of day.
    for (int i = kJournals; i < kFirstOperatedDatanode; ++i) {
      namenodes_.push_back(std::make_unique<SimNamenode>(this, i, 1.0, [](auto&&...) {}));
      pair_.push_back(namenodes_.back().get());
    }
    pair_[0]->SetOther(pair_[1]);
    pair_[1]->SetOther(pair_[0]);
    for (int i = kFirstOperatedDatanode; i < kFirstSpare; ++i) {
      datanodes_.push_back(std::make_unique<SimDatanode>(
          &world_, i, pair_, std::bind_front(&OperatorRun::Deleting, this)));
      by_uuid_[datanodes_.back()->uuid()] = datanodes_.back().get();
    }
    for (const auto& datanode : datanodes_) datanode->SetOthers(&by_uuid_);
    for (int i = kFirstSpare; i < kFirstOperatedClient; ++i) {
      const auto dial = [this, i](const std::string& name) -> std::shared_ptr<JournalPeer> {
        const int to = std::stoi(name.substr(1));
        return ConnectTo(&world_, i, to, spares_[to - kFirstSpare].get());
      };
      spares_.push_back(std::make_unique<SimJournal>(&world_, i, 1.0, kLease, dial, &witness_));
    }
  }

  RunResult Run() {
    StartClients();
    Settle();
    for (int task = 0; task < kTasks && sound(); ++task) {
      TakeCopies();
      Faults();
      Task();
      Faults();
      Settle();
    }
    StopClients();
    if (sound() && !(pair_[0]->up() && pair_[1]->up())) Violated("a NameNode has ended");
    if (sound()) {
      const std::string names = pair_[0]->Dump();
      if (names != pair_[1]->Dump()) Violated("the two NameNodes do not know the same files");
      result_.fingerprint = Crc32c(names);
    }
    for (SimNamenode* const namenode : pair_) namenode->Kill();
    std::erase_if(result_.counts, [](const auto& count) { return count.second == 0; });
    return result_;
  }

  // The process ends, and its next start takes the other one's image.
  void Stuck(int node, const Status& why) override {
    Tell("nn" + std::to_string(node) + " ends: " + why.message());
    stuck_[node - kJournals] = true;
    world_.After(-1, Duration(0), [this, node] { pair_[node - kJournals]->Kill(); });
  }

 private:
  std::unique_ptr<JournalPeer> Dial(int from, int index) override {
    if (from != on_spares_) return SimRun::Dial(from, index);
    return ConnectTo(&world_, from, kFirstSpare + index, spares_[index].get());
  }

  // ---- what has to hold ------------------------------------------------------------------------

  void CheckInvariants() override {
    if (pair_[0]->MayAnswer() && pair_[1]->MayAnswer()) Violated("two NameNodes may answer");
  }

  // A replica outlasts even a namespace that has forgotten its file.
  void Deleting(const SimDatanode& datanode, const Block& block, uint64_t /*epoch*/) {
    const bool left = std::ranges::any_of(datanodes_, [&](const auto& other) {
      return other.get() != &datanode && other->replicas().contains(block.id);
    });
    if (!left && living_.contains(block.id))
      Violated("the last " + BlockName(block) + " is deleted");
  }

  // Clients that ran before have a right to be surprised: their files may be gone.
  void StartClients() {
    for (const auto& client : clients_) {
      client->Stop();
      client->ExpectOlderNamespace();
    }
    const int generation = ++generation_;
    for (int i = 0; i < kOperatedClients; ++i) {
      const auto holds = [this](const Block& block) {
        if (!given_out_.insert(block.id).second) Violated(BlockName(block) + " is given out twice");
        living_.insert(block.id);
      };
      clients_.push_back(std::make_unique<SimClient>(
          &world_, kFirstOperatedClient + static_cast<int>(clients_.size()),
          SimClient::Surroundings{
              .namenodes = pair_,
              .datanodes = &by_uuid_,
              .violated =
                  [this, generation](const std::string& what) {
                    if (generation == generation_) Violated(what);
                  },
              .holds = holds,
              .gives_up = [this](const Block& block) { living_.erase(block.id); }}));
      clients_.back()->Start();
    }
  }

  void StopClients() {
    for (const auto& client : clients_) client->Stop();
    Go(seconds(6));  // both write a checkpoint
  }

  // ---- between the operator's tasks ------------------------------------------------------------

  int AnyIndex() { return static_cast<int>(world_.random().Below(kOperatedNamenodes)); }
  std::optional<int> Active() const {
    for (int i = 0; i < kOperatedNamenodes; ++i) {
      if (pair_[i]->MayAnswer()) return i;
    }
    return std::nullopt;
  }

  void Faults() {
    for (int i = 0; i < 2 && sound(); ++i) {
      const Duration time = world_.Between(milliseconds(100), seconds(4));
      SimNamenode* const namenode = pair_[AnyIndex()];
      switch (world_.random().Below(5)) {
        case 0:
          namenode->RestartAfter(time / 2);
          break;
        case 1:
          world_.Freeze(namenode->node(), time);
          break;
        case 2:
          namenode->GiveUp();
          break;
        case 3:
          datanodes_[world_.random().Below(kOperatedDatanodes)]->Kill();
          break;
        default:
          FaultOfNetwork(time);
      }
      Go(world_.Between(milliseconds(50), milliseconds(1500)));
    }
  }

  // Ends all faults, and waits until one NameNode is active and the other one has applied new edits of
  // it, and both have images that the journals continue. Only then are both whole, as the next task assumes.
  void Settle() {
    Heal();
    for (const auto& datanode : datanodes_) datanode->Start();
    std::optional<TxId> goal;
    for (int rounds = 0; rounds < 200 && sound(); ++rounds) {
      const std::optional<int> active = Active();
      for (int i = 0; i < kOperatedNamenodes; ++i) {
        if (stuck_[i] && active == 1 - i) {
          Count("+ images taken from the other NameNode");
          Restart(i, CopyOf(pair_[*active]->image()));
          goal.reset();
        }
        if (!stuck_[i]) pair_[i]->Start();
        // An old namespace waits in vain for the blocks of files that were deleted since, and stays in
        // safe mode while DataNodes have newer ones.
        if (rounds % 20 == 19 && pair_[i]->up() &&
            (copied_back_ || pair_[i]->namesystem()->blocks().HasNewerData())) {
          ForceExit(pair_[i]->namesystem());
        }
      }
      if (!active.has_value() || !pair_[1 - *active]->up()) {
        goal.reset();
      } else if (!goal.has_value()) {
        goal =
            TxId(std::max(pair_[0]->standing().durable, pair_[1]->standing().durable).value() + 5);
      } else if (const auto other = pair_[1 - *active]->standing();
                 other.durable >= *goal && other.durable <= pair_[*active]->standing().durable &&
                 HasOwnImage(0, *goal) && HasOwnImage(1, *goal)) {
        image_replaced_ = {};
        return;
      }
      Go(milliseconds(250));
    }
    if (sound()) Violated("the pair does not come back");
  }

  // The operator gives up the files that the namespace has forgotten, if it has noticed any.
  void ForceExit(namenode::Namesystem* ns) {
    if (ns->blocks().HasNewerData()) {
      ReaderLock lock(ns->mu);
      for (const SkippedIds& ids : ns->state.skipped) {
        std::erase_if(living_, [&](BlockId block) { return ids.Has(block); });
      }
    }
    const namenode::Caller superuser{.user = {.name = "hdfs"}};
    CHECK(namenode::ops::SetSafeMode(*ns, superuser, SafeModeAction::kForceExit).ok());
  }

  // The journals may be purged up to the image that a NameNode had before it was given an older one.
  bool HasOwnImage(int index, TxId goal) const {
    return !image_replaced_[index] || pair_[index]->imaged() >= goal;
  }

  void Restart(int index, std::unique_ptr<MemoryStore> image) {
    image_replaced_[index] = true;
    pair_[index]->Kill();
    pair_[index]->SetImage(std::move(image));
    stuck_[index] = false;
    pair_[index]->Start();
  }

  // A snapshot of the disks of all masters. Its images serve as backups too.
  void TakeCopies() {
    if (images_[0] != nullptr && world_.random().OneIn(2)) return;
    for (int i = 0; i < kOperatedNamenodes; ++i) images_[i] = CopyOf(pair_[i]->image());
    for (int i = 0; i < kJournals; ++i) journal_files_[i] = FilesOf(journals_[i]->disk());
    copy_is_of_this_log_ = true;
  }

  // ---- the operator ----------------------------------------------------------------------------

  void Task() {
    switch (world_.random().Below(6)) {
      case 0:
        Count("backups restored on one NameNode");
        return Restart(AnyIndex(), CopyOf(images_[0].get()));
      case 1:
        return RestoreOnBoth();
      case 2:
        return Recover(AnyIndex());
      case 3:
        return RebuildJournals();
      case 4:
        return MoveToSpares();
      default:
        return CopyMastersBack();
    }
  }

  // Both have lost their disks. Nothing is lost as long as the journals have the edits since the backup.
  void RestoreOnBoth() {
    if (!copy_is_of_this_log_) return;
    namenode::Image backup(std::make_unique<namenode::SharedStore>(images_[0].get()));
    const TxId backed_up = backup.ReadTag().value().txid;
    for (SimNamenode* const namenode : pair_) namenode->Kill();
    Go(seconds(2));
    const bool has_all = std::ranges::all_of(journals_, [&](const auto& journal) {
      return journal->journal().state().first.value() <= backed_up.value() + 1;
    });
    if (!has_all || pair_[0]->up() || pair_[1]->up()) return;
    Count("backups restored on both NameNodes");
    for (int i = 0; i < kOperatedNamenodes; ++i) Restart(i, CopyOf(images_[0].get()));
  }

  // `namenode -recover`, although the other NameNode is whole.
  void Recover(int index) {
    Count("images salvaged");
    pair_[index]->Kill();
    const auto rotten = CopyOf(pair_[index]->image(), [this] { return world_.random().OneIn(8); });
    auto salvaged = std::make_unique<MemoryStore>();
    namenode::Image from(std::make_unique<namenode::SharedStore>(rotten.get()));
    namenode::Image to(std::make_unique<namenode::SharedStore>(salvaged.get()));
    CHECK(to.Load([](auto&&...) { return Status::Ok(); }).ok());
    std::vector<std::string> lost;
    CHECK(namenode::SalvageImage(&from, &to, "hdfs", "supergroup", &lost).ok());
    if (!lost.empty()) Restart(index, std::move(salvaged));
  }

  // `journalnode -replace -force`. False when it is refused.
  bool ReplaceByForce(const Journals& journals) {
    std::vector<namenode::NamenodeAnswer> answers;
    uint64_t epoch = 0;
    for (SimNamenode* const namenode : pair_) {
      answers.push_back({namenode->name(), UnavailableError("it is down")});
      if (!namenode->up()) continue;
      answers.back().standing = namenode->standing();
      epoch = std::max(epoch, answers.back().standing->epoch);
    }
    std::vector<std::unique_ptr<JournalPeer>> peers;
    for (const auto& journal : journals)
      peers.push_back(std::make_unique<DirectPeer>(journal.get()));
    const journal::QuorumSurvey survey(&peers, kCluster);
    const StatusOr<size_t> chosen = namenode::ChooseMostComplete(answers);
    if (survey.MajorityIsIntact() || !chosen.ok() || pair_[*chosen]->MayAnswer()) return false;
    const TxId durable = answers[*chosen].standing->durable;
    const TxId begin(durable.value() + 1'000'000'000'000);
    if (survey.Newest().committed > durable) return false;
    if (!pair_[*chosen]->namesystem()->checkpoints().SaveForNewLog(begin).ok()) return false;
    pair_[*chosen]->Kill();
    CHECK(survey.Rebuild(begin, epoch).ok());
    pair_[*chosen]->Start();
    return true;
  }

  // Most journals lose their disks while the active NameNode lives, whose memory has everything.
  void RebuildJournals() {
    Settle();
    Go(seconds(2));  // restarts that were still to come
    if (!Active().has_value()) return;
    Count("quorums rebuilt");
    const int spared = static_cast<int>(world_.random().Below(kJournals + 1));
    for (int i = 0; i < kJournals; ++i) {
      if (i != spared) journals_[i]->LoseDisk();
    }
    copy_is_of_this_log_ = false;
    for (int tries = 0; !ReplaceByForce(journals_) && sound(); ++tries) {
      if (tries == 100) Violated("the quorum cannot be rebuilt");
      Go(world_.Between(milliseconds(10), seconds(1)));
    }
  }

  // In a quiet hour the standby is given new JournalNodes, whose message names `-replace -force`.
  void MoveToSpares() {
    Settle();
    StopClients();
    if (const std::optional<int> active = Active(); active.has_value()) {
      SimNamenode* const standby = pair_[1 - *active];
      on_spares_ = standby->node();
      standby->RestartAfter(Duration(0));
      Go(seconds(1));
      if (Active() == active) {
        Count("new journals while a NameNode is active");
        if (ReplaceByForce(spares_)) Go(seconds(15));
      }
      on_spares_ = -1;
      standby->RestartAfter(Duration(0));
    }
    for (size_t i = clients_.size() - kOperatedClients; i < clients_.size(); ++i)
      clients_[i]->Resume();
  }

  // A NameNode may be forgotten. Some DataNode is down, so that its replicas are reported late.
  void CopyMastersBack() {
    Count("masters copied back");
    datanodes_[world_.random().Below(kOperatedDatanodes)]->Kill();
    ++generation_;
    for (int round = 0; round < 3; ++round) {  // until no restart and no message is under way
      for (SimNamenode* const namenode : pair_) namenode->Kill();
      Go(seconds(3));
    }
    StartClients();
    for (int i = 0; i < kJournals; ++i) PutBack(journal_files_[i], journals_[i].get());
    const int forgotten = world_.random().OneIn(2) ? AnyIndex() : -1;
    for (int i = 0; i < kOperatedNamenodes; ++i) {
      if (i != forgotten) Restart(i, CopyOf(images_[i].get()));
    }
    copy_is_of_this_log_ = copied_back_ = true;
    Go(world_.Between(Duration(0), seconds(15)));
  }

  std::vector<std::unique_ptr<SimNamenode>> namenodes_;
  std::vector<SimNamenode*> pair_;
  std::vector<std::unique_ptr<SimDatanode>> datanodes_;
  std::map<std::string, SimDatanode*> by_uuid_;
  Journals spares_;
  std::vector<std::unique_ptr<SimClient>> clients_;  // the last ones are those of this generation
  int generation_ = 0;

  std::array<bool, kOperatedNamenodes> stuck_{};
  std::array<bool, kOperatedNamenodes> image_replaced_{};  // since the pair last settled
  int on_spares_ = -1;  // the machine whose configuration names them
  std::array<std::unique_ptr<MemoryStore>, kOperatedNamenodes> images_;
  std::array<Files, kJournals> journal_files_;
  bool copy_is_of_this_log_ = false;
  bool copied_back_ = false;

  std::set<BlockId> given_out_;
  std::set<BlockId> living_;  // of closed files that nobody has asked to delete
};

}  // namespace

RunResult RunOperatorSeed(uint64_t seed, bool tell) {
  return OperatorRun(seed, tell).Run();
}

}  // namespace tusk::sim
