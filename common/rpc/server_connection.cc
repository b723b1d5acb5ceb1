#include "common/rpc/server_connection.h"

#include <errno.h>
#include <google/protobuf/message_lite.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <utility>

#include <boost/asio/post.hpp>

#include "common/base/log.h"
#include "common/base/web_url.h"
#include "common/net/owner_only.h"
#include "common/net/tls.h"
#include "common/rpc/exceptions.h"
#include "proto/hadoop/rpc_header.pb.h"

namespace tusk {
namespace {

using boost::asio::ip::tcp;
using proto::rpc::RequestHeaderProto;
using proto::rpc::RpcRequestHeaderProto;
using proto::rpc::RpcResponseHeaderProto;

constexpr Duration kGroupsKept = std::chrono::seconds(10);  // the mapping's cache knows longer
constexpr int64_t kGatedBytesPerTurn = 64 << 10;            // what is more does not wait for others
constexpr int kReadsPerTurn = 16;                           // then other connections have theirs
constexpr Duration kTurn = std::chrono::microseconds(500);  // likewise, but for the call under way
constexpr size_t kMaxAnswerBytes = 128 << 20;
// By default the kernel takes megabytes for a client that does not read, before back-pressure begins.
// Unlike a smaller send buffer, this limit leaves out the bytes in flight, so it slows no reader.
constexpr int kMaxKernelUnsentBytes = 128 << 10;
// These limit a caller who has yet to log in. A ticket of Active Directory lists its user's groups.
constexpr int64_t kMaxHandshakeFrameBytes = 32 << 10;
constexpr int64_t kMaxTicketFrameBytes = 72 << 10;
// A client that closes its side right after sending may still read the answer. One whose last bytes are
// older than this has given up.
constexpr std::chrono::milliseconds kGivenUpAfter(200);

// How long ago the last bytes came, once the client has closed its side. Empty while it is open.
std::optional<Duration> SilenceOfClosed(int descriptor) {
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
      info.tcpi_state == TCP_ESTABLISHED) {
    return std::nullopt;
  }
  return std::chrono::milliseconds(info.tcpi_last_data_recv);
}

int DetailOf(const Status& error) {
  switch (error.reason()) {
    case Reason::kNoSuchMethod:
      return RpcResponseHeaderProto::ERROR_NO_SUCH_METHOD;
    case Reason::kNoSuchProtocol:
      return RpcResponseHeaderProto::ERROR_NO_SUCH_PROTOCOL;
    case Reason::kVersionMismatch:
      return RpcResponseHeaderProto::ERROR_RPC_VERSION_MISMATCH;
    default:
      return RpcResponseHeaderProto::ERROR_APPLICATION;
  }
}

std::string ErrorFrame(const RpcCallHeader& header, const Status& error) {
  std::string frame;
  AppendErrorFrame(&frame, header.call_id, header.client_id, header.retry_count, /*fatal=*/false,
                   DetailOf(error), ExceptionClassOf(error), error.message());
  return frame;
}

RpcCallHeader CallHeaderOf(RpcRequestHeaderProto* header) {
  RpcCallHeader call;
  call.client_id = std::move(*header->mutable_clientid());
  call.call_id = header->callid();
  call.retry_count = header->retrycount();
  if (header->has_callercontext()) {
    call.caller_context = header->callercontext().context().substr(0, kMaxRpcHeaderText);
    call.caller_signature = header->callercontext().signature().substr(0, kMaxRpcHeaderText);
  }
  return call;
}

// What identifies the call of an encoded answer.
RpcCallHeader CallHeaderOfAnswer(std::string_view frame) {
  RpcCallHeader call;
  ByteReader in(frame.substr(sizeof(int32_t)));  // behind its length
  RpcResponseHeaderProto header;
  CHECK(TakeMessage(&in, &header));
  call.client_id = header.clientid();
  call.call_id = static_cast<int32_t>(header.callid());
  call.retry_count = header.retrycount();
  return call;
}

// Empty when the header is fit for a call.
std::string ProblemOf(const RpcRequestHeaderProto& header) {
  if (header.callid() < 0) return "Unknown out of band call #" + std::to_string(header.callid());
  if (header.clientid().size() > kMaxRpcHeaderText) return "IPC Server: the client id is too long";
  if (!header.has_rpcop()) return "IPC Server: No rpc op in rpcRequestHeader";
  if (header.rpcop() != RpcRequestHeaderProto::RPC_FINAL_PACKET) {
    return "IPC Server does not implement rpc header operation" + std::to_string(header.rpcop());
  }
  if (!header.has_rpckind()) return "IPC Server: No rpc kind in rpcRequestHeader";
  if (header.rpckind() != proto::rpc::RPC_PROTOCOL_BUFFER) {
    return "Unknown rpc kind in rpc header" + std::to_string(header.rpckind());
  }
  return "";
}

// An IPv4 client of a socket that listens on :: shows itself by its IPv4 address.
std::string AddressText(const boost::asio::ip::address& address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address.to_v6())
        .to_string();
  }
  return address.to_string();
}

