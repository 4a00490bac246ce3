package pivm.engine.kinds.firewall;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallRule.Field;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.RuleSpelling;
import pivm.engine.model.reach.Match;
import pivm.engine.model.reach.PacketSet;
import pivm.engine.model.reach.Packets;
import pivm.engine.model.reach.RuleLists;

/**
 * Finds the rules of a list that can never match. A rule with an unknown name hides nothing but its
 * own repetition.
 */
final class DeadRules {
  private final AddressNames names;
  private final AddressNames clusterNames;
  private final FirewallConfig cluster;

  /** What earlier rules match, by direction and interface. */
  private final Map<String, Matched> earlier = new HashMap<>();

  private final Map<List<?>, Integer> first = new HashMap<>();

  /**
   * A union in parts of 1, 2, 4, … rules, because adding to a single set would copy it each time.
   */
  private static final class Matched {
    private final List<PacketSet> parts = new ArrayList<>();
    private int count;

    void add(PacketSet packets) {
      PacketSet merged = packets;
      for (int i = Integer.numberOfTrailingZeros(++count); i > 0; i--) {
        merged = merged.or(parts.removeLast());
      }
      parts.add(merged);
    }
  }

  private DeadRules(AddressNames names, AddressNames clusterNames, FirewallConfig cluster) {
    this.names = names;
    this.clusterNames = clusterNames;
    this.cluster = cluster;
  }

  /** Returns the reasons, by position from 0. */
  static SortedMap<Integer, String> in(
      List<FirewallRule> rules,
      AddressNames names,
      AddressNames clusterNames,
      FirewallConfig cluster) {
    var check = new DeadRules(names, clusterNames, cluster);
    var dead = new TreeMap<Integer, String>();
    for (int i = 0; i < rules.size(); i++) {
      String reason = rules.get(i).enabled() ? check.next(rules.get(i), i) : null;
      if (reason != null) {
        dead.put(i, reason);
      }
    }
    return dead;
  }

  /**
   * Leaves out the sets whose members come and go, or aren't all in the configuration, so that they
   * count as unknown.
   */
  static FirewallConfig certain(FirewallConfig config) {
    var sets = new HashMap<>(config.ipsets());
    sets.remove(AddressNames.MANAGEMENT);
    sets.keySet().removeIf(name -> name.startsWith(AddressNames.IP_FILTER));
    MaintainedSet.in(config).forEach(set -> sets.remove(set.name()));
    sets.values()
        .removeIf(set ->
            set.entries().stream()
                .anyMatch(one ->
                    AddressNames.Reference.of(one.cidr())
                            instanceof AddressNames.Reference(_, _, String alias)
                        && !config.aliases().containsKey(alias.toLowerCase(Locale.ROOT))));
    return config.withIpsets(sets);
  }

  private @Nullable String next(FirewallRule rule, int index) {
    Integer same = first.putIfAbsent(RuleSpelling.meaning(rule.withComment("")), index);
    if (same != null) {
      return "it repeats rule " + (same + 1);
    }
    String card = rule.get(Field.INTERFACE);
    if (rule.type() != FirewallRule.Type.GROUP) {
      return add(rule, card, names);
    }
    FirewallConfig.Group group = cluster.groups().get(rule.action());
    List<FirewallRule> inner =
        group == null ? List.of() : group.rules().stream().filter(FirewallRule::enabled).toList();
    boolean hidden = !inner.isEmpty();
    for (FirewallRule one : inner) {
      hidden &= add(one, card, clusterNames) != null;
    }
    return hidden ? "earlier rules decide all packets of its group" : null;
  }

  private @Nullable String add(FirewallRule rule, String card, AddressNames known) {
    FirewallRule widest =
        MaintainedSet.withEnds(rule, end -> resolved(end, known) == null ? "" : end)
            .with(Field.INTERFACE, "");
    if (rule.type() == FirewallRule.Type.GROUP || RuleSpelling.problem(widest, null) != null) {
      return null;
    }
    for (Field end : MaintainedSet.ENDS) {
      if (NumberSet.NONE.equals(resolved(widest.get(end), known))) {
        return widest.get(end) + " is empty";
      }
    }
    List<Packets> packets = new ArrayList<>();
    for (Match match : RuleLists.matches(widest, "", true, known)) {
      Packets all = match.packets();
      Stream.of(Addresses.V4, Addresses.V6)
          .filter(family -> all.own().overlaps(family) && all.peers().overlaps(family))
          .forEach(family ->
              packets.add(
                  new Packets(
                      all.services(),
                      all.sourcePorts(),
                      all.own().and(family),
                      all.peers().and(family))));
    }
    if (packets.isEmpty()) {
      return "it mixes IPv4 and IPv6";
    }
    Matched own = earlier.computeIfAbsent(rule.type() + card, _ -> new Matched());
    List<PacketSet> before =
        Stream.of(own, earlier.getOrDefault(rule.type().name(), own))
            .distinct()
            .flatMap(one -> one.parts.stream())
            .toList();
    if (packets.stream().allMatch(one -> isCovered(one, before))) {
      return "earlier rules decide all its packets";
    }
    if (widest.equals(rule.with(Field.INTERFACE, ""))) {
      packets.forEach(one -> own.add(PacketSet.of(one)));
    }
    return null;
  }

  /** Looking up two corners settles nearly all rules without a subtraction. */
  private static boolean isCovered(Packets packets, List<PacketSet> sets) {
    return hasCorner(packets, sets, NumberSet::first)
        && hasCorner(packets, sets, NumberSet::last)
        && (sets.stream()
                .anyMatch(set ->
                    set.peers().on(packets.services()).stream()
                        .flatMap(byPort -> byPort.on(packets.sourcePorts()).stream())
                        .flatMap(byOwn -> byOwn.on(packets.own()).stream())
                        .allMatch(peers -> peers.covers(packets.peers())))
            || sets.stream().reduce(PacketSet.of(packets), PacketSet::minus).isEmpty());
  }

  private static boolean hasCorner(
      Packets packets, List<PacketSet> sets, Function<NumberSet, BigInteger> end) {
    return sets.stream()
        .anyMatch(set ->
            set.peers()
                .at(end.apply(packets.services()))
                .at(end.apply(packets.sourcePorts()))
                .at(end.apply(packets.own()))
                .has(end.apply(packets.peers())));
  }

  /** Returns null if the addresses are unknown. */
  static @Nullable NumberSet resolved(String end, AddressNames known) {
    try {
      return known.resolve(end);
    } catch (IllegalArgumentException unknown) {
      return null;
    }
  }
}
