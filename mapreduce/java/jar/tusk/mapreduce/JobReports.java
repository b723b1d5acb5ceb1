package tusk.mapreduce;

import java.util.Arrays;
import org.apache.hadoop.mapreduce.Counters;
import org.apache.hadoop.mapreduce.JobCounter;
import org.apache.hadoop.mapreduce.TaskCounter;

/** What the driver has reported of one job: how many of its tasks are done, and its counters. */
final class JobReports {
  private static final String ENGINE_GROUP = "Tusk Engine";

  private volatile float mapProgress;
  private volatile float reduceProgress;
  private volatile Counters counters = new Counters();

  float mapProgress() {
    return mapProgress;
  }

  float reduceProgress() {
    return reduceProgress;
  }

  /** They are empty until the job has succeeded. */
  Counters counters() {
    return counters;
  }

  void take(String kind, Message report) {
    if (kind.equals("stages")) {
      takeStages(report);
    } else if (kind.equals("counters")) {
      takeCounters(report);
    }
  }

  private void takeStages(Message report) {
    report.text(); // the time that is left
    while (report.hasMore()) {
      report.text(); // the stage's number
      String name = report.text();
      report.text(); // its skew
      int tasks = report.integer();
      report.text(); // how many run
      float done = (float) report.integer() / Math.max(tasks, 1);
      report.text(); // how many have failed
      if (name.startsWith(JobLineage.REDUCE)) {
        reduceProgress = done;
      } else {
        mapProgress = done;
      }
    }
  }

  private void takeCounters(Message report) {
    Counters all = new Counters();
    while (report.hasMore()) {
      String group = report.text();
      String name = report.text();
      long value = report.number();
      if (isKnownToHadoop(group, name)) {
        all.findCounter(group, name).increment(value);
      }
    }
    counters = all;
  }

  /** The engine has further counters, some of them in Hadoop's groups. The job's page shows all. */
  private static boolean isKnownToHadoop(String group, String name) {
    if (group.equals(JobCounter.class.getName())) {
      return hasName(JobCounter.values(), name);
    }
    if (group.equals(TaskCounter.class.getName())) {
      return hasName(TaskCounter.values(), name);
    }
    return !group.equals(ENGINE_GROUP);
  }

  private static boolean hasName(Enum<?>[] values, String name) {
    return Arrays.stream(values).anyMatch(value -> value.name().equals(name));
  }
}
