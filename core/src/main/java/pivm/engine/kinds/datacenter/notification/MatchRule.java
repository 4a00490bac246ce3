package pivm.engine.kinds.datacenter.notification;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.proxmox.config.CachedPatterns;

/** A matcher's rules for the severity and the fields of a notification. */
final class MatchRule {
  static final FieldFormat SEVERITIES =
      FieldFormat.matching(
              "((info|notice|warning|error|unknown)(,|$))+",
              "a list of info, notice, warning, error and unknown")
          .normalizedLines(
              rule -> CollectionField.set(CollectionField.words(rule.toLowerCase(Locale.ROOT))));

  static final FieldFormat FIELDS =
      new FieldFormat(
              "a list of rules such as \"exact:type=vzdump,fencing\" or \"regex:hostname=^pve\"",
              MatchRule::problem)
          .normalizedLines(MatchRule::normal);

  private static final String COMPARISON = "\\w[\\w.-]*=.*";

  private MatchRule() {}

  private static String normal(String written) {
    String rule = CachedPatterns.matches(COMPARISON, written) ? "exact:" + written : written;
    return CachedPatterns.matches("exact:" + COMPARISON, rule)
        ? "exact:" + field(rule) + "=" + String.join(",", values(rule))
        : rule;
  }

  private static @Nullable String problem(String rule) {
    if (!CachedPatterns.matches("(exact|regex):" + COMPARISON, rule)) {
      return "has '" + rule + "'; write " + FIELDS.valid();
    } else if (rule.startsWith("exact:")) {
      return null;
    } else if (pattern(rule) == null) {
      return "has '" + value(rule) + "', which is not a regular expression; write .* for any text";
    }
    return value(rule)
            .replaceAll("\\\\\\W", "x")
            .matches(".*(\\(\\?(<?[=!]|>)|\\\\[\\dceghkEGHNQRVXZ]).*")
        ? "has '"
            + value(rule)
            + "', but Proxmox's regular expressions have no lookaround, backreferences or \\Q; use invert-match to exclude something"
        : null;
  }

  static boolean matches(String rule, Map<String, String> notification) {
    String actual = notification.get(field(rule));
    return actual != null
        && (rule.startsWith("exact:")
            ? values(rule).contains(actual)
            : Stream.ofNullable(pattern(rule)).anyMatch(pattern -> pattern.matcher(actual).find()));
  }

  /** Returns the job ids that the rule distinguishes; for a regular expression, the words in it. */
  static List<String> jobs(String rule) {
    return field(rule).equals("job-id") ? List.of(value(rule).split("[^\\w:-]+", -1)) : List.of();
  }

  private static @Nullable Pattern pattern(String rule) {
    try {
      return Pattern.compile(value(rule).replaceAll("\\(\\?P?<\\w+>", "("));
    } catch (PatternSyntaxException wrong) {
      return null;
    }
  }

  private static String field(String rule) {
    return rule.substring(rule.indexOf(':') + 1, rule.indexOf('='));
  }

  private static String value(String rule) {
    return rule.substring(rule.indexOf('=') + 1);
  }

  private static List<String> values(String rule) {
    return Stream.of(value(rule).split(",", -1)).map(String::strip).sorted().toList();
  }
}
