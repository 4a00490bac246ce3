package pivm.simulator.settings;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import pivm.simulator.config.Lines;
import pivm.simulator.state.Settings;

/** All row types, read from {@code tables.txt}. */
public final class Tables {
  private static final List<Table> ALL = read();

  private Tables() {}

  /** Returns the tables in the order in which the file lists them. */
  public static List<Table> all() {
    return ALL;
  }

  /** Returns the table for a path. */
  public static Table of(String path) {
    return ALL.stream().filter(table -> table.path().equals(path)).findFirst().orElseThrow();
  }

  /** Populates a new cluster with the rows that every cluster has. */
  public static void fill(Settings settings) {
    ALL.forEach(table -> table.fill(settings));
  }

  private static List<Table> read() {
    Map<String, Map<String, String>> blocks = new LinkedHashMap<>();
    Map<String, String> rules = Map.of();
    for (String line : Lines.of("tables.txt")) {
      if (!line.startsWith(" ")) {
        rules = new LinkedHashMap<>();
        blocks.put(line, rules);
        continue;
      }
      String rule = line.strip();
      int space = rule.indexOf(' ');
      String value = rule.substring(space + 1);
      rules.put(rule.substring(0, space), value);
    }
    List<Table> tables = new ArrayList<>();
    blocks.forEach((path, own) -> tables.add(new Table(path, own)));
    for (var table : tables) {
      tables.stream().filter(table::isBelow).forEach(table::parent);
    }
    return tables;
  }
}
