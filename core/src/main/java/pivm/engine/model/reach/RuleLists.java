package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallBackend;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallRule.Field;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.RuleCheck;
import pivm.engine.model.firewall.RuleService;

/** Turns the rule lists that apply on one node into matches. Not thread-safe. */
public final class RuleLists {
  private final FirewallState state;
  private final AddressNames names;
  private final boolean nftables;
  private final Map<String, List<Match>> groups = new HashMap<>();

  /** What is known about the rules of guests without names of their own; many have the same. */
  private Map<Use, List<Match>> shared = new HashMap<>();

  private record Use(FirewallRule rule, int number, FirewallRule.Type type) {}

  RuleLists(FirewallState state, NumberSet subnet, FirewallBackend backend) {
    this.state = state;
    nftables = backend != FirewallBackend.IPTABLES;
    names = new AddressNames(state.cluster(), state.sdn().sets(), subnet, backend);
  }

  /**
   * Shares what is known about guests' rules with the same node in another state, if names mean the
   * same there.
   */
  void shareWith(RuleLists other) {
    if (definitions().equals(other.definitions())) {
      shared = other.shared;
    }
  }

  private List<Object> definitions() {
    FirewallConfig cluster = state.cluster();
    return List.of(cluster.aliases(), cluster.ipsets(), cluster.dormantEntries(), state.sdn());
  }

  public AddressNames names() {
    return names;
  }

  /**
   * Returns the matches of an owner's rules of one type.
   *
   * @param inbound true if the destination is the own address, false if the source is
   * @param behind returns the peers whose packets use an interface
   */
  public List<Match> of(
      FirewallScope scope,
      FirewallRule.Type type,
      boolean inbound,
      Function<String, Bounds<NumberSet>> behind) {
    return of(scope, state.config(scope), type, inbound, behind);
  }

  /**
   * @param config the owner's, with the members that Proxmox adds to its IP sets
   */
  List<Match> of(
      FirewallScope scope,
      FirewallConfig config,
      FirewallRule.Type type,
      boolean inbound,
      Function<String, Bounds<NumberSet>> behind) {
    AddressNames known = scope.level() == Level.GUEST ? names.in(config) : names;
    boolean plain =
        scope.level() == Level.GUEST
            && config.aliases().isEmpty()
            && config.ipsets().isEmpty()
            && config.dormant().isEmpty();
    String list =
        scope.level() == Level.GUEST
            ? ""
            : scope.level() == Level.CLUSTER ? "cluster " : scope + ", ";
    List<Match> all = new ArrayList<>();
    int number = 0;
    for (FirewallRule rule : config.rules()) {
      number++;
      if ((rule.type() == type || rule.type() == FirewallRule.Type.GROUP)
          && !(type == FirewallRule.Type.FORWARD && rule.has(Field.INTERFACE))) {
        Function<Use, List<Match>> evaluate =
            use ->
                !counts(rule, config, scope.level(), known)
                    ? List.of()
                    : rule.type() == FirewallRule.Type.GROUP
                        ? group(rule.action(), type, inbound)
                        : enforced(rule, list + "rule " + use.number, inbound, known);
        var use = new Use(rule, number, type);
        List<Match> its =
            plain && rule.type() != FirewallRule.Type.GROUP
                ? shared.computeIfAbsent(use, evaluate)
                : evaluate.apply(use);
        all.addAll(
            rule.has(Field.INTERFACE)
                ? limited(its, behind.apply(rule.get(Field.INTERFACE)))
                : its);
      }
    }
    return all;
  }

  private boolean counts(
      FirewallRule rule, FirewallConfig config, @Nullable Level level, AddressNames known) {
    return rule.enabled()
        && (nftables || !config.dormant().contains(rule))
        && RuleCheck.problem(rule, level, known) == null;
  }

