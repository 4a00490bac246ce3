package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the lines of PIVM's output that a judge may count. */
final class Printed {
  /** Progress and results come too late to announce anything. */
  private static final Pattern RESULT =
      Pattern.compile(
          "^ *[✓✗…] |^Run \\S+: |^\\{|^\\S.* in [\\d.]+ (s|min)[^.]*\\.$|^failed  |^Checked interrupted run");

  private Printed() {}

  /** Returns what PIVM said of its own accord, without its steps' progress and errors. */
  static String announced(String text) {
    return String.join("\n", passages(text));
  }

  /** Returns the announcements that have one of the names. */
  static String about(String text, String... names) {
    return passages(text).stream()
        .filter(passage -> Stream.of(names).anyMatch(name -> Words.has(passage, name)))
        .collect(Collectors.joining("\n"));
  }

  /** A passage is a line with the lines that are indented below it. A heading has none. */
  private static List<String> passages(String text) {
    List<String> passages = new ArrayList<>();
    int depth = Integer.MAX_VALUE;
    for (String line : text.lines().toList()) {
      int indent = line.length() - line.stripLeading().length();
      if (indent > depth) {
        passages.add(passages.removeLast() + "\n" + line);
      } else {
        passages.add(line);
        depth = line.matches("|[A-Z][a-z' ]+") ? Integer.MAX_VALUE : indent;
      }
    }
    passages.removeIf(RESULT.asPredicate());
    return passages;
  }
}
