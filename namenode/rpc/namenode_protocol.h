// org.apache.hadoop.hdfs.server.protocol.NamenodeProtocol. Only versionRequest is answered, by which
// tools such as NNThroughputBenchmark learn the block pool. The rest serves Hadoop's own daemons.
#pragma once

#include "common/protocol/datanode_protocol.h"
#include "namenode/rpc/call_table.h"

namespace tusk::namenode {

CallTable NamenodeProtocolCalls(const NamespaceInfo& info);

}  // namespace tusk::namenode