int64_t FirstFrameLimit(const RpcServerOptions& options) {
  if (options.kerberos.acceptor != nullptr) return kMaxTicketFrameBytes;
  return options.token_verifier ? kMaxHandshakeFrameBytes : options.max_frame_bytes;
}

bool MayHaveGroups(const User& user, const RpcServerOptions& options) {
  return user.method != AuthMethod::kServiceToken || options.service_tokens_name_users;
}

}  // namespace

ServerConnection::ServerConnection(std::shared_ptr<ServerCore> core, ServerLoop* loop,
                                   tcp::socket socket, uint64_t id)
    : core_(std::move(core)),
      loop_(loop),
      id_(id),
      connected_at_(Clock::Real()->Now()),
      descriptor_(socket.native_handle()),
      socket_(std::move(socket)),
      stream_(descriptor_),
      may_be_tls_(EncryptsTraffic()),
      handshake_(core_->options),
      input_(FirstFrameLimit(core_->options)),
      progress_at_(connected_at_) {}

ServerConnection::~ServerConnection() = default;

void ServerConnection::Start() {
  ++core_->counters.open_connections;
  loop_->connections.insert(shared_from_this());
  boost::system::error_code error;
  const tcp::endpoint client = socket_->remote_endpoint(error);
  if (error) return Close("");  // gone already
  client_host_ = AddressText(client.address());
  client_port_ = client.port();
  admission_ = CheckPeer(descriptor_);
  socket_->non_blocking(true, error);
  socket_->set_option(tcp::no_delay(true), error);
  socket_->set_option(boost::asio::socket_base::keep_alive(true), error);
  ::setsockopt(descriptor_, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &kMaxKernelUnsentBytes,
               sizeof(kMaxKernelUnsentBytes));
  ArmRead();
}

void ServerConnection::Close(const std::string& problem) {
  if (!socket_.has_value()) return;
  const auto self = shared_from_this();  // the loop's reference goes below
  if (!problem.empty()) {
    ++core_->counters.dropped_connections;
    int64_t suppressed = 0;
    if (core_->log_limiter.Allow(Clock::Real()->Now(), &suppressed)) {
      LOG_WARN("rpc connection dropped client={}:{} reason=\"{}\" lines_suppressed={}",
               client_host_, client_port_, problem, suppressed);
    }
  }
  --core_->counters.open_connections;
  loop_->connections.erase(self);
  {
    MutexLock lock(mu_);
    closed_ = true;
    std::string().swap(out_);
  }
  std::string().swap(sending_);
  input_.Clear();
  socket_.reset();  // before the loop goes, whoever still holds this object
}

