import java.io.*;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.tools.DistCp;
import org.apache.hadoop.util.*;

/** Runs a dfs or distcp command for each line of words between tabs, and prints its exit code and output. */
public class StockCommands {
  public static void main(String[] arguments) throws Exception {
    PrintStream failures = System.err;
    Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> failure.printStackTrace(failures));
    PrintStream answers = System.out;
    for (Scanner lines = new Scanner(System.in, "UTF-8"); lines.hasNextLine(); ) {
      String[] words = lines.nextLine().split("\t");
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      System.setOut(new PrintStream(out, true, "UTF-8"));
      System.setErr(new PrintStream(err, true, "UTF-8"));
      Configuration conf = new Configuration();
      Tool tool = words[0].equals("dfs") ? new FsShell() : new DistCp(conf, null);
      int code = ToolRunner.run(tool instanceof FsShell ? conf : tool.getConf(), tool, Arrays.copyOfRange(words, 1, words.length));
      HexFormat hex = HexFormat.of();
      answers.println((code & 255) + "," + hex.formatHex(out.toByteArray()) + "," + hex.formatHex(err.toByteArray()));
    }
    System.exit(0);
  }
}
