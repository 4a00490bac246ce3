package pivm.proxmox.config;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Masks secrets in config values before they are shown. Some keys contain text for other programs,
 * which may include passwords: {@code args: -object secret,id=disk,data=…}.
 */
public final class RedactedValue {
  /** Stands in the place of a secret. */
  public static final String HIDDEN = "(hidden)";

  private static final Set<String> HANDED_ON = Set.of("args", "entrypoint", "lxc");

  /**
   * Matches the options and variables that merely might be passwords. In QEMU options, a double
   * comma is an escaped comma and doesn't end the value.
   */
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)((?:[\\w.:-]*(?:pass|secret|token|credential|api_?key)[\\w.:-]*|\\b(?:data|value|string|key))"
              + "\\s*=\\s*)(?:[^,\\s\\x00]|,,)+");

  /** Only a null character ends the value of a container's variable. */
  private static final Pattern VARIABLE = Pattern.compile("(?<![^\\x00])(\\w+)=[^\\x00]+");

  private RedactedValue() {}

  /**
   * Returns the value with possible secrets masked.
   *
   * @param key a guest's config key
   */
  public static String of(String key, String value) {
    if (key.equals("env")) {
      return handedOn(
          VARIABLE
              .matcher(Variables.masked(value))
              .replaceAll(one ->
                  Matcher.quoteReplacement(
                      SecretText.isName(one.group(1)) || SECRET.matcher(one.group()).lookingAt()
                          ? one.group(1) + "=" + HIDDEN
                          : one.group())));
    }
    return HANDED_ON.contains(key) ? handedOn(value) : value;
  }

  private static String handedOn(String value) {
    return SECRET.matcher(SecretText.masked(value)).replaceAll("$1" + HIDDEN);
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
            || SecretText.isIn(value)
            || value.matches("(?is).*(pass(?!through)|secret|token|credential|api[_-]?key).*"));
  }
}