void ServerConnection::Sweep(TimePoint now) {
  if (!handshake_.established() && now - connected_at_ > core_->options.handshake_timeout) {
    return Close("the client did not introduce itself in time");
  }
  if (handshake_.established() && !closing_) CloseIfRevoked();
  bool unsent = false;
  {
    MutexLock lock(mu_);
    unsent = unsent_bytes_ > 0;
  }
  if (unsent && now - progress_at_ > core_->options.stall_timeout) {
    Close("the client does not read its answers");
  }
}

void ServerConnection::CloseIfRevoked() {
  const Status valid = handshake_.CheckStillValid();
  if (valid.ok()) return;
  // Any other error would tell the client that its pending calls have not run.
  if (valid.reason() != Reason::kInvalidToken) return Close(valid.message());
  Fatal(kRpcAuthorizationFailed, "", -1, RpcResponseHeaderProto::FATAL_UNAUTHORIZED, valid);
}

// --- input

void ServerConnection::ArmRead() {
  if (reading_ || !socket_.has_value()) return;
  reading_ = true;
  socket_->async_wait(tcp::socket::wait_read,
                      [self = shared_from_this()](const boost::system::error_code& error) {
                        self->reading_ = false;
                        if (!error) self->Pump();
                      });
}

// One turn: takes what is there, runs what it asks for, sends the answers that are ready.
void ServerConnection::Pump() {
  if (!socket_.has_value()) return;
  {
    MutexLock lock(mu_);
    awake_ = true;  // answers given meanwhile need not wake us
  }
  turn_ends_ = Clock::Real()->Now() + kTurn;
  ProcessInput();
  for (int reads = 0; reads < kReadsPerTurn && drained_ && MayTakeFrame(); ++reads) {
    if (!ReadMore()) break;
  }
  // Before we go, and when large answers came together, what may leave at once does so: those who
  // take part in the same turn must not wait until each of the others has made as many.
  if (input_ended_ || closing_ || GatedBytes() > kGatedBytesPerTurn) AskGateForTurn();
  Flush();
  if (input_ended_ && !closing_) {
    const bool cut = drained_ && !input_.rest().empty();
    return Close(cut ? "it ended in the middle of a frame" : "");
  }
  if (!MayTakeFrame()) return;  // whoever changes that wakes us
  if (drained_ && !stream_.has_buffered_input()) return ArmRead();
  // What is left waits behind the other connections: a client that asks for much at once delays
  // itself.
  boost::asio::post(loop_->io, [self = shared_from_this()] { self->Pump(); });
}

// Tusk's own clients open an encrypted port with TLS, and stock clients with Hadoop's preamble.
void ServerConnection::DetectTls() {
  char first = 0;
  const Received peeked = stream_.Peek(&first, 1);
  may_be_tls_ = peeked.ok() && !peeked->has_value();
  if (first == kTlsHandshakeByte) stream_.Encrypt(MakeTlsServer());
}

// Reads once and processes it. False: nothing more is there now.
bool ServerConnection::ReadMore() {
  if (may_be_tls_) DetectTls();
  if (may_be_tls_) return false;
  std::vector<char>& scratch = loop_->scratch;
  const Received received = stream_.Receive(scratch.data(), scratch.size());
  if (!received.ok() && received.status().code() != Code::kUnavailable) {
    CloseAfterFlush(received.status().message());
  }
  input_ended_ = !received.ok() || *received == 0;
  if (input_ended_ || !received->has_value()) return false;
  const size_t count = **received;
  core_->counters.received_bytes += static_cast<int64_t>(count);
  input_.Feed({scratch.data(), count});
  ProcessInput();
  return count == scratch.size();
}

// Takes the whole frames that are there and may be taken, until the turn is over.
void ServerConnection::ProcessInput() {
  drained_ = false;
  std::string_view frame;
  for (bool first = true; !drained_ && MayTakeFrame(); first = false) {
    if (!first && Clock::Real()->Now() >= turn_ends_) break;
    if (!handshake_.has_preamble()) {
      ProcessPreamble();
    } else if (!input_.Next(&frame)) {
      drained_ = true;
    } else if (handshake_.established()) {
      OnFrame(frame);
    } else {
      OnHandshakeFrame(frame);
    }
  }
  if (input_.broken()) {
    CloseAfterFlush("a frame of " + std::to_string(input_.broken_length()) + " bytes; at most " +
                    std::to_string(input_.max_frame_bytes()) + " are taken");
  }
  input_.Settle();
}

