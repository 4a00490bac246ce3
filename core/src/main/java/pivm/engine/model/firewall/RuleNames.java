package pivm.engine.model.firewall;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import pivm.engine.text.PackagedText;

/** The macros, protocols, ports and ICMP types that rules may name. */
final class RuleNames {
  private static final Map<String, NavigableMap<String, String>> BY_KIND = read();

  private RuleNames() {}

  /** Returns the values of a kind in {@code names.txt}, by name in any letter case. */
  static NavigableMap<String, String> of(String kind) {
    return Objects.requireNonNull(BY_KIND.get(kind));
  }

  /** Returns a name as Proxmox spells it; an unknown one is returned unchanged. */
  static String spelled(String kind, String name) {
    return of(kind).containsKey(name) ? Objects.requireNonNull(of(kind).floorKey(name)) : name;
  }

  private static Map<String, NavigableMap<String, String>> read() {
    var byKind = new HashMap<String, NavigableMap<String, String>>();
    for (String line : PackagedText.of(RuleNames.class, "names.txt").split("\n")) {
      if (!line.startsWith("#")) {
        String[] words = line.split(" ", 3);
        byKind
            .computeIfAbsent(words[0], _ -> new TreeMap<>(String.CASE_INSENSITIVE_ORDER))
            .put(words[1], words[2]);
      }
    }
    return byKind;
  }
}
