package pivm.simulator.schema;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Converts the schema's Perl regular expressions to Java's syntax. */
final class Patterns {
  private static final Map<String, Pattern> COMPILED = new ConcurrentHashMap<>();

  private Patterns() {}

  static boolean matches(String perl, String text) {
    return COMPILED.computeIfAbsent(perl, Patterns::compile).matcher(text).matches();
  }

  private static Pattern compile(String perl) {
    String java = perl.replaceAll("\\(\\?\\^([a-z]*):", "(?:").replace("(?:^(", "(?:(");
    // Perl 5.34 and later accept a quantifier without a lower bound, and treat the missing bound as
    // zero.
    return Pattern.compile(
        "(?:" + java.replace("{,", "{0,").replace("\\0\\w", "\\x00\\w") + ")\\n?", Pattern.DOTALL);
  }
}
