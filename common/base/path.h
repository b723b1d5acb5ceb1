// Paths taken apart and put together as text, without a look at any disk.
#pragma once

#include <string>
#include <string_view>

namespace tusk {

// As the command dirname: "/a" of "/a/b" and of "/a/b/", "/" of "/a" and of "/", "." of "a".
std::string ParentDir(std::string_view path);
// As the command basename: "b" of "/a/b" and of "/a/b/", "/" of "/".
std::string BaseName(std::string_view path);
// Returns `dir` and `name` with one slash between them.
std::string JoinPath(std::string_view dir, std::string_view name);

}  // namespace tusk