// Back-pressure: false while too many calls are unanswered or their answers are not read.
bool ServerConnection::MayTakeFrame() {
  if (!socket_.has_value() || closing_ || resolving_ || input_ended_) return false;
  const RpcServerOptions& options = core_->options;
  MutexLock lock(mu_);
  paused_ = unanswered_ >= options.max_unanswered ||
            unanswered_bytes_ >= options.max_unanswered_bytes ||
            unsent_bytes_ + gated_bytes_ >= options.pause_unsent_bytes;
  return !paused_;
}

void ServerConnection::ProcessPreamble() {
  std::string reply;
  const auto progress = handshake_.TakePreamble(&input_, &reply, stream_.channel_binding());
  drained_ = progress == RpcHandshake::Progress::kNeedMore;
  if (!reply.empty()) Send(std::move(reply));
  if (progress == RpcHandshake::Progress::kClose) {
    if (handshake_.authentication_failed()) ++core_->counters.authentication_failures;
    CloseAfterFlush(handshake_.problem());
  }
}

void ServerConnection::OnHandshakeFrame(std::string_view frame) {
  std::string reply;
  const auto progress = handshake_.TakeFrame(frame, &reply);
  if (progress == RpcHandshake::Progress::kSlowStep) return RunSlowHandshakeStep();
  OnHandshakeProgress(progress, std::move(reply));
}

void ServerConnection::RunSlowHandshakeStep() {
  resolving_ = true;
  const auto go_on = [self = shared_from_this()] {
    if (!self->socket_.has_value()) return;
    self->resolving_ = false;
    std::string reply;
    const auto progress = self->handshake_.FinishSlowStep(&reply);
    self->OnHandshakeProgress(progress, std::move(reply));
    self->Pump();
  };
  core_->options.kerberos.executor->Post([self = shared_from_this(), go_on] {
    self->handshake_.RunSlowStep();
    self->PostToLoop(go_on);
  });
}

void ServerConnection::OnHandshakeProgress(RpcHandshake::Progress progress, std::string reply) {
  if (!reply.empty()) Send(std::move(reply));
  if (progress == RpcHandshake::Progress::kClose) {
    if (handshake_.authentication_failed()) ++core_->counters.authentication_failures;
    return CloseAfterFlush(handshake_.problem());
  }
  if (auto cipher = handshake_.ReleaseCipher()) StartCipher(std::move(cipher));
  if (!handshake_.established()) return;
  if (!admission_.ok()) {
    ++core_->counters.authentication_failures;
    return Fatal(kRpcAuthorizationFailed, "", -1, RpcResponseHeaderProto::FATAL_UNAUTHORIZED,
                 admission_);
  }
  input_.set_max_frame_bytes(core_->options.max_frame_bytes);
  RpcPeer peer = handshake_.caller();
  peer.host = client_host_;
  peer.port = client_port_;
  peer.connection_id = id_;
  peer_ = std::make_shared<const RpcPeer>(std::move(peer));
  // Whether somebody may act for others may depend on the groups of these.
  if (peer_->user.real_name.empty()) return OnUser();
  ResolveGroups([this] { OnUser(); });
}

// The last reply of the handshake leaves in plain. Nothing else may, in either direction.
void ServerConnection::StartCipher(std::unique_ptr<StreamCipher> cipher) {
  Flush();
  if (writing_ || !input_.rest().empty()) return Close("the client did not wait for the handshake");
  stream_.Encrypt(std::move(cipher));
}

