<?xml version="1.0" encoding="UTF-8"?>
<!-- Generated from common/config by tusk-default-xml: what Tusk reads, and what counts where a site file says nothing. Not read by any program. -->
<configuration>
  <property>
    <name>yarn.resourcemanager.hostname</name>
    <value>0.0.0.0</value>
    <description>Host of the ResourceManager.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.address</name>
    <value>${yarn.resourcemanager.hostname}:8032</value>
    <description>host:port where clients submit applications.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.scheduler.address</name>
    <value>${yarn.resourcemanager.hostname}:8030</value>
    <description>host:port where application masters ask for containers.</description>
  </property>
  <property>
    <name>yarn.webapp.enable-rest-app-submissions</name>
    <value>false</value>
    <description>Whether applications may be submitted and killed at the ResourceManager's HTTP port.</description>
  </property>
  <property>
    <name>tusk.resourcemanager.gateway.file</name>
    <value></value>
    <description>The list of daemons whose pages are also served at the ResourceManager's HTTP port; `tusk cluster start` writes it. Empty: none.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.webapp.address</name>
    <value>${yarn.resourcemanager.hostname}:8088</value>
    <description>host:port of the ResourceManager's web page and metrics.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.admin.address</name>
    <value>${yarn.resourcemanager.hostname}:8033</value>
    <description>host:port where the ResourceManager serves yarn rmadmin.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.ha.enabled</name>
    <value>false</value>
    <description>Whether there is a pair of ResourceManagers, of which one is active.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.ha.rm-ids</name>
    <value></value>
    <description>Ids of the ResourceManagers of a pair. Each needs yarn.resourcemanager.hostname.ID, or all its addresses with .ID appended.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.ha.id</name>
    <value></value>
    <description>Which of the pair this ResourceManager is; empty: the one whose address is here.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.cluster-id</name>
    <value></value>
    <description>Name of a pair of ResourceManagers.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.connect.max-wait.ms</name>
    <value>15m</value>
    <description>How long a client waits for an active ResourceManager; -1: for ever. Unless this is set, a client that has never reached one gives up after 3 s.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.connect.retry-interval.ms</name>
    <value>500ms</value>
    <description>Longest pause between two tries to reach a ResourceManager; Tusk's clients pause for 5 s at most. Set it for Java's clients, whose default is 30 s.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.bind-host</name>
    <value></value>
    <description>Address the ResourceManager listens on; empty: that of each of its addresses.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.resource-tracker.address</name>
    <value>${yarn.resourcemanager.hostname}:8031</value>
    <description>Used if tusk.resourcemanager.link.address is not set.</description>
  </property>
  <property>
    <name>tusk.resourcemanager.link.address</name>
    <value>${yarn.resourcemanager.resource-tracker.address}</value>
    <description>host:port where NodeManagers reach the ResourceManager (gRPC).</description>
  </property>
  <property>
    <name>tusk.resourcemanager.state.dir</name>
    <value>${hadoop.tmp.dir}/yarn/rm-state</value>
    <description>Folder of a single ResourceManager's log, by which applications outlast its restart.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.am.max-attempts</name>
    <value>2</value>
    <description>How many times an application master is started before the application fails.</description>
  </property>
  <property>
    <name>yarn.am.liveness-monitor.expiry-interval-ms</name>
    <value>15m</value>
    <description>A master silent for this long counts as dead. It has as long to register after its start, and to exit after it has unregistered.</description>
  </property>
  <property>
    <name>tusk.resourcemanager.session-expiry</name>
    <value>30s</value>
    <description>A Tusk driver that runs beside its user counts as dead when it is silent for this long. Unless this key is set, one with an address other than loopback gets five minutes.</description>
  </property>
  <property>
    <name>yarn.nm.liveness-monitor.expiry-interval-ms</name>
    <value>1m</value>
    <description>A NodeManager silent for this long counts as lost, with all it ran; one whose process died after 10 s. Hadoop: 10 min.</description>
  </property>
  <property>
    <name>yarn.scheduler.minimum-allocation-mb</name>
    <value>64</value>
    <description>Memory requests are rounded up to a multiple of this. Hadoop: 1024.</description>
  </property>
  <property>
    <name>yarn.scheduler.maximum-allocation-mb</name>
    <value>1048576</value>
    <description>Most memory of one container; also bounded by the largest node.</description>
  </property>
  <property>
    <name>yarn.scheduler.minimum-allocation-vcores</name>
    <value>1</value>
    <description>Fewest vcores of one container.</description>
  </property>
  <property>
    <name>yarn.scheduler.maximum-allocation-vcores</name>
    <value>1024</value>
    <description>Most vcores of one container; also bounded by the largest node.</description>
  </property>
  <property>
    <name>yarn.nodemanager.hostname</name>
    <value>0.0.0.0</value>
    <description>Host of the NodeManager, as it registers; 0.0.0.0: the machine's name.</description>
  </property>
  <property>
    <name>yarn.nodemanager.bind-host</name>
    <value></value>
    <description>Address the NodeManager listens on; empty: that of each of its addresses.</description>
  </property>
  <property>
    <name>yarn.nodemanager.address</name>
    <value>0.0.0.0:8041</value>
    <description>host:port where masters start containers.</description>
  </property>
  <property>
    <name>yarn.nodemanager.webapp.address</name>
    <value>0.0.0.0:8042</value>
    <description>host:port of the NodeManager's web page, logs and metrics.</description>
  </property>
  <property>
    <name>tusk.nodemanager.local-files.address</name>
    <value>0.0.0.0:13562</value>
    <description>host:port where applications fetch each other's local files (map outputs).</description>
  </property>
  <property>
    <name>yarn.nodemanager.resource.memory-mb</name>
    <value>-1</value>
    <description>Memory for containers; -1: three quarters of the machine's, or of what its control group may take.</description>
  </property>
  <property>
    <name>yarn.nodemanager.resource.cpu-vcores</name>
    <value>-1</value>
    <description>vcores for containers; -1: the cores that this process may use.</description>
  </property>
  <property>
    <name>yarn.nodemanager.local-dirs</name>
    <value>${hadoop.tmp.dir}/nm-local-dir</value>
    <description>Directories for localized files and what containers write.</description>
  </property>
  <property>
    <name>yarn.nodemanager.log-dirs</name>
    <value>${hadoop.tmp.dir}/nm-logs</value>
    <description>Directories of containers' logs.</description>
  </property>
  <property>
    <name>yarn.nodemanager.pmem-check-enabled</name>
    <value>true</value>
    <description>Whether a container that takes more memory than it was given is killed.</description>
  </property>
  <property>
    <name>yarn.nodemanager.recovery.enabled</name>
    <value>true</value>
    <description>Whether containers and map outputs outlive a restart of their NodeManager. Hadoop: false, so Java's reducers wait for a restart only where a site file says true.</description>
  </property>
  <property>
    <name>tusk.nodemanager.cgroup</name>
    <value></value>
    <description>Folder of a delegated cgroup v2 subtree in which each container gets a group that limits it; empty: the NodeManager only watches their memory.</description>
  </property>
  <property>
    <name>tusk.nodemanager.cgroup.max-pids</name>
    <value>10000</value>
    <description>Most processes and threads of one container in a cgroup.</description>
  </property>
  <property>
    <name>yarn.nodemanager.log.retain-seconds</name>
    <value>3d</value>
    <description>How long containers' logs are kept.</description>
  </property>
  <property>
    <name>tusk.nodemanager.container-log.max-file-size</name>
    <value>256m</value>
    <description>A container's log file that outgrows this is cut to half of it.</description>
  </property>
  <property>
    <name>yarn.nodemanager.container-log-monitor.enable</name>
    <value>false</value>
    <description>Whether a container whose logs are too large is killed.</description>
  </property>
  <property>
    <name>yarn.nodemanager.container-log-monitor.interval-ms</name>
    <value>1s</value>
    <description>How often the sizes of containers' logs are checked.</description>
  </property>
  <property>
    <name>yarn.nodemanager.container-log-monitor.dir-size-limit-bytes</name>
    <value>1000000000</value>
    <description>The most that a container's log folder may hold, if the monitor is enabled.</description>
  </property>
  <property>
    <name>yarn.nodemanager.container-log-monitor.total-size-limit-bytes</name>
    <value>9765625k</value>
    <description>The most that all logs of a container may hold, if the monitor is enabled.</description>
  </property>
  <property>
    <name>yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage</name>
    <value>90</value>
    <description>A fuller local directory gets no new work, but keeps its files. The node accepts no work when all are fuller.</description>
  </property>
  <property>
    <name>tusk.scheduler.node-locality-delay</name>
    <value>200ms</value>
    <description>How long a request waits for a busy node before it accepts another node in the same rack.</description>
  </property>
  <property>
    <name>tusk.scheduler.rack-locality-delay</name>
    <value>200ms</value>
    <description>How long a request waits for its rack, after the node delay, before it accepts any node.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.scheduler.monitor.enable</name>
    <value>true</value>
    <description>Whether containers above a user's or queue's share are taken back when others wait. Hadoop: false.</description>
  </property>
  <property>
    <name>tusk.scheduler.accept-any-queue</name>
    <value>false</value>
    <description>Whether an application may name any queue while `default` is the only one, and runs there. `tusk cluster start` sets it for your own cluster.</description>
  </property>
  <property>
    <name>tusk.scheduler.wait-before-preemption</name>
    <value>2s</value>
    <description>How long a user below their share waits before containers of others are asked back.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.monitor.capacity.preemption.max_wait_before_kill</name>
    <value>5s</value>
    <description>How long a master has to give a container back before it is killed. Hadoop: 15 s.</description>
  </property>
  <property>
    <name>yarn.scheduler.capacity.maximum-am-resource-percent</name>
    <value>0.5</value>
    <description>Share of each queue, and of each node, that application masters may hold together; one master may always start. Hadoop: 0.1.</description>
  </property>
  <property>
    <name>yarn.scheduler.capacity.resource-calculator</name>
    <value>org.apache.hadoop.yarn.util.resource.DefaultResourceCalculator</value>
    <description>What has to be free for a container: memory alone (DefaultResourceCalculator), or memory and vcores (DominantResourceCalculator).</description>
  </property>
  <property>
    <name>yarn.resourcemanager.max-completed-applications</name>
    <value>1000</value>
    <description>Ended applications that are still listed.</description>
  </property>
  <property>
    <name>yarn.resourcemanager.nodemanagers.heartbeat-interval-ms</name>
    <value>1s</value>
    <description>Interval of a NodeManager's heartbeats; changes are reported at once.</description>
  </property>
  <property>
    <name>yarn.nodemanager.sleep-delay-before-sigkill.ms</name>
    <value>250ms</value>
    <description>Between SIGTERM and SIGKILL to a container.</description>
  </property>
  <property>
    <name>yarn.nodemanager.localizer.cache.target-size-mb</name>
    <value>10240</value>
    <description>Unused localized files are deleted when they exceed this size (MB).</description>
  </property>
  <property>
    <name>yarn.nodemanager.env-whitelist</name>
    <value>JAVA_HOME,HADOOP_COMMON_HOME,HADOOP_HDFS_HOME,HADOOP_CONF_DIR,CLASSPATH_PREPEND_DISTCACHE,HADOOP_YARN_HOME,HADOOP_MAPRED_HOME,HADOOP_HOME,PATH,LANG,TZ,TUSK_CONF_DIR</value>
    <description>Variables of the NodeManager that containers inherit unless they set them; they see no others of it.</description>
  </property>
  <property>
    <name>tusk.nodemanager.container-executor</name>
    <value></value>
    <description>Path of the setuid helper that runs containers under other Unix ids; empty: in secure mode that of `tusk isolate`, else none.</description>
  </property>
</configuration>
