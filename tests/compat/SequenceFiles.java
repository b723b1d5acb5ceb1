// Sequence files by Hadoop's own classes, for sequence_files_test.sh.
//   write FOLDER CODEC...   writes files of every type and compression, and prints their records
//   read PATTERN            prints the records of these files, read in small splits
import java.util.Random;
import java.util.function.Supplier;
import java.util.List;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.io.*;
import org.apache.hadoop.io.SequenceFile.*;
import org.apache.hadoop.io.compress.*;
import org.apache.hadoop.mapred.*;

public class SequenceFiles {
  static final JobConf conf = new JobConf();
  static final Random random = new Random(7);
  static final StringBuilder printed = new StringBuilder();
  static final List<Supplier<Writable>> types = List.of(
      () -> new Text("gr\u00fc\u00df".repeat(random.nextInt(60))),
      () -> new IntWritable(random.nextInt()),
      () -> new LongWritable(random.nextLong()),
      () -> new VIntWritable(random.nextInt() >> random.nextInt(32)),
      () -> new VLongWritable(random.nextLong() >> random.nextInt(64)),
      () -> new ShortWritable((short) random.nextInt()),
      () -> new ByteWritable((byte) random.nextInt()),
      () -> new BooleanWritable(random.nextBoolean()),
      () -> new FloatWritable(random.nextInt(9999) / 8f),
      () -> new DoubleWritable(Double.parseDouble(random.nextInt(999) + "e" + (random.nextInt(20) - 10))),
      () -> new BytesWritable(java.math.BigInteger.valueOf(random.nextLong()).toByteArray()),
      () -> NullWritable.get());

  static void write(Path path, int number, CompressionType type, String codec) throws Exception {
    Supplier<Writable> keys = types.get(number % types.size());
    Supplier<Writable> values = types.get((number + 1) % types.size());
    Metadata metadata = new Metadata();
    metadata.set(new Text("written by"), new Text("Java"));
    try (Writer out = SequenceFile.createWriter(conf, Writer.file(path), Writer.metadata(metadata),
        Writer.keyClass(keys.get().getClass()), Writer.valueClass(values.get().getClass()),
        Writer.compression(type, new CompressionCodecFactory(conf).getCodecByName(codec)))) {
      for (int i = 1; i <= 60; i++) {
        Writable key = keys.get(), value = values.get();
        out.append(key, value);
        printed.append(key + "\t" + value + "\n");
        if (i % 20 == 0) out.sync();
      }
    }
  }

  static void read(FileStatus file) throws Exception {
    long size = file.getLen() / 3 + 1;
    for (long at = 0; at < file.getLen(); at += size) {
      FileSplit split = new FileSplit(file.getPath(), at, size, new String[0]);
      try (RecordReader<Text, Text> in = new SequenceFileRecordReader<>(conf, split)) {
        for (Text key = new Text(), value = new Text(); in.next(key, value); ) {
          printed.append(key + "\t" + value + "\n");
        }
      }
    }
  }

  public static void main(String[] args) throws Exception {
    Path path = new Path(args[1]);
    if (args[0].equals("read")) {
      for (FileStatus file : path.getFileSystem(conf).globStatus(path)) read(file);
    }
    for (int codec = 2, number = 100; codec < args.length; codec++) {
      for (CompressionType type : CompressionType.values()) {
        write(new Path(path, "file" + number), number++, type, args[codec]);
      }
    }
    System.out.write(printed.toString().getBytes("UTF-8"));
    System.out.flush();
  }
}
