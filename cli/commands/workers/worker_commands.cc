#include "cli/commands/workers/worker_commands.h"

#include "cli/admin_connection.h"
#include "client/client_options.h"
#include "common/base/text.h"
#include "common/rpc/worker_admin_stub.h"

namespace tusk::cli {

StatusOr<Workers> Workers::Connect(const Configuration& conf) {
  ASSIGN_OR_RETURN(const auto fs, ConnectHdfs(conf));
  // A standby would answer the report too, so this call finds the active NameNode first.
  RETURN_IF_ERROR(fs->protocol()->GetFsStats().status());
  ASSIGN_OR_RETURN(const auto report, fs->protocol()->GetDatanodeReport(DatanodeReportType::kAll));
  Workers workers{.uri = fs->uri()};
  for (const DatanodeInfo& node : report) {
    if (!node.id.uuid.empty()) workers.datanodes.push_back(node.id);
  }
  ASSIGN_OR_RETURN(const auto options, client::ReadClientOptions(conf, workers.uri, ""));
  workers.admin = std::make_shared<WorkerAdminStub>(
      options.rpc,
      RpcServiceOptions{
          .addresses = options.namenodes, .identity = options.identity(), .retry = options.retry});
  return workers;
}

StatusOr<std::vector<DatanodeId>> Workers::Named(const std::string& name) const {
  ASSIGN_OR_RETURN(const HostPort wanted, ParseHostPort(name, /*default_port=*/0));
  std::vector<DatanodeId> found;
  const auto add = [&](const std::string& host) {
    for (const DatanodeId& id : datanodes) {
      if (wanted.port != 0 && wanted.port != id.xfer_port) continue;
      if (id.ip_addr == host || EqualsIgnoringCase(id.host_name, host)) found.push_back(id);
    }
  };
  add(wanted.host);
  if (!found.empty()) return found;
  if (const auto addresses = Resolve(wanted); addresses.ok()) {
    for (const SocketAddress& address : *addresses) add(address.host());
  }
  if (!found.empty()) return found;
  return NotFoundError("there is no DataNode at " + name + "; `hdfs dfsadmin -report` lists them");
}

void AddWorkerCommands(CommandTable* table) {
  table->Add({"balancer", "evens out the DataNodes' use, and waits for it", &RunBalancer});
  table->Add({"maintenance", "takes a worker out of service for a while", &RunMaintenance});
}

}  // namespace tusk::cli
