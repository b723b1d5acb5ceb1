// Keys of yarn-site.xml: ResourceManager, NodeManager and their clients.
//
// The table that conf/yarn-default.xml is generated from: a new key is declared here and entered in
// the list at the end (a test compares the two). Only keys that something reads stand here.
#pragma once

#include <chrono>

#include "common/config/config_key.h"

namespace tusk::keys {

using namespace std::chrono_literals;  // NOLINT: the defaults read as 10s

inline constexpr StringKey kResourceManagerHost{.name = "yarn.resourcemanager.hostname",
                                                .fallback = "0.0.0.0",
                                                .doc = "Host of the ResourceManager."};
inline constexpr StringKey kResourceManagerAddress{
    .name = "yarn.resourcemanager.address",
    .fallback = "${yarn.resourcemanager.hostname}:8032",
    .doc = "host:port where clients submit applications."};
inline constexpr StringKey kResourceManagerSchedulerAddress{
    .name = "yarn.resourcemanager.scheduler.address",
    .fallback = "${yarn.resourcemanager.hostname}:8030",
    .doc = "host:port where application masters ask for containers."};
inline constexpr BoolKey kRestChangesEnabled{
    .name = "yarn.webapp.enable-rest-app-submissions",
    .fallback = false,
    .doc = "Whether applications may be submitted and killed at the ResourceManager's HTTP port."};
inline constexpr StringKey kGatewayFile{
    .name = "tusk.resourcemanager.gateway.file",
    .fallback = "",
    .doc =
        "The list of daemons whose pages are also served at the ResourceManager's HTTP port; "
        "`tusk cluster start` writes it. Empty: none."};
inline constexpr StringKey kResourceManagerWebAddress{
    .name = "yarn.resourcemanager.webapp.address",
    .fallback = "${yarn.resourcemanager.hostname}:8088",
    .doc = "host:port of the ResourceManager's web page and metrics."};
inline constexpr StringKey kResourceManagerAdminAddress{
    .name = "yarn.resourcemanager.admin.address",
    .fallback = "${yarn.resourcemanager.hostname}:8033",
    .doc = "host:port where the ResourceManager serves yarn rmadmin."};
inline constexpr BoolKey kResourceManagerHaEnabled{
    .name = "yarn.resourcemanager.ha.enabled",
    .fallback = false,
    .doc = "Whether there is a pair of ResourceManagers, of which one is active."};
inline constexpr ListKey kResourceManagerIds{
    .name = "yarn.resourcemanager.ha.rm-ids",
    .doc =
        "Ids of the ResourceManagers of a pair. Each needs yarn.resourcemanager.hostname.ID, or "
        "all its addresses with .ID appended."};
inline constexpr StringKey kResourceManagerId{
    .name = "yarn.resourcemanager.ha.id",
    .doc = "Which of the pair this ResourceManager is; empty: the one whose address is here."};
inline constexpr StringKey kResourceManagerClusterId{.name = "yarn.resourcemanager.cluster-id",
                                                     .doc = "Name of a pair of ResourceManagers."};
inline constexpr DurationKey kResourceManagerMaxWait{
    .name = "yarn.resourcemanager.connect.max-wait.ms",
    .fallback = 15min,
    .min = -1ms,
    .doc =
        "How long a client waits for an active ResourceManager; -1: for ever. Unless this is set, "
        "a client that has never reached one gives up after 3 s."};
inline constexpr DurationKey kResourceManagerRetryInterval{
    .name = "yarn.resourcemanager.connect.retry-interval.ms",
    .fallback = 500ms,
    .min = 0ms,
    .doc =
        "Longest pause between two tries to reach a ResourceManager; Tusk's clients pause for 5 s "
        "at most. Set it for Java's clients, whose default is 30 s."};
inline constexpr StringKey kResourceManagerBindHost{
    .name = "yarn.resourcemanager.bind-host",
    .doc = "Address the ResourceManager listens on; empty: that of each of its addresses."};
inline constexpr StringKey kResourceTrackerAddress{
    .name = "yarn.resourcemanager.resource-tracker.address",
    .fallback = "${yarn.resourcemanager.hostname}:8031",
    .doc = "Used if tusk.resourcemanager.link.address is not set."};
inline constexpr StringKey kResourceManagerLinkAddress{
    .name = "tusk.resourcemanager.link.address",
    .fallback = "${yarn.resourcemanager.resource-tracker.address}",
    .doc = "host:port where NodeManagers reach the ResourceManager (gRPC)."};
inline constexpr StringKey kResourceManagerStateDir{
    .name = "tusk.resourcemanager.state.dir",
    .fallback = "${hadoop.tmp.dir}/yarn/rm-state",
    .doc = "Folder of a single ResourceManager's log, by which applications outlast its restart."};
inline constexpr IntKey kAmMaxAttempts{
    .name = "yarn.resourcemanager.am.max-attempts",
    .fallback = 2,
    .min = 1,
    .doc = "How many times an application master is started before the application fails."};
inline constexpr DurationKey kAmExpiry{
    .name = "yarn.am.liveness-monitor.expiry-interval-ms",
    .fallback = 15min,
    .min = 100ms,
    .doc =
        "A master silent for this long counts as dead. It has as long to register after its start, "
        "and to exit after it has unregistered."};
inline constexpr DurationKey kSessionExpiry{
    .name = "tusk.resourcemanager.session-expiry",
    .fallback = 30s,
    .min = 2s,
    .doc =
        "A Tusk driver that runs beside its user counts as dead when it is silent for this long. "
        "Unless this key is set, one with an address other than loopback gets five minutes."};
inline constexpr DurationKey kNodeExpiry{.name = "yarn.nm.liveness-monitor.expiry-interval-ms",
                                         .fallback = 60s,
                                         .min = 100ms,
                                         .doc =
                                             "A NodeManager silent for this long counts as lost, "
                                             "with all it ran; one whose process died "
                                             "after 10 s. Hadoop: 10 min."};
inline constexpr IntKey kMinimumAllocationMb{
    .name = "yarn.scheduler.minimum-allocation-mb",
    .fallback = 64,
    .min = 1,
    .doc = "Memory requests are rounded up to a multiple of this. Hadoop: 1024."};
inline constexpr IntKey kMaximumAllocationMb{
    .name = "yarn.scheduler.maximum-allocation-mb",
    .fallback = 1048576,
    .min = 1,
    .doc = "Most memory of one container; also bounded by the largest node."};
inline constexpr IntKey kMinimumAllocationVcores{.name = "yarn.scheduler.minimum-allocation-vcores",
                                                 .fallback = 1,
                                                 .min = 1,
                                                 .doc = "Fewest vcores of one container."};
inline constexpr IntKey kMaximumAllocationVcores{
    .name = "yarn.scheduler.maximum-allocation-vcores",
    .fallback = 1024,
    .min = 1,
    .doc = "Most vcores of one container; also bounded by the largest node."};
inline constexpr StringKey kNodeManagerHost{
    .name = "yarn.nodemanager.hostname",
    .fallback = "0.0.0.0",
    .doc = "Host of the NodeManager, as it registers; 0.0.0.0: the machine's name."};
inline constexpr StringKey kNodeManagerBindHost{
    .name = "yarn.nodemanager.bind-host",
    .doc = "Address the NodeManager listens on; empty: that of each of its addresses."};
inline constexpr StringKey kNodeManagerAddress{.name = "yarn.nodemanager.address",
                                               .fallback = "0.0.0.0:8041",
                                               .doc = "host:port where masters start containers."};
inline constexpr StringKey kNodeManagerWebAddress{
    .name = "yarn.nodemanager.webapp.address",
    .fallback = "0.0.0.0:8042",
    .doc = "host:port of the NodeManager's web page, logs and metrics."};
inline constexpr StringKey kLocalFileServiceAddress{
    .name = "tusk.nodemanager.local-files.address",
    .fallback = "0.0.0.0:13562",
    .doc = "host:port where applications fetch each other's local files (map outputs)."};
inline constexpr IntKey kNodeMemoryMb{
    .name = "yarn.nodemanager.resource.memory-mb",
    .fallback = -1,
    .min = -1,
    .doc =
        "Memory for containers; -1: three quarters of the machine's, or of what its control group "
        "may take."};
inline constexpr IntKey kNodeVcores{.name = "yarn.nodemanager.resource.cpu-vcores",
                                    .fallback = -1,
                                    .min = -1,
                                    .doc =
                                        "vcores for containers; -1: the cores that this process "
                                        "may use."};
inline constexpr ListKey kNodeLocalDirs{
    .name = "yarn.nodemanager.local-dirs",
    .fallback = "${hadoop.tmp.dir}/nm-local-dir",
    .doc = "Directories for localized files and what containers write."};
inline constexpr ListKey kNodeLogDirs{.name = "yarn.nodemanager.log-dirs",
                                      .fallback = "${hadoop.tmp.dir}/nm-logs",
                                      .doc = "Directories of containers' logs."};
inline constexpr BoolKey kPmemCheck{
    .name = "yarn.nodemanager.pmem-check-enabled",
    .fallback = true,
    .doc = "Whether a container that takes more memory than it was given is killed."};
inline constexpr BoolKey kNodeRecovery{
    .name = "yarn.nodemanager.recovery.enabled",
    .fallback = true,
    .doc =
        "Whether containers and map outputs outlive a restart of their NodeManager. Hadoop: false, "
        "so Java's reducers wait for a restart only where a site file says true."};
inline constexpr StringKey kNodeCgroup{
    .name = "tusk.nodemanager.cgroup",
    .doc =
        "Folder of a delegated cgroup v2 subtree in which each container gets a group that limits "
        "it; empty: the NodeManager only watches their memory."};
inline constexpr IntKey kContainerMaxPids{
    .name = "tusk.nodemanager.cgroup.max-pids",
    .fallback = 10000,
    .min = 1,
    .max = 4194304,
    .doc = "Most processes and threads of one container in a cgroup."};
inline constexpr DurationKey kLogRetain{.name = "yarn.nodemanager.log.retain-seconds",
                                        .fallback = 72h,
                                        .min = Duration(0),
                                        .unit = TimeUnit::kSeconds,
                                        .doc = "How long containers' logs are kept."};
inline constexpr SizeKey kLogMaxFileSize{
    .name = "tusk.nodemanager.container-log.max-file-size",
    .fallback = 256 << 20,
    .min = 4096,
    .doc = "A container's log file that outgrows this is cut to half of it."};
inline constexpr BoolKey kLogMonitorEnabled{
    .name = "yarn.nodemanager.container-log-monitor.enable",
    .fallback = false,
    .doc = "Whether a container whose logs are too large is killed."};
inline constexpr DurationKey kLogMonitorInterval{
    .name = "yarn.nodemanager.container-log-monitor.interval-ms",
    .fallback = 1s,
    .min = 1ms,
    .unit = TimeUnit::kMillis,
    .doc = "How often the sizes of containers' logs are checked."};
inline constexpr SizeKey kLogMonitorDirLimit{
    .name = "yarn.nodemanager.container-log-monitor.dir-size-limit-bytes",
    .fallback = 1'000'000'000,
    .min = 0,
    .doc = "The most that a container's log folder may hold, if the monitor is enabled."};
inline constexpr SizeKey kLogMonitorTotalLimit{
    .name = "yarn.nodemanager.container-log-monitor.total-size-limit-bytes",
    .fallback = 10'000'000'000,
    .min = 0,
    .doc = "The most that all logs of a container may hold, if the monitor is enabled."};
inline constexpr DoubleKey kMaxDiskUtilization{
    .name = "yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage",
    .fallback = 90.0,
    .min = 0,
    .max = 100,
    .doc =
        "A fuller local directory gets no new work, but keeps its files. The node accepts no work "
        "when all are fuller."};
inline constexpr DurationKey kNodeLocalityDelay{
    .name = "tusk.scheduler.node-locality-delay",
    .fallback = 200ms,
    .min = Duration(0),
    .doc =
        "How long a request waits for a busy node before it accepts another node in the same "
        "rack."};
inline constexpr DurationKey kRackLocalityDelay{
    .name = "tusk.scheduler.rack-locality-delay",
    .fallback = 200ms,
    .min = Duration(0),
    .doc =
        "How long a request waits for its rack, after the node delay, before it accepts any node."};
inline constexpr BoolKey kPreemptionEnabled{
    .name = "yarn.resourcemanager.scheduler.monitor.enable",
    .fallback = true,
    .doc =
        "Whether containers above a user's or queue's share are taken back when others wait. "
        "Hadoop: false."};
inline constexpr DurationKey kWaitBeforePreemption{
    .name = "tusk.scheduler.wait-before-preemption",
    .fallback = 2s,
    .min = Duration(0),
    .doc = "How long a user below their share waits before containers of others are asked back."};
inline constexpr DurationKey kWaitBeforeKill{
    .name = "yarn.resourcemanager.monitor.capacity.preemption.max_wait_before_kill",
    .fallback = 5s,
    .min = Duration(0),
    .doc = "How long a master has to give a container back before it is killed. Hadoop: 15 s."};
inline constexpr BoolKey kAcceptAnyQueue{
    .name = "tusk.scheduler.accept-any-queue",
    .fallback = false,
    .doc =
        "Whether an application may name any queue while `default` is the only one, and runs "
        "there. `tusk cluster start` sets it for your own cluster."};
inline constexpr DoubleKey kMasterShare{
    .name = "yarn.scheduler.capacity.maximum-am-resource-percent",
    .fallback = 0.5,
    .min = 0,
    .max = 1,
    .doc =
        "Share of each queue, and of each node, that application masters may hold together; one "
        "master may always start. Hadoop: 0.1."};
inline constexpr StringKey kResourceCalculator{
    .name = "yarn.scheduler.capacity.resource-calculator",
    .fallback = "org.apache.hadoop.yarn.util.resource.DefaultResourceCalculator",
    .doc =
        "What has to be free for a container: memory alone (DefaultResourceCalculator), or memory "
        "and vcores (DominantResourceCalculator)."};
inline constexpr IntKey kMaxCompletedApplications{
    .name = "yarn.resourcemanager.max-completed-applications",
    .fallback = 1000,
    .min = 1,
    .doc = "Ended applications that are still listed."};
inline constexpr DurationKey kNodeHeartbeatInterval{
    .name = "yarn.resourcemanager.nodemanagers.heartbeat-interval-ms",
    .fallback = 1s,
    .min = 10ms,
    .doc = "Interval of a NodeManager's heartbeats; changes are reported at once."};
inline constexpr DurationKey kKillDelay{.name = "yarn.nodemanager.sleep-delay-before-sigkill.ms",
                                        .fallback = 250ms,
                                        .min = Duration(0),
                                        .doc = "Between SIGTERM and SIGKILL to a container."};
inline constexpr IntKey kLocalizerCacheTarget{
    .name = "yarn.nodemanager.localizer.cache.target-size-mb",
    .fallback = 10240,
    .min = 0,
    .doc = "Unused localized files are deleted when they exceed this size (MB)."};
inline constexpr ListKey kEnvWhitelist{
    .name = "yarn.nodemanager.env-whitelist",
    .fallback =
        "JAVA_HOME,HADOOP_COMMON_HOME,HADOOP_HDFS_HOME,HADOOP_CONF_DIR,"
        "CLASSPATH_PREPEND_DISTCACHE,HADOOP_YARN_HOME,HADOOP_MAPRED_HOME,HADOOP_HOME,"
        "PATH,LANG,TZ,TUSK_CONF_DIR",
    .doc =
        "Variables of the NodeManager that containers inherit unless they set them; they see no "
        "others of it."};
inline constexpr StringKey kContainerExecutor{
    .name = "tusk.nodemanager.container-executor",
    .doc =
        "Path of the setuid helper that runs containers under other Unix ids; empty: in secure "
        "mode that of `tusk isolate`, else none."};

inline constexpr KeyRef kYarnKeys[] = {
    &kResourceManagerHost,
    &kResourceManagerAddress,
    &kResourceManagerSchedulerAddress,
    &kRestChangesEnabled,
    &kGatewayFile,
    &kResourceManagerWebAddress,
    &kResourceManagerAdminAddress,
    &kResourceManagerHaEnabled,
    &kResourceManagerIds,
    &kResourceManagerId,
    &kResourceManagerClusterId,
    &kResourceManagerMaxWait,
    &kResourceManagerRetryInterval,
    &kResourceManagerBindHost,
    &kResourceTrackerAddress,
    &kResourceManagerLinkAddress,
    &kResourceManagerStateDir,
    &kAmMaxAttempts,
    &kAmExpiry,
    &kSessionExpiry,
    &kNodeExpiry,
    &kMinimumAllocationMb,
    &kMaximumAllocationMb,
    &kMinimumAllocationVcores,
    &kMaximumAllocationVcores,
    &kNodeManagerHost,
    &kNodeManagerBindHost,
    &kNodeManagerAddress,
    &kNodeManagerWebAddress,
    &kLocalFileServiceAddress,
    &kNodeMemoryMb,
    &kNodeVcores,
    &kNodeLocalDirs,
    &kNodeLogDirs,
    &kPmemCheck,
    &kNodeRecovery,
    &kNodeCgroup,
    &kContainerMaxPids,
    &kLogRetain,
    &kLogMaxFileSize,
    &kLogMonitorEnabled,
    &kLogMonitorInterval,
    &kLogMonitorDirLimit,
    &kLogMonitorTotalLimit,
    &kMaxDiskUtilization,
    &kNodeLocalityDelay,
    &kRackLocalityDelay,
    &kPreemptionEnabled,
    &kAcceptAnyQueue,
    &kWaitBeforePreemption,
    &kWaitBeforeKill,
    &kMasterShare,
    &kResourceCalculator,
    &kMaxCompletedApplications,
    &kNodeHeartbeatInterval,
    &kKillDelay,
    &kLocalizerCacheTarget,
    &kEnvWhitelist,
    &kContainerExecutor,
};

}  // namespace tusk::keys
