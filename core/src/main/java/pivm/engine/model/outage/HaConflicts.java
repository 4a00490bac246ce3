package pivm.engine.model.outage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import pivm.engine.model.inventory.HaRule;

/**
 * Finds the HA rules that Proxmox refuses, or ignores if they exist (pve-ha-manager, {@code
 * check_feasibility} in src/PVE/HA/Rules.pm).
 */
public final class HaConflicts {
  private final SortedMap<String, HaRule> rules;
  private final Map<String, SortedSet<String>> byService = new HashMap<>();
  private final SortedMap<String, String> found = new TreeMap<>();

  private HaConflicts(SortedMap<String, HaRule> all) {
    rules = new TreeMap<>(all);
    rules.values().removeIf(rule -> !rule.enabled());
    rules.forEach((id, rule) ->
        rule.services()
            .forEach(service -> byService.computeIfAbsent(service, _ -> new TreeSet<>()).add(id)));
  }

  /** Returns a reason for each rule that contradicts another. */
  public static SortedMap<String, String> between(SortedMap<String, HaRule> rules) {
    var conflicts = new HaConflicts(rules);
    conflicts.rules.forEach(conflicts::check);
    return conflicts.found;
  }

  /** Also finds the rules that have too few guests, or too many for this number of nodes. */
  public static SortedMap<String, String> of(SortedMap<String, HaRule> rules, int nodes) {
    SortedMap<String, String> found = between(rules);
    rules.forEach((id, rule) -> {
      int guests = rule.services().size();
      if (rule.enabled() && !rule.ofNodes() && guests < 2) {
        found.put(id, "a resource-affinity rule needs at least two guests");
      } else if (rule.enabled() && rule.apart() && guests > nodes) {
        found.put(id, "it keeps " + guests + " guests apart, which is more than there are nodes");
      }
    });
    return found;
  }

  private SortedMap<String, HaRule> touching(Set<String> services, Predicate<HaRule> wanted) {
    var touching = new TreeMap<String, HaRule>();
    services.forEach(service ->
        Objects.requireNonNull(byService.get(service))
            .forEach(id -> touching.put(id, Objects.requireNonNull(rules.get(id)))));
    touching.values().removeIf(wanted.negate());
    return touching;
  }

  private void check(String id, HaRule rule) {
    SortedMap<String, HaRule> placing = touching(rule.services(), HaRule::ofNodes);
    if (rule.ofNodes()) {
      if (placing.size() > 1) {
        conflict(id, placing.keySet(), "a guest can only be in one node-affinity rule");
      }
    } else if (placing.values().stream()
        .anyMatch(one -> Set.copyOf(one.nodes().values()).size() > 1)) {
      conflict(
          id,
          placing.keySet(),
          "guests that are kept together or apart can't have nodes with different priorities");
    } else if (rule.apart()) {
      long nodes =
          placing.values().stream()
              .flatMap(one -> one.nodes().keySet().stream())
              .distinct()
              .count();
      long guests =
          placing.values().stream()
              .flatMap(one -> one.services().stream())
              .filter(service -> rule.services().contains(service))
              .distinct()
              .count();
      // The number of nodes that a negative rule leaves is unknown here.
      if (nodes < guests && placing.values().stream().noneMatch(HaRule::negative)) {
        conflict(id, placing.keySet(), "guests that are kept apart need a node each");
      }
    } else {
      together(id, rule);
    }
  }

  private void together(String id, HaRule rule) {
    var group = new HashSet<>(rule.services());
    for (int size = 0; size != group.size(); ) {
      size = group.size();
      touching(group, one -> !one.ofNodes() && !one.apart())
          .values()
          .forEach(one -> group.addAll(one.services()));
    }
    Set<String> placing = touching(group, HaRule::ofNodes).keySet();
    if (placing.size() > 1) {
      conflict(
          id, placing, "guests that are kept together can't be in different node-affinity rules");
    }
    Set<String> parting =
        touching(
                group,
                one -> one.apart() && one.services().stream().filter(group::contains).count() > 1)
            .keySet();
    if (!parting.isEmpty()) {
      conflict(id, parting, "guests can't be kept both together and apart");
    }
  }

  private void conflict(String id, Set<String> others, String reason) {
    var all = new TreeSet<>(others);
    all.add(id);
    all.forEach(one ->
        found.putIfAbsent(one, "the rules " + String.join(" and ", all) + " conflict: " + reason));
  }
}
