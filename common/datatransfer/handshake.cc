#include "common/datatransfer/handshake.h"

#include "common/base/bytes.h"
#include "common/base/hex.h"
#include "common/base/random.h"
#include "common/datatransfer/aes_stream.h"
#include "common/datatransfer/packet_stream.h"
#include "common/security/proto_fields.h"
#include "common/security/sasl.h"

namespace tusk {
namespace {

constexpr size_t kMaxHandshakeBytes = 4 << 10;
constexpr int64_t kAesCtrSuite = 2;

// Hadoop's DataTransferEncryptorMessageProto and CipherOptionProto.
enum HandshakeField : uint8_t { kVerdict = 1, kPayload, kErrorText, kCipherOption };
enum CipherField : uint8_t { kSuite = 1, kInKey, kInIv, kOutKey, kOutIv };
enum HandshakeVerdict : uint8_t { kAccepted, kUnknownKey, kRefused };

// "In" and "out" are as the DataNode sees them. In a client's offer both are empty.
struct AesOption {
  AesKey in;
  AesKey out;
};

struct HandshakeMessage {
  int64_t verdict = kAccepted;
  std::string payload;
  std::string error;
  std::optional<AesOption> aes;
};

std::string EncodeAesOption(const AesOption& aes) {
  std::string out;
  AppendProtoField(&out, kSuite, kAesCtrSuite);
  AppendProtoField(&out, kInKey, aes.in.key);
  AppendProtoField(&out, kInIv, aes.in.iv);
  AppendProtoField(&out, kOutKey, aes.out.key);
  AppendProtoField(&out, kOutIv, aes.out.iv);
  return out;
}

// Empty for another cipher.
std::optional<AesOption> DecodeAesOption(std::string_view bytes) {
  AesOption aes;
  int64_t suite = 0;
  const bool parsed = ForEachProtoField(bytes, [&](const ProtoField& field) {
    if (field.number == kSuite) suite = field.value;
    if (field.number == kInKey) aes.in.key = field.bytes;
    if (field.number == kInIv) aes.in.iv = field.bytes;
    if (field.number == kOutKey) aes.out.key = field.bytes;
    if (field.number == kOutIv) aes.out.iv = field.bytes;
    return true;
  });
  if (!parsed || suite != kAesCtrSuite) return std::nullopt;
  return aes;
}

// The two sides take turns, so it never reads beyond the handshake.
class HandshakeChannel final : private ByteSource {
 public:
  HandshakeChannel(Socket* socket, const Deadline& deadline)
      : socket_(socket), deadline_(deadline), in_(this, kMaxHandshakeBytes) {}

  Status Send(const HandshakeMessage& message, std::string_view prefix = {}) {
    std::string body;
    AppendProtoField(&body, kVerdict, message.verdict);
    AppendProtoField(&body, kPayload, message.payload);
    if (!message.error.empty()) AppendProtoField(&body, kErrorText, message.error);
    if (message.aes) AppendProtoField(&body, kCipherOption, EncodeAesOption(*message.aes));
    std::string bytes(prefix);
    AppendLengthPrefixed(&bytes, body);
    return socket_->SendAll(bytes, deadline_);
  }

  StatusOr<HandshakeMessage> Receive(std::string_view prefix = {}) {
    ASSIGN_OR_RETURN(const std::string_view start, in_.Need(prefix.size()));
    if (start != prefix) return InvalidArgumentError("not the start of an encryption handshake");
    in_.Consume(prefix.size());
    ASSIGN_OR_RETURN(const std::string_view body, ReadDelimited(&in_, kMaxHandshakeBytes));
    HandshakeMessage message;
    const bool parsed = ForEachProtoField(body, [&message](const ProtoField& field) {
      if (field.number == kVerdict) message.verdict = field.value;
      if (field.number == kPayload) message.payload = field.bytes;
      if (field.number == kErrorText) message.error = field.bytes;
      if (field.number == kCipherOption && !message.aes) message.aes = DecodeAesOption(field.bytes);
      return true;
    });
    if (!parsed) return InvalidArgumentError("malformed message in the encryption handshake");
    return message;
  }

 private:
  // An early end must not become kDataLoss, which readers take for a corrupt replica.
  StatusOr<size_t> ReadSome(char* out, size_t max) override {
    ASSIGN_OR_RETURN(const size_t count, socket_->ReceiveSome(out, max, deadline_));
    if (count > 0) return count;
    return UnavailableError(socket_->peer() +
                            " hung up in the encryption handshake: check that both machines set "
                            "tusk.security.encryption");
  }

