// The arithmetic of examples/logistic_regression, for Hadoop and Spark. A point is its label and then its
// features. A gradient is the sum for each feature and then the number of points.
import java.util.Arrays;

final class Gradient {
  static final int FEATURES = 10;
  static final double RATE = 0.5;

  static double[] parse(String numbers) {
    String[] words = numbers.split(" ");
    double[] values = new double[words.length];
    for (int i = 0; i < words.length; i++) values[i] = Double.parseDouble(words[i]);
    return values;
  }

  static String format(double[] values) {
    return String.join(" ", Arrays.stream(values).mapToObj(Double::toString).toList());
  }

  static double[] empty() {
    return new double[FEATURES + 1];
  }

  static double[] add(double[] gradient, double[] point, double[] weights) {
    double product = 0;
    for (int j = 0; j < FEATURES; j++) product += weights[j] * point[j + 1];
    double factor = (1 / (1 + Math.exp(-point[0] * product)) - 1) * point[0];
    for (int j = 0; j < FEATURES; j++) gradient[j] += factor * point[j + 1];
    gradient[FEATURES]++;
    return gradient;
  }

  static double[] merge(double[] gradient, double[] part) {
    for (int j = 0; j <= FEATURES; j++) gradient[j] += part[j];
    return gradient;
  }

  static void descend(double[] gradient, double[] weights) {
    for (int j = 0; j < FEATURES; j++) weights[j] -= RATE * gradient[j] / gradient[FEATURES];
  }
}
