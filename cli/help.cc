#include "cli/help.h"

#include <fmt/core.h>

#include <set>
#include <string_view>
#include <utility>

#include "cli/commands/cluster/daemon_command.h"
#include "common/base/text.h"

namespace tusk::cli {
namespace {

constexpr std::pair<std::string_view, std::string_view> kHelpSections[] = {
    {"Start here", "lab,cluster,dfs,doctor"},
    {"Run a program", "submit,pyspark,sql,hive,beeline,mapred streaming,jar,job run"},
    {"Watch, break and compare",
     "pages,yarn application,yarn logs,yarn top,mapred job,fsck,chaos,bench modes,bench skew"},
    {"Set up", "install,uninstall,isolate,kernel,classpath,envvars,prefix"},
    {"Share a cluster", "setup,users,login,logout,env,token"},
    {"Administer",
     "dfsadmin,haadmin,balancer,diskbalancer,maintenance,decommission,yarn rmadmin,yarn node,yarn "
     "queue"}};

}  // namespace

std::string HelpText(const CommandTable& table, const std::string& program,
                     const std::string& group) {
  const std::string prefix = group.empty() ? "" : group + " ";
  std::set<std::string_view> listed;
  const auto line_of = [&](const Command& command) -> std::string {
    if (!command.name.starts_with(prefix) || !listed.insert(command.name).second) return "";
    return fmt::format("  {:24} {}\n", command.name.substr(prefix.size()), command.summary);
  };
  std::string text = "usage: " + program + " [--config DIR] COMMAND [ARGUMENTS]\n";
  for (const auto& [title, names] : kHelpSections) {
    std::string lines;
    for (const std::string_view name : Split(names, ',')) lines += line_of(*table.Find(name));
    if (!lines.empty()) text += fmt::format("\n{}:\n{}", title, lines);
  }
  text += "\nOther commands:\n";
  for (const Command& command : table.commands()) text += line_of(command);
  text += "\ndaemons (in the foreground, or in the background after --daemon start):\n ";
  for (const std::string_view daemon : kDaemonKinds) text += fmt::format(" {}", daemon);
  return text + "\n";
}

}  // namespace tusk::cli
