package pivm.engine.rails.prediction;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.proxmox.ApiCall;

/** The effects of operations on the firewall's configuration. Not thread-safe. */
final class FirewallEffects {
  private FirewallState before;
  private final Map<FirewallScope, FirewallConfig> known = new HashMap<>();
  private final Map<FirewallScope, String> unknown = new HashMap<>();

  FirewallEffects(FirewallState before) {
    this.before = before;
  }

  FirewallState state() {
    if (known.isEmpty() && unknown.isEmpty()) {
      return before;
    }
    FirewallState after = before.with(known, unknown);
    var switched = new HashSet<>(before.unbridged().nodes());
    known.keySet().stream()
        .filter(scope -> scope.level() == FirewallScope.Level.NODE)
        .map(FirewallScope::id)
        .filter(node -> before.usesNftables(node) && !after.usesNftables(node))
        .forEach(switched::add);
    return after.withUnbridged(new FirewallState.Unbridged(before.unbridged().cards(), switched));
  }

  void apply(Operation operation) {
    FirewallScope guest = FirewallScope.guest(operation.vmid());
    switch (operation) {
      case FirewallOperation change when !change.only().isEmpty() ->
          unknown.putIfAbsent(guest, "only a part of it is declared");
      case FirewallOperation change -> put(change.scope(), change.after());
      case Operation.Destroy _ -> put(guest, FirewallConfig.EMPTY);
      case Operation.Create create when create.restores() ->
          unknown.put(guest, "it comes from a backup");
      case Operation.Clone clone -> copy(FirewallScope.guest(clone.source()), guest);
      case ReattachOperation reattach
          when reattach.step().equals(GuestAttachment.Kind.FIREWALL_RULE.step()) -> {
        known.remove(guest);
        unknown.remove(guest);
      }
      case ObjectOperation write when SdnEffects.changesLayout(write) ->
          before =
              before.withAddresses(
                  before.nodes(),
                  before.sdn().with(SdnEffects.after(before.sdn().layout(), write)));
      default -> {}
    }
  }

  private void put(FirewallScope scope, FirewallConfig config) {
    known.put(scope, config);
    unknown.remove(scope);
  }

  private void copy(FirewallScope source, FirewallScope clone) {
    if (unknown.containsKey(source)
        || (!known.containsKey(source) && before.unread().containsKey(source))) {
      unknown.put(clone, "it comes from " + source + ", whose firewall is unknown");
    } else {
      put(clone, known.getOrDefault(source, before.config(source)));
    }
  }

  /** Activates the calls that were staged on a node. */
  void networkApplied(String node, List<ApiCall> calls) {
    var nodes = new HashMap<>(before.nodes());
    nodes.computeIfPresent(node, (_, old) -> NodeAddressEffects.after(old, calls));
    before = before.withAddresses(nodes, before.sdn());
  }
}
