package pivm.engine.model.settings;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * A setting.
 *
 * @param section the setting's section in {@code variables.json}
 * @param name the setting's name in that section; upper case in sections from PIVM's first version
 * @param value the accepted type
 * @param otherwise the default value; null if there is none
 * @param help one-line description
 */
public record SettingKey(
    String section, String name, SettingType value, @Nullable String otherwise, String help) {
  /** The full name: {@code rails.ramHeadroomPercent}. */
  public String path() {
    return section + "." + name;
  }

  /** The environment variable: {@code PIVM_RAILS_RAM_HEADROOM_PERCENT}. */
  public String variable() {
    String words = name.equals(name.toUpperCase(Locale.ROOT)) ? name : separated(name);
    return "PIVM_" + section.toUpperCase(Locale.ROOT) + "_" + words.toUpperCase(Locale.ROOT);
  }

  private static String separated(String camel) {
    var words = new StringBuilder();
    boolean inWord = false;
    for (int i = 0; i < camel.length(); i++) {
      char letter = camel.charAt(i);
      if (inWord && letter >= 'A' && letter <= 'Z') {
        words.append('_');
      }
      words.append(letter);
      inWord = (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9');
    }
    return words.toString();
  }

  /** Returns true if the value is secret and must not be shown. */
  public boolean secret() {
    return value instanceof SettingType.Secret || value instanceof SettingType.DatabaseUrl;
  }

  /**
   * This method is implemented explicitly, because the one that Java generates for a record is slow
   * on first use.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SettingKey key && section.equals(key.section) && name.equals(key.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  /** Returns the environment variables for this setting, in order of precedence. */
  public List<String> variables() {
    String shortName = shortVariable();
    return shortName == null ? List.of(variable()) : List.of(shortName, variable());
  }

  /**
   * Returns the short name that other programs rely on: PIVM_ENDPOINT, PIVM_TOKEN,
   * PIVM_FINGERPRINT.
   */
  private @Nullable String shortVariable() {
    return switch (path()) {
      case "proxmox.endpoint" -> "PIVM_ENDPOINT";
      case "proxmox.token" -> "PIVM_TOKEN";
      case "proxmox.fingerprint" -> "PIVM_FINGERPRINT";
      default -> null;
    };
  }

  /** Returns a valid value as it is written in {@code variables.json}. */
  public Json json(String text) {
    return switch (value()) {
      case SettingType.Whole _ -> Json.of(Long.parseLong(text));
      case SettingType.Flag _ -> Json.of(text.equals("true") || text.equals("1"));
      case SettingType.Secret _ -> Json.object().put("secret", text).build();
      default -> Json.of(text);
    };
  }
}
