import java.io.PrintStream;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;

/** Runs the named classes, and prints a line for each test: passed, skipped or failed; its name; the reason. */
public class RunContract extends RunListener {
  private final PrintStream results = System.out;
  private boolean told;
  private long began;

  private void tell(String outcome, Description test, String reason) {
    String name = test.getClassName().replaceAll(".*[.]", "") + "." + test.getMethodName();
    results.println(outcome + "\t" + System.getProperty("scheme") + " " + name + "\t" + reason.replaceAll("\\s+", " "));
    told = true;
  }

  @Override
  public void testStarted(Description test) {
    told = false;
    began = System.nanoTime();
  }

  @Override
  public void testFailure(Failure failure) {
    System.err.println(failure.getTestHeader() + ": " + failure.getTrace());
    if (!told || failure.getDescription().isSuite()) tell("failed", failure.getDescription(), "" + failure.getException());
  }

  @Override
  public void testAssumptionFailure(Failure failure) {
    tell("skipped", failure.getDescription(), "" + failure.getMessage());
  }

  @Override
  public void testIgnored(Description test) {
    tell("skipped", test, "ignored");
  }

  @Override
  public void testFinished(Description test) {
    System.err.println("took " + (System.nanoTime() - began) / 1_000_000 + " ms: " + test);
    if (!told) tell("passed", test, "");
  }

  public static void main(String[] classes) throws Exception {
    JUnitCore junit = new JUnitCore();
    junit.addListener(new RunContract());
    System.setOut(System.err); // Some tests print.
    for (String name : classes) junit.run(Class.forName("org.apache.hadoop." + name));
    Runtime.getRuntime().halt(0); // Tests leave threads and open files behind.
  }
}
