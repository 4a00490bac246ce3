package pivm.engine.model.inventory;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An HA affinity rule.
 *
 * @param type {@code node-affinity} or {@code resource-affinity}
 * @param services the rule's service IDs ({@code vm:100})
 * @param nodes the priority of each node, for node affinity
 * @param strict true if the services may run only on these nodes
 * @param apart true if the services must run on different nodes; false if on the same one
 * @param enabled false if HA ignores the rule
 */
public record HaRule(
    String type,
    SortedSet<String> services,
    SortedMap<String, Integer> nodes,
    boolean strict,
    boolean apart,
    boolean enabled) {
  public static final String NODE_AFFINITY = "node-affinity";
  public static final String RESOURCE_AFFINITY = "resource-affinity";

  public HaRule {
    services = Collections.unmodifiableSortedSet(new TreeSet<>(services));
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
  }
}