// Calls of this connection wait for the groups, nobody else's; the look-up runs elsewhere.
void ServerConnection::ResolveGroups(std::function<void()> then) {
  if (core_->groups == nullptr || !MayHaveGroups(peer_->user, core_->options)) return then();
  resolving_ = true;
  groups_epoch_ = core_->groups->epoch();
  const auto take = [this, then = std::move(then)](GroupMapping::Groups groups) {
    if (!socket_.has_value()) return;
    resolving_ = false;
    groups_until_ = Clock::Real()->Now() + kGroupsKept;
    if (peer_->user.groups != groups) {
      RpcPeer peer = *peer_;
      peer.user.groups = std::move(groups);
      peer_ = std::make_shared<const RpcPeer>(std::move(peer));
    }
    then();
    Pump();
  };
  core_->groups->Resolve(
      peer_->user.name, [self = shared_from_this(), take](GroupMapping::Groups groups) {
        self->PostToLoop(
            [self, take, groups = std::move(groups)]() mutable { take(std::move(groups)); });
      });
}

bool ServerConnection::HasGroups() const {
  return !MayHaveGroups(peer_->user, core_->options) ||
         (groups_epoch_ == core_->groups->epoch() && Clock::Real()->Now() < groups_until_);
}

void ServerConnection::OnUser() {
  const User& user = peer_->user;
  if (!user.real_name.empty()) {
    const Status allowed =
        core_->options.proxy_authorizer
            ? core_->options.proxy_authorizer(user, peer_->host)
            : PermissionDeniedError(
                  "User: " + user.real_name + " is not allowed to impersonate " + user.name,
                  Reason::kAuthorization);
    if (!allowed.ok()) {
      ++core_->counters.authentication_failures;
      return Fatal(kRpcAuthorizationFailed, "", -1, RpcResponseHeaderProto::FATAL_UNAUTHORIZED,
                   allowed);
    }
  }
  ++core_->counters.authentication_successes;
}

void ServerConnection::OnFrame(std::string_view frame) {
  ByteReader in(frame);
  RpcRequestHeaderProto header;
  if (!TakeMessage(&in, &header)) {
    return Fatal(kRpcInvalidCall, "", -1, RpcResponseHeaderProto::FATAL_DESERIALIZING_REQUEST,
                 InvalidArgumentError("malformed request header", Reason::kRpcServer));
  }
  if (header.callid() == kRpcPing) return;  // never answered
  if (const std::string problem = ProblemOf(header); !problem.empty()) {
    return Fatal(header.callid(), header.clientid(), header.retrycount(),
                 RpcResponseHeaderProto::FATAL_INVALID_RPC_HEADER,
                 InvalidArgumentError(problem, Reason::kRpcServer));
  }
  RequestHeaderProto request;
  if (!TakeMessage(&in, &request)) {
    return Fatal(header.callid(), header.clientid(), header.retrycount(),
                 RpcResponseHeaderProto::FATAL_DESERIALIZING_REQUEST,
                 InvalidArgumentError("malformed request", Reason::kRpcServer));
  }
  const StatusOr<ServerMethod*> method = core_->Find(
      std::string_view(request.declaringclassprotocolname()).substr(0, kMaxRpcHeaderText),
      request.clientprotocolversion(),
      std::string_view(request.methodname()).substr(0, kMaxRpcHeaderText));
  RpcCallHeader call = CallHeaderOf(&header);
  if (!method.ok()) {
    ++core_->counters.errors;
    return Send(ErrorFrame(call, method.status()));
  }
  if ((*method)->needs_groups && !HasGroups()) {
    return ResolveGroups([this, kept = std::string(frame)] { OnFrame(kept); });
  }
  Dispatch(*method, std::move(call), &in, static_cast<int64_t>(frame.size()));
}