  private static List<Match> limited(List<Match> matches, Bounds<NumberSet> peers) {
    NumberSet unsure = peers.possible().minus(peers.certain());
    return matches.stream()
        .flatMap(
            one -> Stream.of(one.withPeers(peers.certain()), one.withPeers(unsure).unless(true)))
        .filter(one -> !one.packets().peers().isEmpty())
        .toList();
  }

  /** Returns no matches if the group doesn't exist. */
  public List<Match> group(String name, FirewallRule.Type type, boolean inbound) {
    return groups.computeIfAbsent(
        name + " " + type + inbound,
        _ -> {
          FirewallConfig.Group group = state.cluster().groups().get(name);
          List<Match> all = new ArrayList<>();
          int number = 0;
          for (FirewallRule rule : group == null ? List.<FirewallRule>of() : group.rules()) {
            number++;
            if (rule.type() == type && counts(rule, state.cluster(), null, names)) {
              all.addAll(enforced(rule, "group " + name + ", rule " + number, inbound, names));
            }
          }
          return all;
        });
  }

  /**
   * nftables ignores {@code -dport} for ICMP. In a macro's part for ICMP, it also leaves out the
   * addresses of the other family, instead of the part (proxmox-firewall, src/rule.rs {@code
   * handle_match}).
   */
  private List<Match> enforced(
      FirewallRule rule, String place, boolean inbound, AddressNames known) {
    if (!nftables
        || RuleService.of(rule).stream().allMatch(one -> one.family().equals(NumberSet.ALL))) {
      return matches(rule, place, inbound, known);
    }
    List<Match> all = new ArrayList<>();
    for (RuleService service : RuleService.of(rule.with(Field.PORT, ""))) {
      FirewallRule read =
          MaintainedSet.withEnds(
              rule,
              end ->
                  end.startsWith("+")
                          || Objects.requireNonNull(known.resolve(end)).overlaps(service.family())
                      ? end
                      : "");
      Match match = match(read, service, place, inbound, known);
      all.add(new Match(match.packets(), match.action(), match.certain(), place, rule));
    }
    return all;
  }

  /** Returns the matches of a valid rule, one for each part of its macro. */
  public static List<Match> matches(
      FirewallRule rule, String place, boolean inbound, AddressNames known) {
    return RuleService.of(rule).stream()
        .map(service -> match(rule, service, place, inbound, known))
        .toList();
  }

  private static Match match(
      FirewallRule rule, RuleService service, String place, boolean inbound, AddressNames known) {
    NumberSet own = known.resolve(rule.get(inbound ? Field.DESTINATION : Field.SOURCE));
    NumberSet peers = known.resolve(rule.get(inbound ? Field.SOURCE : Field.DESTINATION));

    NumberSet family = rule.macro().equals("DHCPv6") ? Addresses.V6 : service.family();
    var packets =
        new Packets(
            service.services(),
            service.sources(),
            own == null ? NumberSet.ALL : own,
            peers == null ? family : peers.and(family));
    return new Match(packets, rule.action(), own != null && peers != null, place, rule);
  }

  static Match policy(FirewallConfig config, FirewallRule.Type type, String owner) {
    return new Match(
        Packets.ALL,
        config.policy(type),
        true,
        owner + "policy " + config.policy(type),
        null,
        true);
  }

  /**
   * Only iptables gives the set {@code blacklist} a meaning. It also drops an IPv6 neighbour's
   * answers to neighbour discovery, so connections to it usually fail too.
   *
   * @param near the addresses that the filtered host reaches without a router
   */
  List<Match> blacklist(String node, boolean inbound, NumberSet near) {
    NumberSet listed = names.set("blacklist").and(inbound ? NumberSet.ALL : near.and(Addresses.V6));
    return listed.isEmpty() || state.usesNftables(node)
        ? List.of()
        : List.of(
            Match.drop(Packets.ALL.withPeers(listed), "the IP set blacklist")
                .unless(!inbound || state.unread().containsKey(FirewallScope.node(node))));
  }
}
