package pivm.simulator.api.firewall;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Lines;
import pivm.simulator.json.Doc;

/** A macro with the values that it fixes, such as {@code proto=tcp dport=22}. */
record Macro(String name, String description, String values, String ipv6Values) {
  private static final Map<String, Macro> ALL = load();

  private static Map<String, Macro> load() {
    Map<String, Macro> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line : Lines.of("macros.tsv")) {
      String[] cells = line.split("\t");
      all.put(cells[0], new Macro(cells[0], cells[1], cells[2], cells[cells.length - 1]));
    }
    return all;
  }

  static @Nullable Macro named(String name) {
    return ALL.get(name);
  }

  static List<Doc> list() {
    return ALL.values().stream()
        .map(macro -> Doc.of("macro", macro.name).put("descr", macro.description))
        .toList();
  }

  /** Returns the pairs for an IP version, which is 0 if the rule has none. */
  List<String> fixes(int version) {
    String pairs = version == 6 || (version == 0 && values.isEmpty()) ? ipv6Values : values;
    return pairs.isEmpty() ? List.of() : List.of(pairs.split(" "));
  }
}
