package pivm.engine.model.outage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;

/**
 * The HA rules as they apply to each service. Services that must stay together share all their
 * rules (pve-ha-manager, src/PVE/HA/Rules.pm and Rules/ResourceAffinity.pm).
 */
final class HaAffinity {
  /** The priority of nodes that a non-strict rule doesn't list. */
  private static final int UNNAMED = -1;

  private final Map<String, Set<String>> together = new HashMap<>();
  private final Map<String, Set<String>> antiAffinity = new HashMap<>();
  private final Map<String, HaRule> nodeRules = new HashMap<>();

  HaAffinity(Inventory inventory) {
    var all = new TreeMap<>(inventory.cluster().haRules());
    HaManager manager = inventory.hosting().ha();
    if (manager != null) {
      all.keySet().removeAll(manager.droppedRules());
    }
    List<HaRule> rules = all.values().stream().filter(HaRule::enabled).toList();
    for (HaRule rule : rules) {
      if (rule.type().equals(HaRule.RESOURCE_AFFINITY) && !rule.apart()) {
        Set<String> group = withCompanions(rule.services());
        group.forEach(service -> together.put(service, group));
      }
    }
    for (HaRule rule : rules) {
      if (rule.type().equals(HaRule.NODE_AFFINITY)) {
        withCompanions(rule.services()).forEach(service -> nodeRules.put(service, rule));
      } else if (rule.apart()) {
        rule.services().forEach(service -> separate(service, rule));
      }
    }
  }

  private void separate(String service, HaRule rule) {
    for (String other : rule.services()) {
      if (!other.equals(service)) {
        for (String member : together(service)) {
          antiAffinity.computeIfAbsent(member, _ -> new HashSet<>()).add(other);
          antiAffinity.computeIfAbsent(other, _ -> new HashSet<>()).add(member);
        }
      }
    }
  }

  private Set<String> withCompanions(Set<String> services) {
    Set<String> all = new HashSet<>();
    services.forEach(service -> all.addAll(together(service)));
    return all;
  }

  /** Returns the services that must run on the same node, including this one. */
  Set<String> together(String service) {
    return together.getOrDefault(service, Set.of(service));
  }

  Set<String> antiAffinity(String service) {
    return antiAffinity.getOrDefault(service, Set.of());
  }

  /**
   * Returns the allowed nodes with the highest priority. HA doesn't fall back to nodes with a lower
   * priority.
   */
  List<String> preferred(String service, List<String> nodes) {
    HaRule rule = nodeRules.get(service);
    if (rule == null) {
      return nodes;
    }
    List<String> allowed =
        nodes.stream().filter(node -> !rule.strict() || rule.nodes().containsKey(node)).toList();
    int best = allowed.stream().mapToInt(node -> priority(rule, node)).max().orElse(UNNAMED);
    return allowed.stream().filter(node -> priority(rule, node) == best).toList();
  }

  private static int priority(HaRule rule, String node) {
    return rule.nodes().getOrDefault(node, UNNAMED);
  }
}
