package pivm.simulator.state;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import pivm.simulator.json.Doc;

/**
 * Settings that don't affect the rest of the simulation: they are stored as rows in tables, and
 * each table is named after its API path.
 */
public final class Settings {
  private final Map<String, Map<String, Doc>> tables = new HashMap<>();

  /** Returns the rows of a table by key. Read-only. */
  public Map<String, Doc> rows(String name) {
    return tables.getOrDefault(name, Map.of());
  }

  /** Returns the rows of a table by key. Mutable. */
  public Map<String, Doc> table(String name) {
    return tables.computeIfAbsent(name, n -> new LinkedHashMap<>());
  }

  /** Replaces the rows of a table. */
  public void replace(String name, Map<String, Doc> rows) {
    tables.put(name, new LinkedHashMap<>(rows));
  }

  /** Deletes a table and all tables below its path. */
  public void drop(String name) {
    tables.keySet().removeIf(table -> isWithin(table, name));
  }

  /** Copies a table and all tables below its path. */
  public void copy(String from, String to) {
    for (String name : List.copyOf(tables.keySet())) {
      if (isWithin(name, from)) {
        Map<String, Doc> rows = new LinkedHashMap<>();
        rows(name).forEach((key, row) -> rows.put(key, new Doc().putAll(row)));
        tables.put(to + name.substring(from.length()), rows);
      }
    }
  }

  private static boolean isWithin(String table, String name) {
    return table.equals(name) || table.startsWith(name + "/");
  }
}
