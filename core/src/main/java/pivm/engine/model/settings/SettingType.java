package pivm.engine.model.settings;

import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.config.WordList;

/** The type of a setting's value. */
public sealed interface SettingType {

  /**
   * Returns the reason why a value is invalid, as a sentence fragment; null if the value is valid.
   */
  @Nullable String fault(String text);

  /** Any non-empty text. */
  record Text() implements SettingType {
    @Override
    public @Nullable String fault(String text) {
      return text.isBlank() ? "it must not be empty" : null;
    }
  }

  /** An integer within a range. */
  record Whole(int least, int most) implements SettingType {
    @Override
    public @Nullable String fault(String text) {
      try {
        int number = Integer.parseInt(text);
        if (number >= least && number <= most) {
          return null;
        }
      } catch (NumberFormatException notANumber) {
        // This case is handled below, with the same message.
      }
      return "it must be a whole number from " + least + " to " + most;
    }
  }

  /** IP addresses and networks. */
  record Networks() implements SettingType {
    @Override
    public @Nullable String fault(String text) {
      return !WordList.split(text).isEmpty()
              && WordList.split(text).stream()
                  .allMatch(one -> Subnet.address(one) != null || Subnet.parse(one) != null)
          ? null
          : "it must be an address or a network such as 10.0.9.0/24, or several separated by commas";
    }
  }

  /** True or false. */
  record Flag() implements SettingType {
    @Override
    public @Nullable String fault(String text) {
      return List.of("true", "false", "1", "0").contains(text) ? null : "it must be true or false";
    }
  }

  /** One of several words. */
  record Choice(List<String> words) implements SettingType {
    @Override
    public @Nullable String fault(String text) {
      return words.contains(text) ? null : "it must be " + String.join(" or ", words);
    }
  }

  /** A duration: {@code 90s}, {@code 2m}, {@code 24h}, {@code 7d}. */
  record Duration() implements SettingType {
    private static final Pattern FORM = Pattern.compile("[0-9]{1,6}[smhd]");

    @Override
    public @Nullable String fault(String text) {
      return FORM.matcher(text).matches()
          ? null
          : "it must be a duration such as 90s, 2m, 24h or 7d";
    }

    public static java.time.Duration read(String text) {
      long amount = Long.parseLong(text.substring(0, text.length() - 1));
      return switch (text.charAt(text.length() - 1)) {
        case 's' -> java.time.Duration.ofSeconds(amount);
        case 'm' -> java.time.Duration.ofMinutes(amount);
        case 'h' -> java.time.Duration.ofHours(amount);
        default -> java.time.Duration.ofDays(amount);
      };
    }
  }

  /** An absolute path. */
  record AbsolutePath() implements SettingType {
    private static final Pattern FORM = Pattern.compile("(/[A-Za-z0-9._@+-]+)+");

    @Override
    public @Nullable String fault(String text) {
      return FORM.matcher(text).matches() && !text.contains("/..")
          ? null
          : "it must be an absolute path of letters, digits and . _ @ + -";
    }
  }

  /** A systemd unit name without its suffix. */
  record Unit() implements SettingType {
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9][A-Za-z0-9:_.-]{0,100}");

    @Override
    public @Nullable String fault(String text) {
      return FORM.matcher(text).matches() ? null : "it must be a unit name without the suffix";
    }
  }

  /** A systemd calendar expression. */
  record Calendar() implements SettingType {
    @Override
    public @Nullable String fault(String text) {
      try {
        CalendarExpression.parse(text, ZoneOffset.UTC);
        return null;
      } catch (IllegalArgumentException wrong) {
        return String.valueOf(wrong.getMessage());
      }
    }
  }

  /** The address of the Proxmox API, or the addresses of several nodes in the same cluster. */
  record Endpoint() implements SettingType {
    private static final Pattern FORM =
        severalOf("https://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+])(:[0-9]{1,5})?/?");

    @Override
    public @Nullable String fault(String text) {
      return FORM.matcher(text).matches()
          ? null
          : "it must be an address such as https://pve-01:8006, or several separated by"
              + " commas";
    }
  }

  /** SHA-256 fingerprints of certificates, with or without colons. */
  record Fingerprint() implements SettingType {
    private static final Pattern FORM =
        severalOf("(([0-9A-Fa-f]{2}:){31}[0-9A-Fa-f]{2}|[0-9A-Fa-f]{64})");

    @Override
    public @Nullable String fault(String text) {
      return FORM.matcher(text).matches()
          ? null
          : "it must be a SHA-256 fingerprint: 32 pairs of hexadecimal digits";
    }
  }

  /** A reference to a secret: {@code env:NAME}, {@code file:PATH}, {@code systemd:NAME}. */
  record Secret() implements SettingType {
    private static final Pattern FORM = Pattern.compile("(env|file|systemd):.+");

    @Override
    public @Nullable String fault(String text) {
      return FORM.matcher(text).matches()
          ? null
          : "secrets are not allowed here; use a reference to the secret instead: env:NAME, file:PATH or"
              + " systemd:NAME";
    }
  }

  /** The address of a database without its password, or a reference to a secret address. */
  record DatabaseUrl() implements SettingType {
    @Override
    public @Nullable String fault(String text) {
      if (new Secret().fault(text) == null) {
        return null;
      }
      try {
        return DatabaseAddress.parse(text).hasPassword()
            ? "it must not contain a password; set store.password to env:NAME, file:PATH or systemd:NAME"
            : null;
      } catch (IllegalArgumentException wrong) {
        return String.valueOf(wrong.getMessage());
      }
    }
  }

  private static Pattern severalOf(String one) {
    return Pattern.compile(one + "([,\\s]+" + one + ")*");
  }
}
