package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.FirewallBackend;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.LoadFailures;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.RuleCheck;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * Finds the rules and IP set entries that Proxmox can't use. iptables skips each of them. nftables
 * only skips a rule with an unknown alias, IP set or macro; other errors make its whole update fail
 * (proxmox-firewall, src/rule.rs {@code from_config_rule}, src/object.rs).
 */
final class RuleFaults {
  static final String DORMANT =
      "the file defines the name further down, until the next change to that firewall reorders it";

  private final FirewallState state;
  private final AddressNames cluster;
  private final Map<String, List<String>> unloadableByGroup = new HashMap<>();

  /**
   * @param list the security group's name, or {@code +} and the IP set's; empty for the owner's
   *     rules
   */
  record Fault(String list, String place, String why, boolean stopsNftables) {}

  RuleFaults(FirewallState state) {
    this.state = state;
    cluster = new AddressNames(state.cluster(), state.sdn().sets(), NumberSet.NONE);
  }

  List<Fault> of(FirewallScope scope) {
    FirewallConfig config = state.config(scope);
    AddressNames names = scope.vmid() == 0 ? cluster : cluster.in(config);
    List<Fault> all = new ArrayList<>(rules(scope, "", config.rules(), names));
    config.groups().forEach((name, group) -> all.addAll(rules(scope, name, group.rules(), names)));
    config
        .ipsets()
        .forEach((name, set) -> {
          for (FirewallConfig.Entry entry : set.entries()) {
            boolean invalid = names.member(entry.cidr()).isEmpty();
            if (invalid || config.isDormant(name, entry)) {
              all.add(
                  new Fault(
                      "+" + name,
                      entry.cidr() + " in the IP set " + name,
                      invalid ? "it is neither an address nor an alias" : DORMANT,
                      invalid));
            }
          }
        });
    return all;
  }

  /**
   * Returns why a node with iptables can't load its rules; empty if nothing that was read says so.
   */
  String stoppingIptables(String node, Collection<ObservedGuest> guests) {
    Stream<FirewallScope> own =
        state.config(FirewallScope.node(node)).isOn("enable", true)
            ? Stream.of(FirewallScope.CLUSTER, FirewallScope.node(node))
            : Stream.empty();
    return Stream.of(
            LoadFailures.ofClusterSets(
                state.cluster(), Optional.ofNullable(state.nodes().get(node)).stream().toList())
                .stream(),
            own.flatMap(this::unloadable),
            guests.stream()
                .filter(guest -> guest.node().equals(node) && stopsIptables(guest))
                // Not everybody who sees the reason may see that guest.
                .map(_ ->
                    "a guest has a rule or IP set that it refuses; see journalctl -u pve-firewall"))
        .flatMap(reasons -> reasons)
        .findFirst()
        .map(why -> "iptables on " + node + " can't load any rules: " + why)
        .orElse("");
  }

  /**
   * True if a configuration makes nftables' whole update fail on an older version: before
   * proxmox-firewall 1.2.3, an unknown name or a {@code #} in a rule's comment does; before 1.2.0,
   * also a name without its scope.
   */
  boolean stopsOlderNftables(FirewallScope scope, ProxmoxVersion version) {
    if (!version.isBefore(new ProxmoxVersion(9, 1, 19))) {
      return false;
    }
    FirewallConfig config = state.config(scope);
    boolean needsScopes = FirewallBackend.nftables(version) == FirewallBackend.EARLY_NFTABLES;
    return of(scope).stream().anyMatch(fault -> !fault.why().equals(DORMANT))
        || Stream.concat(
                config.rules().stream(),
                config.groups().values().stream().flatMap(group -> group.rules().stream()))
            .anyMatch(
                rule -> rule.comment().contains("#") || (needsScopes && hasUnscopedName(rule)));
  }

  private static boolean hasUnscopedName(FirewallRule rule) {
    return Stream.of(rule.get(FirewallRule.Field.SOURCE), rule.get(FirewallRule.Field.DESTINATION))
        .anyMatch(text -> AddressNames.Reference.of(text) != null && !text.contains("/"));
  }

  private boolean stopsIptables(ObservedGuest guest) {
    FirewallScope scope = FirewallScope.guest(guest.vmid());
    return !LoadFailures.ofSets(state.config(scope), state.cluster()).isEmpty()
        || (state.config(scope).isOn("enable", false)
            && unloadable(scope).findAny().isPresent()
            && NetworkCard.of(guest.config()).stream().anyMatch(NetworkCard::firewall));
  }

  private Stream<String> unloadable(FirewallScope scope) {
    FirewallConfig config = state.config(scope);
    return Stream.concat(
        unloadable(config.rules(), scope.level(), scope.vmid() == 0 ? cluster : cluster.in(config)),
        config.rules().stream()
            .filter(rule -> rule.enabled() && rule.type() == FirewallRule.Type.GROUP)
            .flatMap(rule -> unloadableInGroup(rule.action()).stream()));
  }

  private List<String> unloadableInGroup(String name) {
    FirewallConfig.Group group = state.cluster().groups().get(name);
    return group == null
        ? List.of()
        : unloadableByGroup.computeIfAbsent(
            name, _ -> unloadable(group.rules(), null, cluster).toList());
  }

  private static Stream<String> unloadable(
      List<FirewallRule> rules, FirewallScope.@Nullable Level level, AddressNames names) {
    return rules.stream()
        .filter(rule -> rule.enabled() && rule.type() != FirewallRule.Type.FORWARD)
        .flatMap(rule ->
            Stream.ofNullable(LoadFailures.of(rule))
                .filter(_ -> RuleCheck.problem(rule, level, names) == null));
  }

  private List<Fault> rules(
      FirewallScope scope, String group, List<FirewallRule> rules, AddressNames names) {
    List<Fault> all = new ArrayList<>();
    for (int i = 0; i < rules.size(); i++) {
      FirewallRule rule = rules.get(i);
      FirewallScope.Level level = group.isEmpty() ? scope.level() : null;
      String why = problem(rule, level, names);
      if (rule.enabled() && (why != null || state.config(scope).dormant().contains(rule))) {
        String place =
            (group.isEmpty() ? "" : "group " + group + ", ")
                + "rule "
                + (i + 1)
                + " ("
                + rule.withComment("")
                + ")";
        all.add(
            why == null
                ? new Fault(group, place, DORMANT, false)
                : new Fault(group, place, why, problem(withoutNames(rule), level, names) != null));
      }
    }
    return all;
  }

  private @Nullable String problem(
      FirewallRule rule, FirewallScope.@Nullable Level level, AddressNames names) {
    return rule.type() == FirewallRule.Type.GROUP
            && !state.cluster().groups().containsKey(rule.action())
        ? "there is no security group " + rule.action()
        : RuleCheck.problem(rule, level, names);
  }

  private static FirewallRule withoutNames(FirewallRule rule) {
    var rest = new FirewallRule(true, rule.type(), rule.action(), "", rule.fields(), "");
    for (FirewallRule.Field field :
        List.of(FirewallRule.Field.SOURCE, FirewallRule.Field.DESTINATION)) {
      rest = AddressNames.Reference.of(rule.get(field)) == null ? rest : rest.with(field, "");
    }
    return rest;
  }
}
