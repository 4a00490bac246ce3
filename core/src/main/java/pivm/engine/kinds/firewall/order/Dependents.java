package pivm.engine.kinds.firewall.order;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;

/** Finds the owners that depend on a part of a configuration, before or after a plan. */
final class Dependents {
  private final List<FirewallState> states;
  private final SequencedSet<FirewallScope> nodes = new LinkedHashSet<>();
  private final SequencedSet<FirewallScope> everybody = new LinkedHashSet<>();
  private final Map<Part, Set<FirewallScope>> users = new HashMap<>();
  private final Map<Part, Set<Part>> references = new HashMap<>();
  private final boolean forwarding;

  Dependents(Inventory inventory, FirewallState before, FirewallState after) {
    states = List.of(before, after);
    inventory.nodes().keySet().forEach(node -> nodes.add(FirewallScope.node(node)));
    everybody.addAll(nodes);
    inventory.guests().keySet().forEach(vmid -> everybody.add(FirewallScope.guest(vmid)));
    forwarding = states.stream().anyMatch(this::filtersForwarding);
  }

  private boolean filtersForwarding(FirewallState state) {
    return nodes.stream().anyMatch(node -> state.usesNftables(node.id()))
        && state.configs().values().stream()
            .anyMatch(config ->
                !config.policy(FirewallRule.Type.FORWARD).equals(FirewallRule.ACCEPT)
                    || Part.all(config)
                        .flatMap(part -> part.rules(config).stream())
                        .anyMatch(rule -> rule.type() == FirewallRule.Type.FORWARD));
  }

  /** Returns the owners whose packets or calls some edits of a part may affect. */
  Set<FirewallScope> of(FirewallScope owner, Part part, List<FirewallEdit> edits) {
    if (owner.level() == Level.GUEST) {
      return Set.of(owner);
    }
    Set<FirewallScope> found =
        new HashSet<>(
            owner.level() != Level.CLUSTER
                ? Set.of(owner)
                : part.name().isEmpty() ? nodes : users(part));
    Set<String> switches =
        owner.level() == Level.CLUSTER ? Set.of("enable", "ebtables") : Set.of("nftables");
    if ((forwarding && found.stream().anyMatch(one -> one.vmid() == 0))
        || edits.stream()
            .anyMatch(one -> !Collections.disjoint(one.options().keySet(), switches))) {
      found.addAll(everybody);
    }
    return Collections.unmodifiableSet(found);
  }

  private Set<FirewallScope> users(Part name) {
    if (users.isEmpty()) {
      everybody.forEach(owner -> use(Part.BLACKLIST, owner));
      for (FirewallState state : states) {
        Part.all(state.cluster())
            .filter(Part::isBuiltIn)
            .forEach(part -> nodes.forEach(node -> use(part, node)));
        state
            .configs()
            .forEach((owner, config) -> {
              if (owner.level() != Level.CLUSTER) {
                Part.mentionedIn(config).forEach(part -> use(part, owner));
              }
            });
      }
    }
    return users.getOrDefault(name, Set.of());
  }

  private void use(Part part, FirewallScope owner) {
    if (users.computeIfAbsent(part, _ -> new HashSet<>()).add(owner)) {
      references.computeIfAbsent(part, this::references).forEach(inner -> use(inner, owner));
    }
  }

  private Set<Part> references(Part part) {
    Set<Part> all = new HashSet<>();
    states.forEach(state -> all.addAll(part.references(state.cluster())));
    if (part.equals(new Part(Part.Kind.SET, AddressNames.MANAGEMENT))) {
      all.add(new Part(Part.Kind.ALIAS, AddressNames.LOCAL_NETWORK));
    }
    return all;
  }
}