void ServerConnection::Dispatch(ServerMethod* method, RpcCallHeader header, ByteReader* body,
                                int64_t frame_bytes) {
  RpcCallBinding binding;
  binding.protocol = method->protocol->name();
  binding.method = method->method->name;
  binding.method_index = method->index;
  binding.request_bytes = frame_bytes;
  binding.arrived = binding.started = Clock::Real()->Now();
  if (WasGivenUp(binding.arrived)) {
    input_ended_ = true;
    return;
  }
  binding.request.reset(method->method->new_request());
  binding.response.reset(method->method->new_response());
  const bool parsed = TakeMessage(body, binding.request.get());
  {
    MutexLock lock(mu_);
    ++unanswered_;
    unanswered_bytes_ += frame_bytes;
  }
  ++core_->counters.unanswered_calls;
  const auto call = std::make_shared<RpcCall>(shared_from_this(), peer_, std::move(header));
  call->Bind(std::move(binding));
  const auto& check_access = core_->options.check_access;
  Status admitted = check_access ? check_access(method->method->access, *call) : Status::Ok();
  if (admitted.ok() && !parsed) {
    admitted = InvalidArgumentError(
        "Message missing required fields or malformed in request of " + method->method->name,
        Reason::kInvalidProtobuf);
  }
  if (!admitted.ok()) {
    call->SkipReplyGate();
    call->Finish(std::move(admitted));
    return;
  }
  if (method->method->run == RpcRun::kInline) return method->method->handler(call);
  core_->PostSlow([call, method] {
    call->MarkStarted(Clock::Real()->Now());
    if (call->IsAbandoned()) {
      call->Finish(CancelledError("the client has gone"));
      return;
    }
    method->method->handler(call);
  });
}

// Calls may have waited in the socket while this process was paused, or here for their turn. A busy
// connection is looked at only now and then: calls that follow each other closely have not waited.
bool ServerConnection::WasGivenUp(TimePoint now) {
  if (now < next_check_) return false;
  next_check_ = now + kGivenUpAfter / 2;
  return SilenceOfClosed(descriptor_).value_or(Duration(0)) >= kGivenUpAfter;
}

bool ServerConnection::ClientHasGone() {
  MutexLock lock(mu_);  // the socket stays open meanwhile
  return closed_ || SilenceOfClosed(descriptor_).has_value();
}

void ServerConnection::Fatal(int32_t call_id, std::string_view client_id, int32_t retry_count,
                             int detail, const Status& error) {
  std::string frame;
  AppendErrorFrame(&frame, call_id, client_id, retry_count, /*fatal=*/true, detail,
                   ExceptionClassOf(error), error.message());
  Send(std::move(frame));
  CloseAfterFlush(error.message());
}

void ServerConnection::CloseAfterFlush(std::string problem) {
  closing_ = true;
  closing_problem_ = std::move(problem);
}

// --- answers

bool ServerConnection::TryHold(RpcCall& call) {
  if (core_->counters.held_calls.fetch_add(1) >= core_->options.max_held) {
    --core_->counters.held_calls;
    return false;
  }
  MutexLock lock(mu_);
  --unanswered_;
  unanswered_bytes_ -= call.binding().request_bytes;
  if (paused_) WakeLocked();
  return true;
}

void ServerConnection::Finished(RpcCall& call, Status status) {
  std::string frame = EncodeAnswer(call, status);
  CountAnswer(call, status);
  const Account account{.held = call.held(), .request_bytes = call.binding().request_bytes};
  call.DropMessages();
  if (!core_->options.reply_gate || call.skips_reply_gate()) {
    if (!account.held) core_->counters.latency.Add(Clock::Real()->Now() - call.binding().arrived);
    return SendAnswer(std::move(frame), account);
  }
  std::vector<GatedAnswer> answers;
  const auto bytes = static_cast<int64_t>(frame.size());
  {
    MutexLock lock(mu_);
    gated_bytes_ += bytes;  // a turn makes no more of them than a client may leave unread
  }
  const bool in_turn = ServerLoop::current == loop_;
  std::vector<GatedAnswer>& finished = in_turn ? loop_->finished : answers;
  finished.push_back({.connection = shared_from_this(),
                      .frame = std::move(frame),
                      .held = account.held,
                      .request_bytes = account.request_bytes,
                      .bytes = bytes,
                      .arrived = call.binding().arrived});
  if (!in_turn) return AskGate(*core_, std::move(answers));
  // Behind the connections that have input by now: the gate is asked for all their answers.
  if (finished.size() > 1) return;
  boost::asio::post(loop_->io, [self = shared_from_this()] { self->AskGateForTurn(); });
}

