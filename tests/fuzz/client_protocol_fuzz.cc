// Calls of ClientProtocol into a whole NameNode core, which must then start again from its log with
// the same namespace: any message for any method in any order or, where an input begins with
// kTwoUsers, two users who use each other's leases, blocks and ids (tests/durability/two_users.h).
#include <algorithm>
#include <memory>

#include "common/rpc/frame.h"
#include "common/rpc/rpc_call.h"
#include "namenode/rpc/client_namenode_service.h"
#include "proto/hadoop/client_namenode_admin.pb.h"
#include "proto/hadoop/client_namenode_blocks.pb.h"
#include "proto/hadoop/client_namenode_namespace.pb.h"
#include "proto/hadoop/hdfs_snapshot.pb.h"
#include "proto/hadoop/xattr.pb.h"
#include "tests/durability/two_users.h"
#include "tests/fuzz/fuzz_target.h"
#include "tests/fuzz/namesystem_world.h"

namespace tusk::fuzz {
namespace {

namespace hdfs = proto::hdfs;

// Tags: the methods in order of their names, then what is no call.
enum class Event : size_t { kBlockReceived, kMinutePasses, kHardLimitPasses, kRestart, kCount };

class World : public NamesystemWorld {
 public:
  World() {
    Start();
    ns_->log().RaiseFeatureLevel(namenode::kFeatureLevel);
    AddDatanode("dn1");
    AddDatanode("dn2");
    Settle();
  }

  void Run(const Piece& piece) {
    if (protocol_ == nullptr) {
      protocol_ =
          std::make_unique<RpcProtocol>(namenode::ClientNamenodeCalls(ns_.get()).protocol());
    }
    const RpcProtocol& protocol = *protocol_;
    const size_t methods = protocol.methods().size();
    const size_t which = piece.tag % (methods + static_cast<size_t>(Event::kCount));
    if (which >= methods) return Happen(static_cast<Event>(which - methods));
    const auto method = std::next(protocol.methods().begin(), static_cast<ptrdiff_t>(which));
    RpcCallBinding binding;
    binding.method = method->second.name;
    binding.request.reset(method->second.new_request());
    binding.response.reset(method->second.new_response());
    if (!ParseMessage(piece.bytes, binding.request.get())) return;
    const auto call = std::make_shared<RpcCall>(
        RpcPeer{.user = {.name = "hdfs"}, .host = "127.0.0.1"},
        RpcCallHeader{.client_id = "0123456789abcdef", .call_id = ++last_call_});
    call->Bind(std::move(binding));
    method->second.handler(call);
    Settle();
    if (method->first == "addBlock") {
      const auto& answer = static_cast<const hdfs::AddBlockResponseProto&>(*call->response());
      if (answer.IsInitialized())
        last_block_ =
            Block{BlockId(static_cast<int64_t>(answer.block().b().blockid())),
                  GenerationStamp(static_cast<int64_t>(answer.block().b().generationstamp())), 100};
    }
  }

 private:
  void Happen(Event event) {
    switch (event) {
      case Event::kBlockReceived:
        if (last_block_.has_value()) Received("dn1", *last_block_);
        return Settle();
      case Event::kMinutePasses:
        return Pass(std::chrono::seconds(61));
      case Event::kHardLimitPasses:
        return Pass(std::chrono::minutes(21));
      case Event::kRestart:
        protocol_.reset();
        CheckRestart();
        AddDatanode("dn1");
        return;
      case Event::kCount:
        return;
    }
  }

  std::unique_ptr<RpcProtocol> protocol_;  // of ns_
  int32_t last_call_ = 0;
  std::optional<Block> last_block_;
};

// ---- seeds: what clients do --------------------------------------------------------------------

class Script {
 public:
  Script& Call(const std::string& method, const google::protobuf::MessageLite& request) {
    static const RpcProtocol protocol = namenode::ClientNamenodeCalls(nullptr).protocol();
    const auto found = protocol.methods().find(method);
    CHECK(found != protocol.methods().end());
    input.push_back({static_cast<uint8_t>(std::distance(protocol.methods().begin(), found)),
                     request.SerializePartialAsString()});
    return *this;
  }
  Script& Then(Event event) {
    static const size_t methods =
        namenode::ClientNamenodeCalls(nullptr).protocol().methods().size();
    input.push_back({static_cast<uint8_t>(methods + static_cast<size_t>(event)), ""});
    return *this;
  }

