package pivm.engine.model.outage;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;

/**
 * The HA rules as they apply to each service. Services that must stay together share all their
 * rules (pve-ha-manager, src/PVE/HA/Rules.pm and Rules/ResourceAffinity.pm).
 */
public final class HaAffinity {
  /** The priority of nodes that a non-strict rule doesn't prefer. */
  private static final int UNNAMED = -1;

  private final Map<String, Set<String>> together = new HashMap<>();
  private final Map<String, Set<String>> antiAffinity = new HashMap<>();
  private final Map<String, HaRule> nodeRules = new HashMap<>();

  private final SortedMap<String, HaRule> named;

  public HaAffinity(Inventory inventory) {
    var all = new TreeMap<>(inventory.cluster().haRules());
    HaManager manager = inventory.hosting().ha();
    if (manager != null) {
      all.keySet().removeAll(manager.droppedRules());
    }
    all.values().removeIf(rule -> !rule.enabled());
    named = all;
    Collection<HaRule> rules = all.values();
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
  public Set<String> together(String service) {
    return together.getOrDefault(service, Set.of(service));
  }

  /** True if a rule keeps the service with others, or apart from them. */
  public boolean tiesToOthers(String service) {
    return together.containsKey(service) || antiAffinity.containsKey(service);
  }

  /** Returns the name of the rule that names a service's nodes; empty if there is none. */
  public String nodeRule(String service) {
    return name(rule -> rule.equals(nodeRules.get(service)));
  }

  /** Returns the name of a rule that keeps two services apart; empty if there is none. */
  public String apartRule(String one, String other) {
    return name(rule ->
        rule.apart()
            && !Collections.disjoint(rule.services(), together(one))
            && !Collections.disjoint(rule.services(), together(other)));
  }

  private String name(Predicate<HaRule> wanted) {
    return named.entrySet().stream()
        .filter(one -> wanted.test(one.getValue()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("");
  }

  /** Returns the services that must run on other nodes than this one. */
  public Set<String> antiAffinity(String service) {
    return antiAffinity.getOrDefault(service, Set.of());
  }

  /**
   * Returns the allowed nodes with the highest priority. HA doesn't fall back to nodes with a lower
   * priority.
   */
  public List<String> preferred(String service, List<String> nodes) {
    HaRule rule = nodeRules.get(service);
    if (rule == null) {
      return nodes;
    }
    List<String> allowed =
        nodes.stream().filter(node -> !rule.strict() || rule.prefers(node)).toList();
    int best = allowed.stream().mapToInt(node -> priority(rule, node)).max().orElse(UNNAMED);
    return allowed.stream().filter(node -> priority(rule, node) == best).toList();
  }

  private static int priority(HaRule rule, String node) {
    return rule.prefers(node) ? rule.nodes().getOrDefault(node, 0) : UNNAMED;
  }
}
