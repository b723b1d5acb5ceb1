// The names by which a browser may call this process.
//
// A website can make its own name lead to this machine (DNS rebinding), and then read our pages as its
// own. So every HTTP port refuses a browser that uses a name which is not known here.
//
// Threads: thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tusk {

// In each name, * stands for any characters.
void AddKnownHosts(const std::vector<std::string>& names);

// `authority` is the text of a Host header. IP addresses, localhost and its subdomains are always known.
bool IsKnownHost(std::string_view authority);

}  // namespace tusk