  Script& Mkdirs(const std::string& path) {
    hdfs::MkdirsRequestProto request;
    request.set_src(path);
    request.mutable_masked()->set_perm(0755);
    request.set_createparent(true);
    return Call("mkdirs", request);
  }
  Script& Create(const std::string& path) {
    hdfs::CreateRequestProto request;
    request.set_src(path);
    request.mutable_masked()->set_perm(0644);
    request.set_clientname("c1");
    request.set_createflag(3);
    request.set_createparent(true);
    request.set_replication(2);
    request.set_blocksize(1024);
    return Call("create", request);
  }
  Script& AddBlock(const std::string& path) {
    hdfs::AddBlockRequestProto request;
    request.set_src(path);
    request.set_clientname("c1");
    return Call("addBlock", request).Then(Event::kBlockReceived);
  }
  // Ids begin where the fixture's namespace begins: the first block is this one.
  static void FirstBlock(hdfs::ExtendedBlockProto* block) {
    block->set_poolid(namenode::kPool);
    block->set_blockid(1073741825);
    block->set_generationstamp(1001);
    block->set_numbytes(100);
  }
  Script& Complete(const std::string& path) {
    hdfs::CompleteRequestProto request;
    request.set_src(path);
    request.set_clientname("c1");
    FirstBlock(request.mutable_last());
    return Call("complete", request);
  }
  template <class Request>
  Script& Path(const std::string& method, const std::string& path) {
    Request request;
    request.set_src(path);
    return Call(method, request);
  }

