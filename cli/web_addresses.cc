#include "cli/web_addresses.h"

#include <utility>

#include "client/client_options.h"
#include "common/config/hdfs_keys.h"
#include "common/config/key_suffix.h"

namespace tusk::cli {

StatusOr<std::vector<HostPort>> WebAddresses(const Configuration& conf,
                                             const std::string& authority) {
  const std::string nameservice = WithoutPortOfNameservice(conf, authority);
  ASSIGN_OR_RETURN(const std::vector<RpcAddress> namenodes, client::NameNodesOf(conf, authority));
  std::vector<std::string> configured;
  ASSIGN_OR_RETURN(const auto ids, conf.GetRaw("dfs.ha.namenodes." + nameservice));
  for (const std::string& id : SplitList(ids.value_or(""))) {
    const std::string key = "dfs.namenode.http-address." + nameservice + "." + id;
    ASSIGN_OR_RETURN(const auto address, conf.GetRaw(key));
    if (!address) return InvalidArgumentError(key + " is not set");
    configured.push_back(*address);
  }
  if (configured.empty()) {
    ASSIGN_OR_RETURN(const std::string address, conf.Get(keys::kNameNodeHttpAddress));
    configured.push_back(address);
  }
  std::vector<HostPort> web;
  for (size_t i = 0; i < configured.size(); ++i) {
    ASSIGN_OR_RETURN(HostPort address, ParseHostPort(configured[i], 9870));
    if (address.host == "0.0.0.0") address.host = namenodes[i].host;
    web.push_back(std::move(address));
  }
  return web;
}

}  // namespace tusk::cli
