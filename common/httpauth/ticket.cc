#include "common/httpauth/ticket.h"

#include "common/base/bytes.h"
#include "common/security/credentials.h"
#include "common/security/digest.h"

namespace tusk {
namespace {

constexpr size_t kTicketSignatureBytes = 32;

std::string TicketSignature(const ClusterSecret& secret, std::string_view body,
                            std::string_view scope) {
  std::string text;
  AppendLengthPrefixed(&text, scope);
  text += body;
  return HmacSha256(secret.DeriveKey("HTTP tickets"), text);
}

}  // namespace

std::string SignTicket(const ClusterSecret& secret, std::string_view content,
                       std::string_view scope, int64_t expires_ms) {
  std::string body;
  AppendBigEndian(&body, expires_ms);
  body += content;
  return ToUrlBase64(TicketSignature(secret, body, scope) + body);
}

std::optional<std::string> VerifyTicket(const ClusterSecret& secret, std::string_view ticket,
                                        std::string_view scope, const Clock* clock) {
  const std::string bytes = FromUrlBase64(ticket).value_or("");
  if (bytes.size() < kTicketSignatureBytes + sizeof(int64_t)) return std::nullopt;
  const std::string signature = bytes.substr(0, kTicketSignatureBytes);
  const std::string body = bytes.substr(kTicketSignatureBytes);
  if (!EqualDigests(signature, TicketSignature(secret, body, scope))) return std::nullopt;
  if (clock->WallMillis() > LoadBigEndian<int64_t>(body.data())) return std::nullopt;
  return body.substr(sizeof(int64_t));
}

}  // namespace tusk