  Input input;
};

Input WriteAndRead() {
  Script script;
  script.Mkdirs("/d").Create("/d/f").AddBlock("/d/f").Complete("/d/f");
  script.Path<hdfs::GetFileInfoRequestProto>("getFileInfo", "/d/f");
  hdfs::GetBlockLocationsRequestProto locations;
  locations.set_src("/d/f");
  locations.set_offset(0);
  locations.set_length(1000);
  script.Call("getBlockLocations", locations);
  hdfs::GetListingRequestProto listing;
  listing.set_src("/d");
  listing.set_startafter("");
  listing.set_needlocation(true);
  script.Call("getListing", listing);
  hdfs::GetContentSummaryRequestProto summary;
  summary.set_path("/");
  return script.Call("getContentSummary", summary).Then(Event::kRestart).input;
}

Input RenameAndDelete() {
  Script script;
  script.Mkdirs("/a/b/c").Create("/a/f").Create("/a/b/g");
  hdfs::RenameRequestProto rename;
  rename.set_src("/a/f");
  rename.set_dst("/a/b/c");
  script.Call("rename", rename);
  hdfs::Rename2RequestProto rename2;
  rename2.set_src("/a/b/g");
  rename2.set_dst("/a/b/c/f");
  rename2.set_overwritedest(true);
  script.Call("rename2", rename2);
  hdfs::DeleteRequestProto remove;
  remove.set_src("/a");
  remove.set_recursive(true);
  return script.Call("delete", remove).Then(Event::kMinutePasses).input;
}

Input Pipeline() {
  Script script;
  script.Create("/f").AddBlock("/f");
  hdfs::UpdateBlockForPipelineRequestProto stamp;
  Script::FirstBlock(stamp.mutable_block());
  stamp.set_clientname("c1");
  script.Call("updateBlockForPipeline", stamp);
  hdfs::UpdatePipelineRequestProto pipeline;
  pipeline.set_clientname("c1");
  Script::FirstBlock(pipeline.mutable_oldblock());
  Script::FirstBlock(pipeline.mutable_newblock());
  pipeline.mutable_newblock()->set_generationstamp(1002);
  script.Call("updatePipeline", pipeline);
  hdfs::GetAdditionalDatanodeRequestProto more;
  more.set_src("/f");
  Script::FirstBlock(more.mutable_blk());
  more.set_numadditionalnodes(1);
  more.set_clientname("c1");
  script.Call("getAdditionalDatanode", more);
  hdfs::FsyncRequestProto fsync;
  fsync.set_src("/f");
  fsync.set_client("c1");
  fsync.set_lastblocklength(50);
  script.Call("fsync", fsync);
  hdfs::AbandonBlockRequestProto abandon;
  Script::FirstBlock(abandon.mutable_b());
  abandon.set_src("/f");
  abandon.set_holder("c1");
  return script.Call("abandonBlock", abandon).input;
}

Input LeasesAndAppend() {
  Script script;
  script.Create("/f").AddBlock("/f").Complete("/f");
  hdfs::AppendRequestProto append;
  append.set_src("/f");
  append.set_clientname("c2");
  script.Call("append", append).Then(Event::kMinutePasses);
  hdfs::RenewLeaseRequestProto renew;
  renew.set_clientname("c2");
  script.Call("renewLease", renew);
  hdfs::RecoverLeaseRequestProto recover;
  recover.set_src("/f");
  recover.set_clientname("c3");
  script.Call("recoverLease", recover);
  return script.Then(Event::kHardLimitPasses).Then(Event::kRestart).input;
}

Input SnapshotsAndAttributes() {
  Script script;
  script.Mkdirs("/d").Create("/d/f").AddBlock("/d/f").Complete("/d/f");
  hdfs::CreateSnapshotRequestProto snapshot;  // The other calls on snapshots have the same fields.
  snapshot.set_snapshotroot("/d");
  snapshot.set_snapshotname("s");
  script.Call("allowSnapshot", snapshot).Call("createSnapshot", snapshot);
  hdfs::ModifyAclEntriesRequestProto acl;
  acl.set_src("/d");
  hdfs::AclEntryProto* const entry = acl.add_aclspec();
  entry->set_scope(hdfs::AclEntryProto::DEFAULT);
  entry->set_type(hdfs::AclEntryProto::USER);
  entry->set_permissions(hdfs::AclEntryProto::READ);
  entry->set_name("bob");
  hdfs::SetXAttrRequestProto attribute;
  attribute.set_src("/d/f");
  attribute.mutable_xattr()->set_namespace_(hdfs::XAttrProto::USER);
  attribute.mutable_xattr()->set_name("a");
  attribute.set_flag(1);
  hdfs::SetQuotaRequestProto quota;
  quota.set_path("/d");
  quota.set_namespacequota(3);
  quota.set_storagespacequota(5000);
  hdfs::TruncateRequestProto truncate;
  truncate.set_src("/d/f");
  truncate.set_newlength(10);
  truncate.set_clientname("c1");
  script.Call("modifyAclEntries", acl).Call("setXAttr", attribute).Call("setQuota", quota);
  script.Call("truncate", truncate).Create("/d/f").Then(Event::kMinutePasses).Then(Event::kRestart);
  script.Path<hdfs::GetFileInfoRequestProto>("getFileInfo", "/d/.snapshot/s/f");
  hdfs::GetSnapshotDiffReportRequestProto diff;  // renameSnapshot has the same fields.
  diff.set_snapshotroot("/d");
  diff.set_fromsnapshot("s");
  diff.set_tosnapshot("");
  script.Call("getSnapshotDiffReport", diff);
  hdfs::GetSnapshotDiffReportListingRequestProto page;
  page.set_snapshotroot("/d");
  page.set_fromsnapshot("s");
  page.set_tosnapshot("");
  page.mutable_cursor()->set_startpath("16386_0__16386_1_0_61");
  page.mutable_cursor()->set_index(-1);
  script.Call("getSnapshotDiffReportListing", page);
  diff.set_tosnapshot("t");
  script.Call("renameSnapshot", diff).Call("getSnapshotListing", snapshot);
  snapshot.set_snapshotname("t");
  script.Call("deleteSnapshot", snapshot).Call("disallowSnapshot", snapshot);
  for (const char* method :
       {"getAclStatus", "setAcl", "removeAclEntries", "removeDefaultAcl", "removeAcl"}) {
    script.Call(method, acl);
  }
  script.Call("setXAttr", attribute);
  for (const char* method : {"getXAttrs", "listXAttrs", "removeXAttr"})
    script.Call(method, attribute);
  return script.input;
}

Input ConcatAndTruncate() {
  Script script;
  script.Create("/part").AddBlock("/part").Complete("/part").Create("/f");
  hdfs::CompleteRequestProto empty;
  empty.set_src("/f");
  empty.set_clientname("c1");
  hdfs::ConcatRequestProto concat;
  concat.set_trg("/f");
  concat.add_srcs("/part");
  hdfs::TruncateRequestProto truncate;
  truncate.set_src("/f");
  truncate.set_newlength(10);
  truncate.set_clientname("c1");
  script.Call("complete", empty).Call("concat", concat).Call("truncate", truncate);
  return script.Then(Event::kRestart).Then(Event::kMinutePasses).input;
}

// Every method once with an empty message and once with a path: the mutator finds the rest.
Input EveryMethod() {
  Script script;
  script.Create("/f");
  hdfs::GetFileInfoRequestProto path;
  path.set_src("/f");
  const RpcProtocol protocol = namenode::ClientNamenodeCalls(nullptr).protocol();
  for (const auto& [name, method] : protocol.methods()) script.Call(name, path);
  return script.input;
}

// ---- two users ---------------------------------------------------------------------------------

constexpr uint8_t kTwoUsers = 255;
constexpr size_t kActs = 600;  // of one piece: its bytes are their choices, then all are the first

void RunTwoUsers(const Input& input) {
  NamesystemWorld world;
  std::string_view choices;
  namenode::TwoUsers users(&world.names(), [&](uint64_t bound) -> uint64_t {
    if (choices.empty()) return 0;
    const auto next = static_cast<uint8_t>(choices.front());
    choices.remove_prefix(1);
    return next % bound;
  });
  for (const Piece& piece : input) {
    choices = piece.bytes;
    for (size_t act = 0; act < kActs && !choices.empty(); ++act) users.Act();
    users.CheckReplay();
  }
}

Input TwoUsersAtOdds(uint64_t seed) {
  Random random(seed);
  Input input;
  for (int i = 0; i < 3; ++i) {
    Piece& piece = input.emplace_back(Piece{.tag = kTwoUsers});
    for (int n = 0; n < 3000; ++n) piece.bytes += static_cast<char>(random.Below(256));
  }
  return input;
}

}  // namespace

void RunTarget(const Input& input) {
  if (!input.empty() && input[0].tag == kTwoUsers) return RunTwoUsers(input);
  World world;
  for (const Piece& piece : input) world.Run(piece);
  world.CheckRestart();
}

std::vector<Input> Seeds() {
  return {WriteAndRead(),     RenameAndDelete(), Pipeline(),
          LeasesAndAppend(),  EveryMethod(),     TwoUsersAtOdds(1),
          TwoUsersAtOdds(2),  TwoUsersAtOdds(3), SnapshotsAndAttributes(),
          ConcatAndTruncate()};
}

}  // namespace tusk::fuzz
