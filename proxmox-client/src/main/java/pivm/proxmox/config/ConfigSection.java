package pivm.proxmox.config;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A section of a guest's config file.
 *
 * @param values raw values by key
 * @param description decoded, with line feeds; null if not set
 * @param environment {@code NAME=VALUE} pairs for a container's processes
 * @param raw a container's raw LXC settings, in order
 */
public record ConfigSection(
    SortedMap<String, String> values,
    @Nullable String description,
    List<String> environment,
    List<RawLine> raw) {

  /** A setting that Proxmox passes to LXC unchanged. */
  public record RawLine(String key, String value) {}

  public ConfigSection {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    environment = List.copyOf(environment);
    raw = List.copyOf(raw);
  }

  /** The raw LXC settings as text. */
  public String rawText() {
    var text = new StringBuilder();
    for (RawLine line : raw) {
      text.append(line.key()).append(": ").append(line.value()).append('\n');
    }
    return text.toString();
  }
}
