#include "common/protocol/xattr.h"

#include <algorithm>
#include <array>

#include "common/base/text.h"

namespace tusk {
namespace {

constexpr std::array<std::string_view, 5> kXAttrPrefixes = {"user", "trusted", "security", "system",
                                                            "raw"};

}  // namespace

std::string PrefixedName(const XAttr& attribute) {
  return std::string(kXAttrPrefixes.at(static_cast<size_t>(attribute.space))) + "." +
         attribute.name;
}

StatusOr<XAttr> ParseXAttrName(std::string_view prefixed) {
  const size_t dot = prefixed.find('.');
  if (dot != std::string_view::npos && dot >= 3 && dot + 1 == prefixed.size()) {
    return InvalidArgumentError("XAttr name cannot be empty.", Reason::kIllegalArgument);
  }
  const std::string prefix = ToLower(prefixed.substr(0, dot));
  const auto* const known = std::ranges::find(kXAttrPrefixes, prefix);
  if (dot == std::string_view::npos || known == kXAttrPrefixes.end()) {
    return InvalidArgumentError(
        "An XAttr name must be prefixed with user/trusted/security/system/raw, followed by a '.'",
        Reason::kIllegalArgument);
  }
  return XAttr{.space = static_cast<XAttrNamespace>(known - kXAttrPrefixes.begin()),
               .name = std::string(prefixed.substr(dot + 1))};
}

}  // namespace tusk
