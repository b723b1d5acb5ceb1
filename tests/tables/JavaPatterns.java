import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Prints Java's answers for java_patterns.py. Each line of input has a pattern and its texts, in
 * hexadecimal UTF-8 between commas. Each line of output is JSON: null for an invalid pattern, or
 * else an answer for each text.
 */
public class JavaPatterns {
  public static void main(String[] args) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = Arrays.stream(line.split(",", -1)).map(JavaPatterns::decoded).toArray(String[]::new);
      try {
        Pattern pattern = Pattern.compile(words[0]);
        var answers = new StringJoiner(",", "[", "]");
        for (int i = 1; i < words.length; i++) answers.add(answer(pattern, words[i]));
        System.out.println(answers);
      } catch (PatternSyntaxException invalid) {
        System.out.println("null");
      }
    }
  }

  /** Gives null if a match divides a pair of surrogates, or if Java itself fails. */
  static String answer(Pattern pattern, String text) {
    var matches = new StringJoiner(",", "[", "]");
    int position = 0;
    try {
      for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
        if (isInPair(text, matcher.start()) || isInPair(text, matcher.end())) return "null";
        if (position == 0) position = text.codePointCount(0, matcher.start()) + 1;
        String[] groups = new String[matcher.groupCount() + 1];
        Arrays.setAll(groups, matcher::group);
        matches.add(json(groups));
      }
      return String.format(
          "{\"matches\":%s,\"position\":%d,\"whole\":%b,\"split\":%s,\"split2\":%s,\"replaced\":%s}",
          matches, position, pattern.matcher(text).matches(), json(pattern.split(text, -1)),
          json(pattern.split(text, 2)), json(pattern.matcher(text).replaceAll("<$0>")));
    } catch (IndexOutOfBoundsException | NullPointerException failure) {
      return "null";
    }
  }

  static boolean isInPair(String text, int index) {
    return index < text.length() && Character.isLowSurrogate(text.charAt(index));
  }

  static String decoded(String hex) {
    return new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
  }

  static String json(String[] texts) {
    return Arrays.stream(texts).map(JavaPatterns::json).toList().toString();
  }

  static String json(String text) {
    if (text == null) return "null";
    var escaped = new StringBuilder("\"");
    for (char unit : text.toCharArray()) escaped.append("\\u").append(HexFormat.of().toHexDigits(unit));
    return escaped.append('"').toString();
  }
}
