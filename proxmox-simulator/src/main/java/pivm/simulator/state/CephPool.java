package pivm.simulator.state;

import java.util.Map;
import java.util.TreeMap;

/** A pool of the simulated Ceph. */
public final class CephPool {
  private final Map<String, String> options =
      new TreeMap<>(
          Map.of(
              "size",
              "3",
              "min_size",
              "2",
              "pg_num",
              "32",
              "pg_autoscale_mode",
              "on",
              "crush_rule",
              "replicated_rule"));

  /**
   * Its settings by Ceph's names. {@code k} makes it erasure-coded, {@code stored} is the bytes
   * that belong to no storage, and {@code fs} the CephFS that uses it.
   */
  public Map<String, String> options() {
    return options;
  }

  public long number(String name) {
    return Long.parseLong(options.getOrDefault(name, "0"));
  }

  /** The option {@code pg_num_target} makes a pool one that still splits or merges. */
  public long targetGroups() {
    return number(options.containsKey("pg_num_target") ? "pg_num_target" : "pg_num");
  }

  public boolean isCoded() {
    return options.containsKey("k");
  }

  /** Sets a value like {@code ceph osd pool set}; false if Ceph refuses it. */
  public boolean set(String name, String value) {
    boolean valid =
        switch (name) {
          case "size" -> Long.parseLong(value) > 1;
          case "min_size" ->
              Long.parseLong(value) <= number("size") && Long.parseLong(value) >= number("k");
          case "pg_num" -> Long.parseLong(value) >= number("pg_num_min");
          case "pg_num_min" -> Long.parseLong(value) <= targetGroups();
          case "application" -> options.getOrDefault(name, value).equals(value);
          default -> true;
        };
    if (valid) {
      options.put(name, value);
      options.remove(name, "0");
      if (name.equals("size")) {
        options.put("min_size", "2");
      } else if (name.equals("pg_num")) {
        options.put(name, Long.toString(number(name)));
        options.remove("pg_num_target");
      }
    }
    return valid;
  }
}
