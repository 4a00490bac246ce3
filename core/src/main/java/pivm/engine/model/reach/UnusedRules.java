package pivm.engine.model.reach;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;

/**
 * Reports the rules of some hosts that have no effect, because of an error or a switch.
 *
 * @param remarks gets an owner's name, and what is wrong with its rules
 */
record UnusedRules(ClusterNetwork network, BiConsumer<String, String> remarks) {
  void report(List<Host> hosts) {
    hosts.forEach(this::switchedOff);
    FirewallState state = network.state();
    if (state.isOff() || state.unread().containsKey(FirewallScope.CLUSTER)) {
      return;
    }
    var faults = new RuleFaults(state);
    var used = new HashSet<>(List.of("+blacklist"));
    var nftables = new HashSet<String>();
    for (Host host : hosts) {
      if (host.endpoints().stream().anyMatch(network::filters)) {
        String node = host.endpoints().getFirst().node();
        faults
            .of(scope(host))
            .forEach(fault -> fault(host.subject().name(), fault, state.usesNftables(node)));
        collectLists(state.config(scope(host)).rules(), used);
        if (!host.subject().address().isGuest() && used.addAll(List.of("", "+management"))) {
          collectLists(state.cluster().rules(), used);
        }
      }
      host.endpoints().stream()
          .map(Endpoint::node)
          .filter(state::usesNftables)
          .forEach(nftables::add);
    }
    faults.of(FirewallScope.CLUSTER).stream()
        .filter(
            fault -> used.contains(fault.list()) || (fault.stopsNftables() && !nftables.isEmpty()))
        .forEach(fault -> fault("cluster", fault, !nftables.isEmpty()));
    neighbours(nftables, faults);
  }

  /** With nftables, one owner's error concerns everything on its node. */
  private void neighbours(Set<String> nodes, RuleFaults faults) {
    var owners = new LinkedHashMap<FirewallScope, String>();
    nodes.forEach(node -> owners.put(FirewallScope.node(node), node));
    network.inventory().guests().values().stream()
        .filter(guest -> nodes.contains(guest.node()))
        .forEach(guest -> owners.put(FirewallScope.guest(guest.vmid()), guest.asSubject().name()));
    owners
        .keySet()
        .removeIf(scope -> !network.state().config(scope).isOn("enable", scope.vmid() == 0));
    owners.forEach((scope, name) ->
        faults.of(scope).stream()
            .filter(RuleFaults.Fault::stopsNftables)
            .forEach(fault -> fault(name, fault, true)));
  }

  private void fault(String owner, RuleFaults.Fault fault, boolean nftables) {
    if (nftables && fault.why().equals(RuleFaults.DORMANT)) {
      return;
    }
    remarks.accept(
        owner,
        (nftables && fault.stopsNftables() ? "nftables fails on " : "Proxmox skips ")
            + fault.place()
            + ": "
            + fault.why());
  }

  /** Adds the security groups and IP sets that rules name. */
  private void collectLists(List<FirewallRule> rules, Set<String> used) {
    for (FirewallRule rule : rules) {
      FirewallConfig.Group group = network.state().cluster().groups().get(rule.action());
      if (group != null && rule.enabled() && used.add(rule.action())) {
        collectLists(group.rules(), used);
      }
      rule.fields().values().stream()
          .filter(one -> one.startsWith("+"))
          .forEach(set -> used.add(set.replace("dc/", "")));
    }
  }

  private void switchedOff(Host host) {
    FirewallScope scope = scope(host);
    FirewallConfig config = network.state().config(scope);
    if (config.rules().stream().noneMatch(FirewallRule::enabled)) {
      return;
    }
    String name = host.subject().name();
    if (network.state().isOff()) {
      remarks.accept(name, "the rules have no effect while the cluster's firewall is off");
    }
    if (!config.isOn("enable", scope.vmid() == 0)) {
      remarks.accept(
          name,
          "the rules have no effect while the "
              + (scope.vmid() == 0 ? "node" : "guest")
              + "'s firewall is off");
    }
    host.endpoints().stream()
        .flatMap(one -> Stream.ofNullable(one.settings()))
        .filter(card -> !card.firewall())
        .forEach(card ->
            remarks.accept(
                name, "the rules have no effect on " + card.key() + ", which lacks firewall=1"));
  }

  private static FirewallScope scope(Host host) {
    return host.subject().address().isGuest()
        ? FirewallScope.guest(host.subject().address().vmid())
        : FirewallScope.node(host.subject().name());
  }
}
