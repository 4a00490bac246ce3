package pivm.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A fault that replaces lines of a class.
 *
 * @param what description of the fault
 * @param source the class below {@code pivm.engine}, such as {@code run/CallSender}; or any class
 *     with its whole package, such as {@code pivm/cli/plan/ApplyFlow}
 * @param tests simple names of the test classes that should detect it
 */
record SeededFault(
    String what, String source, List<String> tests, List<String> out, List<String> in) {

  /**
   * Reads faults of this form, with empty lines between them:
   *
   * <pre>
   * # a lost answer counts as a failure
   * in execution/Sender
   * by LostAnswerTest
   * - the lines as they are
   * + the lines of the fault
   * </pre>
   */
  static List<SeededFault> parse(String text) {
    var faults = new ArrayList<SeededFault>();
    for (String block : text.strip().split("\n{2,}")) {
      faults.add(
          new SeededFault(
              String.join(" ", begun(block, "# ")),
              String.join("", begun(block, "in ")),
              List.of(String.join(" ", begun(block, "by ")).split(" ")),
              begun(block, "- "),
              begun(block, "+ ")));
    }
    return faults;
  }

  private static List<String> begun(String block, String mark) {
    return block
        .lines()
        .filter(line -> line.startsWith(mark))
        .map(line -> line.substring(mark.length()).strip())
        .toList();
  }

  /** The path of the class's source file, below a module's {@code src/main/java}. */
  String file() {
    return (source.startsWith("pivm/") ? "" : "pivm/engine/") + source + ".java";
  }

  /**
   * Returns the class with the fault. Indentation and line breaks are ignored.
   *
   * @throws IllegalStateException if the lines are missing or occur more than once
   */
  String putInto(String code) {
    String lines =
        out.stream()
            .flatMap(line -> Pattern.compile("\\s+").splitAsStream(line))
            .map(Pattern::quote)
            .collect(Collectors.joining("\\s+"));
    Matcher place = Pattern.compile(lines).matcher(code);
    if (!place.find()) {
      throw new IllegalStateException(source + " has changed: these lines are gone: " + out);
    }
    String faulty =
        code.substring(0, place.start()) + String.join("\n", in) + code.substring(place.end());
    if (place.find()) {
      throw new IllegalStateException(source + " has these lines more than once: " + out);
    }
    return faulty;
  }

  @Override
  public String toString() {
    return source + ": " + what;
  }
}