void ServerConnection::AskGateForTurn() {
  std::vector<GatedAnswer>& finished = ServerLoop::current->finished;
  if (!finished.empty()) AskGate(*core_, std::exchange(finished, {}));
}

void ServerConnection::AskGate(const ServerCore& core, std::vector<GatedAnswer> answers) {
  auto shared = std::make_shared<std::vector<GatedAnswer>>(std::move(answers));
  core.options.reply_gate(
      [shared = std::move(shared)](const Status& verdict) { Release(shared, verdict); });
}

// All of them belong to one loop, which is woken once.
void ServerConnection::Release(const GatedAnswers& answers, const Status& verdict) {
  if (!verdict.ok()) {
    for (GatedAnswer& answer : *answers) {
      answer.frame = ErrorFrame(CallHeaderOfAnswer(answer.frame), verdict);
    }
  }
  if (answers->size() > 1 && ServerLoop::current != answers->front().connection->loop_) {
    for (const GatedAnswer& answer : *answers) {
      if (answer.connection->PostToLoop([answers] { Deliver(answers.get()); })) return;
    }
  }
  Deliver(answers.get());
}

void ServerConnection::Deliver(std::vector<GatedAnswer>* answers) {
  const TimePoint now = Clock::Real()->Now();
  for (GatedAnswer& answer : *answers) {
    if (!answer.held) answer.connection->core_->counters.latency.Add(now - answer.arrived);
    answer.connection->SendAnswer(
        std::move(answer.frame),
        {.held = answer.held, .request_bytes = answer.request_bytes, .gated_bytes = answer.bytes});
  }
  // On their loop they are sent at once, instead of behind all that waits there.
  if (ServerLoop::current != answers->front().connection->loop_) return;
  for (size_t i = 0; i < answers->size(); ++i) {
    ServerConnection& connection = *(*answers)[i].connection;
    if (i == 0 || &connection != (*answers)[i - 1].connection.get()) connection.Flush();
  }
}

int64_t ServerConnection::GatedBytes() {
  MutexLock lock(mu_);
  return gated_bytes_;
}

// False: the connection is closed, its loop may be gone.
bool ServerConnection::PostToLoop(std::function<void()> work) {
  MutexLock lock(mu_);
  if (closed_) return false;
  boost::asio::post(loop_->io, std::move(work));
  return true;
}

std::string ServerConnection::EncodeAnswer(RpcCall& call, const Status& status) const {
  if (!status.ok()) return ErrorFrame(call.header(), status);
  const google::protobuf::MessageLite* response = call.response();
  if (!response->IsInitialized() || response->ByteSizeLong() > kMaxAnswerBytes) {
    LOG_ERROR("rpc answer cannot be sent method={} complete={} bytes={}", call.method(),
              response->IsInitialized(), response->ByteSizeLong());
    std::string frame;
    AppendErrorFrame(&frame, call.call_id(), call.client_id(), call.retry_count(),
                     /*fatal=*/false, RpcResponseHeaderProto::ERROR_SERIALIZING_RESPONSE,
                     "java.io.IOException",
                     "the answer of " + std::string(call.method()) + " cannot be sent");
    return frame;
  }
  RpcResponseHeaderProto header;
  header.set_callid(static_cast<uint32_t>(call.call_id()));
  header.set_status(RpcResponseHeaderProto::SUCCESS);
  header.set_serveripcversionnum(kRpcVersion);
  header.set_clientid(call.client_id());
  header.set_retrycount(call.retry_count());
  if (core_->options.state_id) header.set_stateid(core_->options.state_id());
  std::string frame;
  AppendFrame(&frame, {&header, response});
  return frame;
}

