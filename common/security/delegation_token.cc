#include "common/security/delegation_token.h"

#include <array>

#include "common/base/vlong.h"
#include "common/security/proto_fields.h"
#include "common/security/user_database.h"

namespace tusk {
namespace {

// No protobuf message begins with this byte.
constexpr char kWritableIdentifierVersion = 0;

// Both layouts have these fields in this order: owner, renewer and real user; issue date, max date,
// sequence number and key id.
struct IdentifierFields {
  std::array<std::string, 3> names;
  std::array<int64_t, 4> numbers{};
};

bool ReadWritableIdentifier(std::string_view identifier, IdentifierFields* fields) {
  ByteReader in(identifier.substr(sizeof(kWritableIdentifierVersion)));
  for (std::string& name : fields->names) {
    if (!ReadWritableBytes(&in, &name)) return false;
  }
  for (int64_t& number : fields->numbers) {
    if (!ReadVlong(&in, &number)) return false;
  }
  return in.AtEnd();
}

bool ReadProtoIdentifier(std::string_view identifier, IdentifierFields* fields) {
  return ForEachProtoField(identifier, [fields](const ProtoField& field) {
    const size_t index = field.number - 1;
    const size_t names = fields->names.size();
    if (index >= names + fields->numbers.size()) return false;
    if (index < names) {
      fields->names[index] = field.bytes;
    } else {
      fields->numbers[index - names] = field.value;
    }
    return true;
  });
}

std::string WritableIdentifier(const IdentifierFields& fields) {
  std::string out(1, kWritableIdentifierVersion);
  for (const std::string& name : fields.names) AppendWritableBytes(&out, name);
  for (const int64_t number : fields.numbers) AppendVlong(&out, number);
  return out;
}

std::string ProtoIdentifier(const IdentifierFields& fields) {
  std::string out;
  uint64_t field = 0;
  for (const std::string& name : fields.names) AppendProtoField(&out, ++field, name);
  for (const int64_t number : fields.numbers) AppendProtoField(&out, ++field, number);
  return out;
}

}  // namespace

StatusOr<TokenClaims> ParseTokenClaims(std::string_view identifier) {
  IdentifierFields fields;
  const bool read = identifier.starts_with(kWritableIdentifierVersion)
                        ? ReadWritableIdentifier(identifier, &fields)
                        : ReadProtoIdentifier(identifier, &fields);
  const auto& [owner, renewer, real_user] = fields.names;
  const auto& [issued_ms, max_ms, sequence, key_id] = fields.numbers;
  if (!read || owner.empty() || owner.size() > kMaxUserNameBytes) {
    return UnauthenticatedError("the token is damaged, or is not a user's token: copy it again",
                                Reason::kInvalidToken);
  }
  return TokenClaims{.owner = owner,
                     .renewer = renewer,
                     .issued_ms = issued_ms,
                     .max_ms = max_ms,
                     .sequence = static_cast<int32_t>(sequence),
                     .key_id = static_cast<int32_t>(key_id)};
}

Credentials SignToken(const TokenClaims& claims, const RollingKeys& keys) {
  const IdentifierFields fields{{claims.owner, claims.renewer, ""},
                                {claims.issued_ms, claims.max_ms, claims.sequence, claims.key_id}};
  Credentials signed_tokens;
  const auto add = [&](const char* kind, const std::string& identifier) {
    signed_tokens.tokens[kind] = {identifier, keys.Password(claims.key_id, identifier), kind};
  };
  add(kHdfsTokenKind, WritableIdentifier(fields));
  add(kResourceManagerTokenKind, ProtoIdentifier(fields));
  return signed_tokens;
}

Status InvalidTokenError(const TokenClaims& claims, std::string_view problem) {
  const char* const cure = claims.is_self_signed()
                               ? "compare the clocks of the two machines"
                               : "ask the administrator for a new one, and run `tusk login`";
  return UnauthenticatedError("token " + std::to_string(claims.sequence) + " of " + claims.owner +
                                  " " + std::string(problem) + ": " + cure,
                              Reason::kInvalidToken);
}

}  // namespace tusk
