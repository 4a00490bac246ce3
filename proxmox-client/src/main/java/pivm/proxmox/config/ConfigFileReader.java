package pivm.proxmox.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/** Parses a config file line by line. */
final class ConfigFileReader {
  static final String ENVIRONMENT = "lxc.environment.runtime";

  private static final Set<String> SPECIAL = Set.of("special:cloudinit", "special:fleecing");
  private static final Pattern SNAPSHOT = Pattern.compile("[a-zA-Z][a-zA-Z0-9_-]+");
  private static final Pattern RAW = Pattern.compile("(lxc\\.[a-z0-9_.-]+)(?::|\\s*=) ?(.*)");

  private final GuestType type;
  private final boolean readsSnapshots;
  private final SectionBuilder current = new SectionBuilder();
  private @Nullable SectionBuilder pending;
  private final TreeMap<String, SectionBuilder> special = new TreeMap<>();
  private final TreeMap<String, SectionBuilder> snapshots = new TreeMap<>();
  private @Nullable SectionBuilder now = current;

  ConfigFileReader(GuestType type, boolean readsSnapshots) {
    this.type = type;
    this.readsSnapshots = readsSnapshots;
  }

  GuestConfigFile read(byte[] content) {
    String text = new String(content, StandardCharsets.UTF_8);
    for (int at = 0; at < text.length(); ) {
      // A section that is skipped lasts until the next header.
      int end = text.indexOf(now == null && text.charAt(at) != '[' ? "\n[" : "\n", at);
      end = end < 0 ? text.length() : end;
      if (now != null || text.charAt(at) == '[') {
        line(text.substring(at, end > at && text.charAt(end - 1) == '\r' ? end - 1 : end));
      }
      at = end + 1;
    }
    return file(ConfigDigest.ofFile(content));
  }

  private void line(String line) {
    if (line.isBlank()) {
      return;
    }
    if (line.charAt(0) == '[') {
      int end = line.indexOf(']');
      if (end > 0 && line.substring(end + 1).isBlank()) {
        now = section(line.substring(1, end));
      }
    } else if (now != null) {
      now.line(line, type);
    }
  }

  /**
   * Returns the section that a header starts; null if the header is unknown, since Proxmox skips
   * such sections.
   */
  private @Nullable SectionBuilder section(String name) {
    if (name.equalsIgnoreCase(type == GuestType.QEMU ? "PENDING" : "pve:pending")) {
      var waiting = new SectionBuilder();
      pending = waiting;
      return waiting;
    }
    if (type == GuestType.QEMU && SPECIAL.contains(name)) {
      return special.computeIfAbsent(
          name.substring(name.indexOf(':') + 1), _ -> new SectionBuilder());
    }
    return readsSnapshots && SNAPSHOT.matcher(name).matches()
        ? snapshots.computeIfAbsent(name, _ -> new SectionBuilder())
        : null;
  }

  private GuestConfigFile file(ConfigDigest digest) {
    return new GuestConfigFile(
        type,
        current.section(),
        pending == null ? null : pending.section(),
        sections(special),
        sections(snapshots),
        digest);
  }

  private static SortedMap<String, ConfigSection> sections(Map<String, SectionBuilder> built) {
    var sections = new TreeMap<String, ConfigSection>();
    built.forEach((name, building) -> sections.put(name, building.section()));
    return sections;
  }

  private static final class SectionBuilder {
    private final TreeMap<String, String> values = new TreeMap<>();
    private final List<String> description = new ArrayList<>();
    private final List<String> environment = new ArrayList<>();
    private final List<ConfigSection.RawLine> raw = new ArrayList<>();

    void line(String line, GuestType type) {
      if (line.startsWith("#")) {
        description.add(PercentEscapes.decode(line.substring(1)));
        return;
      }
      if (type == GuestType.LXC && line.startsWith("lxc.")) {
        Matcher rawLine = RAW.matcher(line);
        if (rawLine.matches()) {
          raw(rawLine.group(1), rawLine.group(2));
        }
        return;
      }
      int colon = line.indexOf(':');
      if (colon > 0 && isKey(line, colon)) {
        boolean blank = colon + 1 < line.length() && line.charAt(colon + 1) == ' ';
        key(line.substring(0, colon), line.substring(blank ? colon + 2 : colon + 1));
      }
    }

    /**
     * Accepts lower-case letters, dashes and underscores, followed by digits. This method avoids a
     * regular expression because it runs for every line of every guest.
     */
    private static boolean isKey(String line, int end) {
      int at = 0;
      while (at < end && isKeyLetter(line.charAt(at))) {
        at++;
      }
      boolean started = at > 0 && Character.isLowerCase(line.charAt(0));
      while (at < end && line.charAt(at) >= '0' && line.charAt(at) <= '9') {
        at++;
      }
      return started && at == end;
    }

    private static boolean isKeyLetter(char c) {
      return (c >= 'a' && c <= 'z') || c == '_' || c == '-';
    }

    private void raw(String key, String value) {
      if (key.equals(ENVIRONMENT)) {
        environment.add(value);
      } else {
        raw.add(new ConfigSection.RawLine(key, value));
      }
    }

    private void key(String key, String value) {
      if (key.equals("description")) {
        description.add(PercentEscapes.decode(value));
      } else {
        values.put(key, value);
      }
    }

    ConfigSection section() {
      return new ConfigSection(
          values, description.isEmpty() ? null : String.join("\n", description), environment, raw);
    }
  }
}
