package pivm.engine.model.backup;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.CachedPatterns;

/**
 * How many backups of a guest Proxmox keeps on a storage: the value of {@code prune-backups}
 * (pve-storage {@code Plugin.pm}, {@code validate_prune_backups}). A count of 0 means that the rule
 * isn't used; if no rule is used, all backups are kept.
 */
public record Retention(int last, int hourly, int daily, int weekly, int monthly, int yearly) {
  public static final Retention KEEP_ALL = new Retention(0, 0, 0, 0, 0, 0);

  /** The name of the field, in jobs and storages alike. */
  public static final String FIELD = "prune-backups";

  private static final String ALL = "keep-all";
  private static final List<String> COUNTS =
      List.of(
          "keep-last", "keep-hourly", "keep-daily", "keep-weekly", "keep-monthly", "keep-yearly");

  /**
   * Parses a value such as {@code keep-last=3,keep-monthly=12}.
   *
   * @throws IllegalArgumentException if Proxmox would refuse it; the message contains the reason
   */
  public static Retention parse(String text) {
    Map<String, Integer> given = new HashMap<>();
    for (String part : text.split(",", -1)) {
      if (part.isBlank()) {
        continue;
      }
      int equals = part.indexOf('=');
      String key = equals < 0 ? part : part.substring(0, equals);
      String value = equals < 0 ? "" : part.substring(equals + 1);
      if (!key.equals(ALL) && !COUNTS.contains(key)) {
        throw new IllegalArgumentException(
            "'" + key + "' is not one of " + String.join(", ", COUNTS) + ", " + ALL);
      }
      if (given.put(key, key.equals(ALL) ? flag(value) : count(key, value)) != null) {
        throw new IllegalArgumentException(key + " is given twice");
      }
    }
    int[] kept = COUNTS.stream().mapToInt(key -> given.getOrDefault(key, 0)).toArray();
    var retention = new Retention(kept[0], kept[1], kept[2], kept[3], kept[4], kept[5]);
    if (given.getOrDefault(ALL, 0) == 1 && !retention.keepsAll()) {
      throw new IllegalArgumentException(ALL + " can't be combined with a number to keep");
    }
    return retention;
  }

  /** Parses a value from the cluster; null if it is null or invalid. */
  public static @Nullable Retention read(@Nullable String text) {
    try {
      return text == null ? null : parse(text);
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }

  private static int flag(String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "1", "on", "yes", "true" -> 1;
      case "0", "off", "no", "false" -> 0;
      default -> throw new IllegalArgumentException(ALL + " must be 1 or 0");
    };
  }

  private static int count(String key, String value) {
    if (!CachedPatterns.matches("\\+?\\d+", value)) {
      throw new IllegalArgumentException(key + " needs a whole number, as in " + key + "=3");
    }
    return value.length() > 9 ? Integer.MAX_VALUE : Integer.parseInt(value);
  }

  /** Returns true if nothing is ever pruned. */
  public boolean keepsAll() {
    return equals(KEEP_ALL);
  }

  /** True if no rule keeps fewer backups than the same rule of another retention. */
  public boolean keepsAsMany(Retention other) {
    return keepsAll()
        || (!other.keepsAll()
            && last >= other.last
            && hourly >= other.hourly
            && daily >= other.daily
            && weekly >= other.weekly
            && monthly >= other.monthly
            && yearly >= other.yearly);
  }

  /** {@code the last 3, 7 daily}, or {@code all backups}. */
  public String words() {
    return keepsAll()
        ? "all backups"
        : toString()
            .replaceAll("keep-(\\w+)=(\\d+)", "$2 $1")
            .replace(",", ", ")
            .replaceFirst("(\\d+) last", "the last $1");
  }

  /** Returns the value in Proxmox's form, without the rules that aren't used. */
  @Override
  public String toString() {
    int[] kept = {last, hourly, daily, weekly, monthly, yearly};
    var text = new StringJoiner(",").setEmptyValue(ALL + "=1");
    for (int i = 0; i < kept.length; i++) {
      if (kept[i] > 0) {
        text.add(COUNTS.get(i) + "=" + kept[i]);
      }
    }
    return text.toString();
  }
}
