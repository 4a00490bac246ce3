package pivm.engine.model.inventory;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * A container's raw {@code lxc.} lines, as {@code key: value}. Keys repeat, and their order counts.
 */
public final class RawLines {
  private static final Pattern LINE =
      Pattern.compile("(?s)\\s*(lxc\\.[a-z0-9_.-]+)(?::|\\s*=)(.*)");

  private RawLines() {}

  /** Returns a line in the spelling that PIVM compares; null if it isn't a raw line. */
  public static @Nullable String normal(String line) {
    Matcher parts = LINE.matcher(line);
    return parts.matches() ? (parts.group(1) + ": " + parts.group(2).strip()).strip() : null;
  }

  public static String key(String line) {
    return line.split(":", 2)[0];
  }

  public static String value(String line) {
    return line.substring(line.indexOf(':') + 1).strip();
  }

  public static boolean mapsIds(String line) {
    return Set.of("lxc.idmap", "lxc.id_map").contains(key(line));
  }

  /** Splits a value of {@link GuestConfig#RAW}. */
  public static List<String> all(@Nullable String text) {
    return text == null ? List.of() : text.lines().map(String::strip).toList();
  }

  /** Returns the lines that an entry can manage: all but those of {@link ImageMark}. */
  public static List<String> own(@Nullable String text) {
    return all(text).stream().filter(line -> !ImageMark.RAW_KEYS.contains(key(line))).toList();
  }

  public static List<String> own(GuestConfig config) {
    return own(config.value(GuestConfig.RAW));
  }

  /** Returns all lines of a config, with these in place of its {@link #own}. */
  public static List<String> replaced(GuestConfig config, List<String> own) {
    return Stream.concat(
            all(config.value(GuestConfig.RAW)).stream()
                .filter(line -> ImageMark.RAW_KEYS.contains(key(line))),
            own.stream())
        .toList();
  }

  /** Returns the value of {@link GuestConfig#RAW}; null if there are no lines. */
  public static @Nullable String text(List<String> lines) {
    return lines.isEmpty() ? null : String.join("\n", lines) + "\n";
  }

  public static Setting setting(List<String> lines) {
    String text = text(lines);
    return text == null ? new Setting.Unset() : Setting.of(text);
  }

  /** Returns the lines that an entry declares; null if it leaves them alone. */
  public static @Nullable List<String> declared(DesiredGuest entry) {
    Setting setting = entry.settings().get(GuestConfig.RAW);
    return setting == null
        ? null
        : setting instanceof Setting.Value(String text) ? all(text) : List.of();
  }

  /** True for a container's entry that reports added settings, but has no lines to compare. */
  public static boolean lacks(DesiredGuest entry) {
    return entry.type() == GuestType.LXC
        && entry.others() != DesiredGuest.Others.IGNORE
        && declared(entry) == null
        && !entry.ignored().contains(GuestConfig.RAW);
  }

  /** Returns the lines that such an entry's guest has; null if there are none. */
  public static @Nullable String undeclared(DesiredGuest entry, ObservedGuest guest) {
    return lacks(entry) && guest.config() != null ? text(own(guest.config())) : null;
  }

  /** Returns a config that has exactly these lines. */
  public static GuestConfig in(GuestConfig config, List<String> lines) {
    var values = new TreeMap<>(config.values());
    values.compute(GuestConfig.RAW, (_, _) -> text(lines));
    return new GuestConfig(config.type(), config.fileDigest(), values, config.pending());
  }

  public static String digest(List<String> lines) {
    return TextDigest.of(String.join("\n", lines), 16);
  }

  /** Returns the ranges of the id map, in a form that can be compared. */
  public static List<String> idMap(List<String> lines) {
    return lines.stream()
        .filter(RawLines::mapsIds)
        .map(line -> value(line).replaceAll("\\s+", " "))
        .sorted()
        .toList();
  }
}
