package tusk.mapreduce;

import java.io.IOException;
import org.apache.hadoop.mapred.MapTask;

/** Hadoop's own sort buffer, which also looks for frequent keys, for the job's page. */
public final class SamplingBuffer<K, V> extends MapTask.MapOutputBuffer<K, V> {
  // Hadoop makes the buffer by reflection, and keeps it to itself. A JVM runs one task at a time.
  private static KeySample ofRunningTask;

  private final KeySample sample = new KeySample();

  public SamplingBuffer() {
    ofRunningTask = sample;
  }

  static KeySample sampleOfTask() {
    return ofRunningTask;
  }

  @Override
  public synchronized void collect(K key, V value, int partition) throws IOException {
    super.collect(key, value, partition);
    sample.add(key, partition);
  }
}
