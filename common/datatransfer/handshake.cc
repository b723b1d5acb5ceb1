#include "common/datatransfer/handshake.h"

#include "common/base/bytes.h"
#include "common/base/hex.h"
#include "common/base/random.h"
#include "common/datatransfer/aes_stream.h"
#include "common/datatransfer/op_convert.h"
#include "common/datatransfer/packet_stream.h"
#include "common/security/sasl.h"

namespace tusk {
namespace {

using proto::datatransfer::CipherOptionProto;
using HandshakeMessage = proto::datatransfer::DataTransferEncryptorMessageProto;

constexpr size_t kMaxHandshakeBytes = 4 << 10;

HandshakeMessage HandshakeStep(const std::string& payload) {
  HandshakeMessage message;
  message.set_status(HandshakeMessage::SUCCESS);
  message.set_payload(payload);
  return message;
}

CipherOptionProto* AddAesOption(HandshakeMessage* message) {
  CipherOptionProto* const option = message->add_cipheroption();
  option->set_suite(proto::hdfs::AES_CTR_NOPADDING);
  return option;
}

// Null if the message names only other ciphers.
const CipherOptionProto* FindAesOption(const HandshakeMessage& message) {
  for (const CipherOptionProto& option : message.cipheroption()) {
    if (option.suite() == proto::hdfs::AES_CTR_NOPADDING) return &option;
  }
  return nullptr;
}

// The two sides take turns, so it never reads beyond the handshake.
class HandshakeChannel final : private ByteSource {
 public:
  HandshakeChannel(Socket* socket, const Deadline& deadline)
      : socket_(socket), deadline_(deadline), in_(this, kMaxHandshakeBytes) {}

  Status Send(const HandshakeMessage& message, std::string_view prefix = {}) {
    std::string bytes(prefix);
    AppendLengthPrefixed(&bytes, message.SerializeAsString());
    return socket_->SendAll(bytes, deadline_);
  }

  StatusOr<HandshakeMessage> Receive(std::string_view prefix = {}) {
    ASSIGN_OR_RETURN(const std::string_view start, in_.Need(prefix.size()));
    if (start != prefix) return InvalidArgumentError("not the start of an encryption handshake");
    in_.Consume(prefix.size());
    ASSIGN_OR_RETURN(const std::string_view body, ReadDelimited(&in_, kMaxHandshakeBytes));
    HandshakeMessage message;
    RETURN_IF_ERROR(wire::Parse(body, &message));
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
  if (answer.status() == HandshakeMessage::SUCCESS) return answer;
  const bool unknown_key = answer.status() == HandshakeMessage::ERROR_UNKNOWN_KEY;
  return UnauthenticatedError(answer.message(),
                              unknown_key ? Reason::kInvalidBlockToken : Reason::kNone);
}

Status RefuseHandshake(HandshakeChannel* channel, const Status& why) {
  const bool unknown_key = why.code() == Code::kUnauthenticated;
  HandshakeMessage refusal;
  refusal.set_status(unknown_key ? HandshakeMessage::ERROR_UNKNOWN_KEY : HandshakeMessage::ERROR);
  refusal.set_message(why.message());
  IgnoreError(channel->Send(refusal), "we close anyway");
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
  RETURN_IF_ERROR(channel.Send(HandshakeStep(""), kHandshakeMagic));
  ASSIGN_OR_RETURN(const HandshakeMessage challenge, ReceiveAcceptance(&channel));
  ASSIGN_OR_RETURN(const std::string response, digest.Respond(challenge.payload()));
  HandshakeMessage offer = HandshakeStep(response);
  AddAesOption(&offer);
  RETURN_IF_ERROR(channel.Send(offer));
  ASSIGN_OR_RETURN(const HandshakeMessage answer, ReceiveAcceptance(&channel));
  RETURN_IF_ERROR(digest.CheckServer(answer.payload()));
  const CipherOptionProto* const aes = FindAesOption(answer);
  if (aes == nullptr) return UnimplementedError(socket->peer() + " does not encrypt with AES");

  DigestPrivacy privacy = digest.MakePrivacy();
  ASSIGN_OR_RETURN(const AesKey sending, UnwrapAesKey({aes->inkey(), aes->iniv()}, &privacy));
  ASSIGN_OR_RETURN(const AesKey receiving, UnwrapAesKey({aes->outkey(), aes->outiv()}, &privacy));
  socket->stream().Encrypt(MakeAesStream(sending, receiving));
  return Status::Ok();
}

Status AcceptDataEncryption(Socket* socket, const BlockTokens& tokens, const Deadline& deadline) {
  HandshakeChannel channel(socket, deadline);
  DigestMd5Server digest(DataPortDigest());
  RETURN_IF_ERROR(channel.Receive(kHandshakeMagic).status());
  RETURN_IF_ERROR(channel.Send(HandshakeStep(digest.challenge())));
  ASSIGN_OR_RETURN(const HandshakeMessage response, channel.Receive());
  if (FindAesOption(response) == nullptr) {
    return RefuseHandshake(
        &channel, UnimplementedError("this cluster encrypts block data with AES: set "
                                     "dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding"));
  }
  const auto password_of = [&](std::string_view name) { return tokens.EncryptionPassword(name); };
  const StatusOr<std::string> proof = digest.Verify(response.payload(), password_of);
  if (!proof.ok()) return RefuseHandshake(&channel, proof.status());

  const AesKey receiving = RandomAesKey();
  const AesKey sending = RandomAesKey();
  DigestPrivacy privacy = digest.MakePrivacy();
  HandshakeMessage answer = HandshakeStep(*proof);
  CipherOptionProto* const aes = AddAesOption(&answer);
  aes->set_inkey(privacy.Wrap(receiving.key));
  aes->set_iniv(receiving.iv);
  aes->set_outkey(privacy.Wrap(sending.key));
  aes->set_outiv(sending.iv);
  RETURN_IF_ERROR(channel.Send(answer));
  socket->stream().Encrypt(MakeAesStream(sending, receiving));
  return Status::Ok();
}

}  // namespace tusk