  Socket* const socket_;
  const Deadline deadline_;
  StreamInput in_;
};

DigestOptions DataPortDigest() {
  return {.uri = "hdfs/0", .privacy = true, .user_is_base64 = false};
}

StatusOr<HandshakeMessage> ReceiveAcceptance(HandshakeChannel* channel) {
  ASSIGN_OR_RETURN(HandshakeMessage answer, channel->Receive());
  if (answer.verdict == kAccepted) return answer;
  const Reason reason = answer.verdict == kUnknownKey ? Reason::kInvalidBlockToken : Reason::kNone;
  return UnauthenticatedError(answer.error, reason);
}

Status RefuseHandshake(HandshakeChannel* channel, const Status& why) {
  const int64_t verdict = why.code() == Code::kUnauthenticated ? kUnknownKey : kRefused;
  IgnoreError(channel->Send({.verdict = verdict, .error = why.message()}), "we close anyway");
  return why;
}

AesKey RandomAesKey() {
  return {SecureRandomBytes(AesKey::kBytes), SecureRandomBytes(AesKey::kBytes)};
}

StatusOr<AesKey> UnwrapAesKey(const AesKey& wrapped, DigestPrivacy* privacy) {
  ASSIGN_OR_RETURN(std::string key, privacy->Unwrap(wrapped.key));
  if (key.size() != AesKey::kBytes || wrapped.iv.size() != AesKey::kBytes) {
    return UnimplementedError("the DataNode's AES key does not have 128 bits");
  }
  return AesKey{std::move(key), wrapped.iv};
}

}  // namespace

Status StartDataEncryption(Socket* socket, const DataEncryptionKey& key, const Deadline& deadline) {
  HandshakeChannel channel(socket, deadline);
  DigestMd5Client digest({key.Name(), ToBase64(key.password)}, DataPortDigest());
  RETURN_IF_ERROR(channel.Send({}, kHandshakeMagic));
  ASSIGN_OR_RETURN(const HandshakeMessage challenge, ReceiveAcceptance(&channel));
  ASSIGN_OR_RETURN(const std::string response, digest.Respond(challenge.payload));
  RETURN_IF_ERROR(channel.Send({.payload = response, .aes = AesOption()}));
  ASSIGN_OR_RETURN(const HandshakeMessage answer, ReceiveAcceptance(&channel));
  RETURN_IF_ERROR(digest.CheckServer(answer.payload));
  if (!answer.aes) return UnimplementedError(socket->peer() + " does not encrypt with AES");

  DigestPrivacy privacy = digest.MakePrivacy();
  ASSIGN_OR_RETURN(const AesKey sending, UnwrapAesKey(answer.aes->in, &privacy));
  ASSIGN_OR_RETURN(const AesKey receiving, UnwrapAesKey(answer.aes->out, &privacy));
  socket->stream().Encrypt(MakeAesStream(sending, receiving));
  return Status::Ok();
}

Status AcceptDataEncryption(Socket* socket, const BlockTokens& tokens, const Deadline& deadline) {
  HandshakeChannel channel(socket, deadline);
  DigestMd5Server digest(DataPortDigest());
  RETURN_IF_ERROR(channel.Receive(kHandshakeMagic).status());
  RETURN_IF_ERROR(channel.Send({.payload = digest.challenge()}));
  ASSIGN_OR_RETURN(const HandshakeMessage response, channel.Receive());
  if (!response.aes) {
    return RefuseHandshake(
        &channel, UnimplementedError("this cluster encrypts block data with AES: set "
                                     "dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding"));
  }
  const auto password_of = [&](std::string_view name) { return tokens.EncryptionPassword(name); };
  const StatusOr<std::string> proof = digest.Verify(response.payload, password_of);
  if (!proof.ok()) return RefuseHandshake(&channel, proof.status());

  const AesOption aes{RandomAesKey(), RandomAesKey()};
  AesOption wrapped = aes;
  DigestPrivacy privacy = digest.MakePrivacy();
  wrapped.in.key = privacy.Wrap(aes.in.key);
  wrapped.out.key = privacy.Wrap(aes.out.key);
  RETURN_IF_ERROR(channel.Send({.payload = *proof, .aes = wrapped}));
  socket->stream().Encrypt(MakeAesStream(aes.out, aes.in));
  return Status::Ok();
}

}  // namespace tusk
