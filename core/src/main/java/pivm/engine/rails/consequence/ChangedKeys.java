package pivm.engine.rails.consequence;

import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.proxmox.config.GuestConfig;

/** Finds the config keys that a plan changes, so that questions about other keys can be skipped. */
final class ChangedKeys {
  /** The keys that are changed most often. No question depends on them. */
  private static final Set<String> HARMLESS =
      Set.of(
          "description",
          "tags",
          "name",
          "hostname",
          "onboot",
          "startup",
          "protection",
          "parent",
          "memory",
          "swap",
          "balloon",
          "cpulimit",
          "cpuunits");

  private ChangedKeys() {}

  static Set<String> of(GuestConfig before, GuestConfig after) {
    if (before.equals(after)) {
      return Set.of();
    }
    SortedMap<String, String> was = before.nextValues();
    SortedMap<String, String> will = after.nextValues();
    return Stream.concat(was.keySet().stream(), will.keySet().stream())
        .filter(key -> !HARMLESS.contains(key) && !Objects.equals(was.get(key), will.get(key)))
        .collect(Collectors.toSet());
  }
}