void ServerConnection::CountAnswer(const RpcCall& call, const Status& status) {
  const int64_t processing = (Clock::Real()->Now() - call.binding().started).count();
  const int64_t queued = (call.binding().started - call.binding().arrived).count();
  ServerCounters& all = core_->counters;
  ServerMethod& method = core_->method(call.binding().method_index);
  ++all.calls;
  ++method.calls;
  if (!status.ok()) {
    ++all.errors;
    ++method.errors;
  }
  all.queue_nanos += queued;
  all.processing_nanos += processing;
  method.processing_nanos += processing;
}

void ServerConnection::Send(std::string frame) {
  MutexLock lock(mu_);
  AppendLocked(std::move(frame));
}

void ServerConnection::SendAnswer(std::string frame, Account account) {
  --core_->counters.unanswered_calls;
  if (account.held) --core_->counters.held_calls;
  MutexLock lock(mu_);
  gated_bytes_ -= account.gated_bytes;
  if (!account.held) {
    --unanswered_;
    unanswered_bytes_ -= account.request_bytes;
  }
  AppendLocked(std::move(frame));
}

void ServerConnection::AppendLocked(std::string frame) {
  if (closed_) return;
  unsent_bytes_ += static_cast<int64_t>(frame.size());
  if (out_.empty()) {
    out_ = std::move(frame);
  } else {
    out_ += frame;
  }
  if (unsent_bytes_ > core_->options.max_unsent_bytes && !overrun_) {
    overrun_ = true;
    awake_ = false;  // whatever the loop waits for
  }
  WakeLocked();
}

void ServerConnection::WakeLocked() {
  if (awake_ || closed_) return;
  awake_ = true;
  boost::asio::post(loop_->io, [self = shared_from_this()] { self->OnWake(); });
}

void ServerConnection::OnWake() {
  if (!socket_.has_value()) return;
  Flush();
  bool paused = false;
  {
    MutexLock lock(mu_);
    paused = paused_;
  }
  // Answers have left: perhaps more input may be taken.
  if (paused && MayTakeFrame()) Pump();
}

// --- output

void ServerConnection::ArmWrite() {
  writing_ = true;
  socket_->async_wait(tcp::socket::wait_write,
                      [self = shared_from_this()](const boost::system::error_code& error) {
                        self->writing_ = false;
                        if (!error) self->OnWake();
                      });
}

// Sends until all has gone or the socket takes no more. Ends the turn: later answers wake us.
void ServerConnection::Flush() {
  while (socket_.has_value()) {
    {
      MutexLock lock(mu_);
      if (overrun_) break;
      if (sent_ == sending_.size()) {
        sending_.clear();
        sent_ = 0;
        sending_.swap(out_);
        if (sending_.empty()) {
          std::string().swap(out_);
          std::string().swap(sending_);
          awake_ = false;
          break;
        }
      }
    }
    if (writing_) break;  // OnWake comes when there is room
    const StatusOr<size_t> sent = stream_.Send(std::string_view(sending_).substr(sent_));
    if (!sent.ok()) return Close("");
    if (*sent == 0) {
      ArmWrite();
      break;
    }
    sent_ += *sent;
    const auto count = static_cast<int64_t>(*sent);
    progress_at_ = Clock::Real()->Now();
    core_->counters.sent_bytes += count;
    MutexLock lock(mu_);
    unsent_bytes_ -= count;
  }
  bool overrun = false;
  bool sent_all = false;
  {
    MutexLock lock(mu_);
    overrun = overrun_;
    sent_all = unsent_bytes_ == 0;
  }
  if (overrun) return Close("the client does not read its answers");
  if (closing_ && sent_all) Close(closing_problem_);
}

}  // namespace tusk
