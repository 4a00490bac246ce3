package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Splits and searches the text of commands. */
final class Words {
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\\\.|[^\\s'\\\\])+");
  private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\\\\(.)");

  private Words() {}

  /** Splits a line as a shell does, with single quotes, backslashes and comments. */
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    for (Matcher word = WORD.matcher(line); word.find() && !word.group().startsWith("#"); ) {
      words.add(
          QUOTED
              .matcher(word.group())
              .replaceAll(
                  part -> Matcher.quoteReplacement(part.group(part.group(1) == null ? 2 : 1))));
    }
    return words;
  }

  static String join(List<String> words) {
    return words.stream()
        .map(
            word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }

  static List<String> with(List<String> command, String option) {
    var words = new ArrayList<>(command);
    words.add(option);
    return words;
  }

  /** Adds the confirmations that an earlier attempt printed. */
  static List<String> confirming(List<String> command, String printed) {
    var words = new ArrayList<>(command);
    all("--confirm (\\w+)", printed).stream()
        .distinct()
        .forEach(id -> words.addAll(List.of("--confirm", id)));
    return words;
  }

  /** True if the word is in the text, and isn't part of a longer word there. */
  static boolean has(String text, String word) {
    for (int at = word.isEmpty() ? -1 : text.indexOf(word);
        at >= 0;
        at = text.indexOf(word, at + 1)) {
      int end = at + word.length();
      if ((at == 0 || !Character.isLetterOrDigit(text.charAt(at - 1)))
          && (end == text.length() || !Character.isLetterOrDigit(text.charAt(end)))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the first group of each match. */
  static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(one -> one.group(1)).toList();
  }

  /** True if a word of the text begins with a match of the pattern, in any case. */
  static boolean says(String text, String pattern) {
    return Pattern.compile("(?i)(?<![a-z\\d])(?:" + pattern + ")").matcher(text).find();
  }
}
