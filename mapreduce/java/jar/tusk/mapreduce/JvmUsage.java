package tusk.mapreduce;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.yarn.util.ResourceCalculatorProcessTree;

/** Gives a task's counters this JVM's processor time. Hadoop's own class reads all of /proc. */
public final class JvmUsage extends ResourceCalculatorProcessTree {
  public JvmUsage(String pid) {
    super(pid);
  }

  @Override
  public long getCumulativeCpuTime() {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return TimeUnit.NANOSECONDS.toMillis(system.getProcessCpuTime());
  }

  @Override
  public void updateProcessTree() {
    // The time is read when it is asked for.
  }

  @Override
  public String getProcessTreeDump() {
    return "this JVM";
  }

  @Override
  public boolean checkPidPgrpidForMatch() {
    return true;
  }
}
