package pivm.proxmox.config;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Masks secrets in config values before they are shown. Some keys contain text for other programs,
 * which may include passwords: {@code args: -object secret,id=disk,data=…}.
 */
public final class RedactedValue {
  /** Stands in the place of a secret. */
  public static final String HIDDEN = "(hidden)";

  /** Matches the end of a name that announces a secret. */
  private static final String NAME = "(?:(?<!by)pass|passw(?:or)?d|secret|token|api[_-]?key)";

  private static final Set<String> HANDED_ON = Set.of("args", "entrypoint", "lxc");

  /**
   * Matches passwords in QEMU options and environment variables. In QEMU options, a double comma is
   * an escaped comma and doesn't end the value.
   */
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)((?:[\\w.:-]*(?:pass|secret|token|credential|api_?key)[\\w.:-]*|\\b(?:data|value|string|key))"
              + "\\s*=\\s*)(?:[^,\\s\\x00]|,,)+");

  /** Only a null character ends the value of a container's variable. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "(?i)((?:^|\\x00)\\w*(?:(?:pass|secret|token|credential|api_?key)\\w*|_key|_pwd?)=)[^\\x00]+");

  /** Matches {@code --password VALUE}, but neither the next option nor {@code --password-file}. */
  private static final Pattern OPTION =
      Pattern.compile(
          "(?i)((?<!\\S)--?(?!no-)[\\w.-]{0,40}"
              + NAME
              + "\\s+)(?:\"[^\"]*\"|'[^']*'|[^-\\s\\x00][^\\s\\x00]*)");

  private static final Pattern LOGIN = Pattern.compile("(//[^/@\\s:]*:)[^/@\\s]+(?=@)");

  /** How logs, scripts and YAML write secrets. The first group of each stays. */
  private static final List<Pattern> IN_LINES =
      Stream.of(
              "(?i)((?:pass(?:w(?:or)?d|phrase)?|secret|token|credentials?|key|_pwd?)[\"']?\\s*=\\s*)(?:\"[^\"]*\"|'[^']*')",
              "(?i)(\\w(?:[_-]?key|psk)[\"']?\\h*[=:]\\h*|\\bpsk\\h*[=:]\\h*)(?!(?:yes|no|true|false)\\b)\\S+",
              "(\\w:)[^\\s|]+(?=.*\\|\\s*(?:sudo )?chpasswd)",
              "(chpasswd\\s*<<<\\s*)\\S.*",
              "(\\s[\\w.+-]+@[\\w.-]+:)(?![/\\d])\\S+$",
              "(?i)(" + NAME + "[\"']?:\\s+)\\S.*",
              "(?i)(\\b(?:bearer|authorization: basic)\\s+)\\S{8,}",
              "(\\s(?:-u|-U|--user)\\s*[\"']?[^\\s:%]+[:%])\\S+",
              "(https?://\\S*?[/=])(?:bot\\d+:)?(?=[\\w-]*\\d)\\w[\\w-]{23,}(?![\\w.-])",
              "(\\bPVE(?:AuthCookie|APIToken)?[:=][^\\s:=]+@[^\\s:=]+[:=])\\S+",
              "()\\$(?:[156y]|2[aby])\\$\\S{20,}",
              "()AGE-SECRET-KEY-\\S+")
          .map(Pattern::compile)
          .toList();

  private static final int LONGEST_LINE = 1000;

  private static final Pattern PRIVATE_KEY =
      Pattern.compile("(?s)(-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----).*?(-----END |\\z)");

  private RedactedValue() {}

  /**
   * Masks possible secrets in a line of a log, a script or a configuration file, and the end of a
   * very long line.
   */
  public static String ofLine(String line) {
    // The patterns take quadratic time.
    String shown = line.length() > LONGEST_LINE ? line.substring(0, LONGEST_LINE) + HIDDEN : line;
    for (Pattern secret : IN_LINES) {
      shown = secret.matcher(shown).replaceAll("$1" + HIDDEN);
    }
    return ofText(OPTION.matcher(shown).replaceAll("$1" + HIDDEN));
  }

  /** The same for a whole file. */
  public static String ofLines(String text) {
    return PRIVATE_KEY
        .matcher(text)
        .replaceAll("$1" + HIDDEN + "$2")
        .lines()
        .map(RedactedValue::ofLine)
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns the value with possible secrets masked.
   *
   * @param key a guest's config key
   */
  public static String of(String key, String value) {
    if (key.equals("env")) {
      return ofText(VARIABLE.matcher(Variables.masked(value)).replaceAll("$1" + HIDDEN));
    }
    return HANDED_ON.contains(key)
        ? ofText(OPTION.matcher(value).replaceAll("$1" + HIDDEN))
        : value;
  }

  /** Masks possible secrets in text that may contain the values of any key. */
  public static String ofText(String value) {
    String shown = SECRET.matcher(value).replaceAll("$1" + HIDDEN);
    return LOGIN.matcher(shown).replaceAll("$1" + HIDDEN);
  }

  /** True if a field's name suggests that its whole value is a secret. */
  public static boolean isSecretName(String name) {
    return name.matches("(?i).*" + NAME);
  }

  /** True if a part of the text has been masked. */
  public static boolean isMasked(String text) {
    return text.contains(HIDDEN);
  }

  /** True if a value is likely to hold a password. {@link #of} also masks what merely might. */
  public static boolean hasPassword(String key, String value) {
    if (key.equals(Variables.KEY) && !Variables.parse(value).stamps().isEmpty()) {
      return true;
    }
    return !of(key, value).equals(value)
        && (key.equals("env")
            || value.matches("(?is).*(pass(?!through)|secret|token|credential|api[_-]?key|@).*"));
  }
}
