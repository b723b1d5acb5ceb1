#include "namenode/server/nameservice.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/config/core_keys.h"
#include "common/config/hdfs_keys.h"
#include "common/config/key_suffix.h"
#include "common/net/own_host.h"

namespace tusk::namenode {
namespace {

constexpr int kRpcPort = 8020;
constexpr int kLinkPort = 8021;

StatusOr<Nameservice::Namenode> ReadNamenode(const Configuration& conf, const std::string& name,
                                             const std::string& id) {
  const std::string suffix = "." + name + "." + id;
  const std::string rpc_key = std::string(keys::kNameNodeRpcAddress.name) + suffix;
  ASSIGN_OR_RETURN(const auto rpc, conf.GetRaw(rpc_key));
  if (!rpc) return InvalidArgumentError(rpc_key + " is not set");
  Nameservice::Namenode namenode{.id = id};
  auto address = ParseHostPort(*rpc, kRpcPort);
  if (!address.ok()) return address.status().WithContext(rpc_key);
  namenode.rpc = std::move(address).value();
  const std::string link_key = std::string(keys::kNameNodeLinkAddress.name) + suffix;
  ASSIGN_OR_RETURN(const auto link, conf.GetRaw(link_key));
  // Without a key of its own it has the port of the common one, as DataNodes assume.
  ASSIGN_OR_RETURN(const std::string common, conf.Get(keys::kNameNodeLinkAddress));
  const auto common_link = ParseHostPort(common, kLinkPort);
  const bool for_all = !common.empty() && common_link.ok() && IsAnyHost(common_link->host);
  namenode.link = {namenode.rpc.host, for_all ? common_link->port : kLinkPort};
  if (link) {
    auto parsed = ParseHostPort(*link, kLinkPort);
    if (!parsed.ok()) return parsed.status().WithContext(link_key);
    namenode.link.port = parsed->port;
    if (!IsAnyHost(parsed->host)) namenode.link.host = parsed->host;
  }
  return namenode;
}

StatusOr<std::vector<Nameservice::Namenode>> ReadNamenodes(const Configuration& conf,
                                                           const std::string& name) {
  ASSIGN_OR_RETURN(const auto ids, conf.GetRaw("dfs.ha.namenodes." + name));
  std::vector<Nameservice::Namenode> namenodes;
  for (const std::string& id : SplitList(ids.value_or(""))) {
    ASSIGN_OR_RETURN(Nameservice::Namenode namenode, ReadNamenode(conf, name, id));
    namenodes.push_back(std::move(namenode));
  }
  return namenodes;
}

// dfs.nameservices, else the one that fs.defaultFS names.
StatusOr<std::vector<std::string>> Names(const Configuration& conf) {
  ASSIGN_OR_RETURN(std::vector<std::string> names, conf.Get(keys::kNameservices));
  if (!names.empty()) return names;
  ASSIGN_OR_RETURN(const std::string default_fs, conf.Get(keys::kDefaultFs));
  const auto uri = ParseUri(default_fs);
  if (uri.ok() && !uri->authority.empty()) {
    names.push_back(WithoutPortOfNameservice(conf, uri->authority));
  }
  return names;
}

// Whether a server could listen there.
bool IsHere(const HostPort& address) {
  return ListenOnEach({address.host, 0}).ok();
}

struct Candidate {
  std::string name;
  std::vector<Nameservice::Namenode> namenodes;
  size_t own = 0;
};

StatusOr<std::vector<Candidate>> Candidates(const Configuration& conf, const std::string& own_id) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, Names(conf));
  std::vector<Candidate> candidates;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const auto namenodes, ReadNamenodes(conf, name));
    for (size_t i = 0; i < namenodes.size(); ++i) {
      const bool ours = own_id.empty() ? IsHere(namenodes[i].rpc) : namenodes[i].id == own_id;
      if (ours) candidates.push_back({name, namenodes, i});
    }
  }
  return candidates;
}

}  // namespace

StatusOr<std::vector<Nameservice::Namenode>> NamenodesOfDefaultFs(const Configuration& conf) {
  ASSIGN_OR_RETURN(const std::string default_fs, conf.Get(keys::kDefaultFs));
  ASSIGN_OR_RETURN(const auto uri, ParseUri(default_fs));
  ASSIGN_OR_RETURN(auto namenodes,
                   ReadNamenodes(conf, WithoutPortOfNameservice(conf, uri.authority)));
  if (!namenodes.empty()) return namenodes;
  ASSIGN_OR_RETURN(const HostPort rpc, ParseHostPort(uri.authority, kRpcPort));
  ASSIGN_OR_RETURN(const auto configured, conf.GetRaw(keys::kNameNodeLinkAddress.name));
  ASSIGN_OR_RETURN(HostPort link, ParseHostPort(configured.value_or(rpc.host), kLinkPort));
  if (IsAnyHost(link.host)) link.host = rpc.host;
  namenodes.push_back({.id = uri.authority, .rpc = rpc, .link = link});
  return namenodes;
}

std::vector<std::string> Nameservice::OtherNames() const {
  std::vector<std::string> names;
  for (const Namenode& other : others) names.push_back(other.id + " at " + other.rpc.ToString());
  return names;
}

StatusOr<Nameservice> FindNameservice(Configuration* conf) {
  ASSIGN_OR_RETURN(const std::string own_id, conf->Get(keys::kHaNamenodeId));
  ASSIGN_OR_RETURN(std::vector<Candidate> candidates, Candidates(*conf, own_id));
  if (candidates.size() > 1 && !own_id.empty()) {  // another nameservice has one of that name too
    std::erase_if(candidates, [](const Candidate& candidate) {
      return !IsHere(candidate.namenodes[candidate.own].rpc);
    });
  }
  if (candidates.empty() && own_id.empty()) return Nameservice();
  if (candidates.size() != 1) {
    std::string which;
    for (const Candidate& candidate : candidates) {
      which += (which.empty() ? "" : ", ") + candidate.name + "." +
               candidate.namenodes[candidate.own].id;
    }
    return InvalidArgumentError(
        std::string(keys::kHaNamenodeId.name) +
        (candidates.empty() ? " = " + own_id + " is in no dfs.ha.namenodes of our nameservices"
                            : " has to say which NameNode this is: " + which + " are all here"));
  }
  Candidate& found = candidates.front();
  Nameservice nameservice{.name = found.name, .own_id = found.namenodes[found.own].id};
  ApplySuffixedKeys(found.name, nameservice.own_id, conf);
  found.namenodes.erase(found.namenodes.begin() + static_cast<std::ptrdiff_t>(found.own));
  nameservice.others = std::move(found.namenodes);
  return nameservice;
}

}  // namespace tusk::namenode
