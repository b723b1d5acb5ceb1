// One iteration of logistic regression as a MapReduce job, written like examples/logistic_regression: each
// mapper adds up the gradient of its split, and one reducer writes the new weights.
//
//   HadoopRegression POINTS OUT "WEIGHT..."
//
// Prints the seconds from the submission of the job to its end, so without the start of this JVM.
import java.io.IOException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IntWritable;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.Job;
import org.apache.hadoop.mapreduce.Mapper;
import org.apache.hadoop.mapreduce.Reducer;
import org.apache.hadoop.mapreduce.lib.input.FileInputFormat;
import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;

public final class HadoopRegression {
  static final String WEIGHTS = "regression.weights";

  public static final class SplitGradient extends Mapper<LongWritable, Text, IntWritable, Text> {
    private final double[] gradient = Gradient.empty();
    private double[] weights;

    @Override
    protected void setup(Context context) {
      weights = Gradient.parse(context.getConfiguration().get(WEIGHTS));
    }

    @Override
    protected void map(LongWritable offset, Text line, Context context) {
      Gradient.add(gradient, Gradient.parse(line.toString()), weights);
    }

    @Override
    protected void cleanup(Context context) throws IOException, InterruptedException {
      context.write(new IntWritable(0), new Text(Gradient.format(gradient)));
    }
  }

  public static final class NewWeights extends Reducer<IntWritable, Text, IntWritable, Text> {
    @Override
    protected void reduce(IntWritable key, Iterable<Text> parts, Context context)
        throws IOException, InterruptedException {
      double[] gradient = Gradient.empty();
      for (Text part : parts) Gradient.merge(gradient, Gradient.parse(part.toString()));
      double[] weights = Gradient.parse(context.getConfiguration().get(WEIGHTS));
      Gradient.descend(gradient, weights);
      for (int j = 0; j < weights.length; j++) {
        context.write(new IntWritable(j), new Text(Double.toString(weights[j])));
      }
    }
  }

  public static void main(String[] args) throws Exception {
    Job job = Job.getInstance();
    job.getConfiguration().set(WEIGHTS, args[2]);
    job.setJarByClass(HadoopRegression.class);
    job.setMapperClass(SplitGradient.class);
    job.setReducerClass(NewWeights.class);
    job.setOutputKeyClass(IntWritable.class);
    job.setOutputValueClass(Text.class);
    FileInputFormat.addInputPath(job, new Path(args[0]));
    FileOutputFormat.setOutputPath(job, new Path(args[1]));
    long began = System.nanoTime();
    if (!job.waitForCompletion(true)) throw new IOException(job.getStatus().getFailureInfo());
    System.out.println("iteration " + (System.nanoTime() - began) / 1e9);
  }
}
