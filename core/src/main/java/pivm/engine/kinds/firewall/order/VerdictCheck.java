package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.reach.Bounds;
import pivm.engine.model.reach.Chain;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.PacketSet;
import pivm.engine.model.reach.Packets;

/**
 * Checks that a state gives each packet its old or its new verdict. Only the affected filters are
 * evaluated, and equal chains only once.
 */
final class VerdictCheck {
  private static final PacketSet ALL = PacketSet.of(Packets.ALL);

  private final Inventory withoutHosts;
  private final FirewallState before;
  private final RelevantRules relevant;
  private final Map<FirewallScope, FirewallConfig> configs;
  private final Map<FirewallScope, List<Tracked>> filters = new HashMap<>();
  private final Map<FirewallRule.Type, List<Tracked>> closing =
      new EnumMap<>(FirewallRule.Type.class);
  private final Map<Chain, Bounds<PacketSet>> ends = new HashMap<>();

  /** A filter with what it accepts. */
  private static final class Tracked {
    private final Filter filter;
    private final Bounds<PacketSet> old;
    private final Bounds<PacketSet> wanted;
    private final PacketSet closes;
    private final NumberSet closedServices;
    private Bounds<PacketSet> now;

    Tracked(Filter filter, Bounds<PacketSet> old, Bounds<PacketSet> wanted) {
      this.filter = filter;
      this.old = old;
      this.wanted = wanted;
      now = old;
      closes = old.possible().minus(wanted.possible());
      closedServices = Filter.services(closes);
    }
  }

  /** Packets that get a verdict that they have neither before nor after the plan. */
  record Fault(Filter filter, PacketSet packets, boolean accepted) {}

  /** What a move would do. */
  static final class Outcome {
    private final Map<Tracked, Bounds<PacketSet>> accepted = new LinkedHashMap<>();
    final List<Fault> faults = new ArrayList<>();

    /** The owners that have closed the other end of a connection whose near end the move opens. */
    final Set<FirewallScope> reliesOn = new HashSet<>();

    private final Runnable move;

    private Outcome(Runnable move) {
      this.move = move;
    }

    /** Notes that the move is made. */
    void keep() {
      move.run();
      accepted.forEach((tracked, packets) -> tracked.now = packets);
    }
  }

  /**
   * @param affected the owners whose packets may be affected by any move
   */
  VerdictCheck(
      Inventory inventory,
      FirewallState before,
      FirewallState after,
      Collection<FirewallScope> affected,
      RelevantRules relevant) {
    this.relevant = relevant;
    configs = reduced(before);

    this.before = before;
    withoutHosts = inventory.withGuests(new TreeMap<>()).withNodes(new TreeMap<>());
    ClusterNetwork old = network(configs);
    ClusterNetwork wanted = network(reduced(after));
    for (FirewallScope owner : affected) {
      for (Filter filter : Filter.of(owner, inventory)) {
        var tracked =
            new Tracked(filter, accepted(filter, old, ends), accepted(filter, wanted, ends));
        filters.computeIfAbsent(owner, _ -> new ArrayList<>()).add(tracked);
        if (!tracked.closes.isEmpty()) {
          closing.computeIfAbsent(filter.direction(), _ -> new ArrayList<>()).add(tracked);
        }
      }
    }
  }

  private Bounds<PacketSet> accepted(
      Filter filter, ClusterNetwork network, Map<Chain, Bounds<PacketSet>> known) {
    return filter.chains(network).stream()
        .map(chain ->
            Objects.requireNonNullElseGet(
                ends.get(chain), () -> known.computeIfAbsent(chain, Chain::accepted)))
        .reduce((one, two) -> one.with(two, PacketSet::and))
        .orElse(Bounds.exactly(ALL));
  }

  private Map<FirewallScope, FirewallConfig> reduced(FirewallState state) {
    var all = new HashMap<>(state.configs());
    all.replaceAll((_, config) -> relevant.of(config));
    return all;
  }

  private ClusterNetwork network(Map<FirewallScope, FirewallConfig> all) {
    return ClusterNetwork.onceLoaded(
        withoutHosts, new FirewallState(all, before.unread(), before.nodes(), before.sdn()));
  }

  /** Evaluates a move that leaves an owner with a configuration. */
  Outcome of(FirewallScope owner, FirewallConfig next, Set<FirewallScope> affected) {
    FirewallConfig reduced = relevant.of(next);
    var outcome = new Outcome(() -> configs.put(owner, reduced));
    FirewallConfig present = Objects.requireNonNull(configs.put(owner, reduced));
    evaluate(network(configs), affected, outcome);
    configs.put(owner, present);
    return outcome;
  }

  private void evaluate(ClusterNetwork network, Set<FirewallScope> affected, Outcome outcome) {
    var known = new HashMap<Chain, Bounds<PacketSet>>();

    for (FirewallScope owner : affected) {
      for (Tracked one : filters.getOrDefault(owner, List.of())) {
        Bounds<PacketSet> next = accepted(one.filter, network, known);
        if (!next.equals(one.now)) {
          outcome.accepted.put(one, next);
        }
      }
    }
    outcome.accepted.forEach((one, next) -> {
      if (!next.equals(one.wanted)) {
        check(one, next, Bounds::certain, outcome);
        check(one, next, Bounds::possible, outcome);
      }
      checkOtherEnds(one, next.possible(), outcome);
    });
    outcome.faults.removeIf(fault -> fault.packets.isEmpty());
  }

  private static void check(
      Tracked one,
      Bounds<PacketSet> next,
      Function<Bounds<PacketSet>, PacketSet> bound,
      Outcome outcome) {
    PacketSet opened = bound.apply(next).minus(bound.apply(one.now));
    PacketSet closed = bound.apply(one.now).minus(bound.apply(next));
    outcome.faults.add(
        new Fault(
            one.filter, opened.minus(bound.apply(one.old)).minus(bound.apply(one.wanted)), true));
    outcome.faults.add(
        new Fault(
            one.filter, closed.and(bound.apply(one.old)).and(bound.apply(one.wanted)), false));
  }

  /** A ban that moves from one end of a connection to the other must arrive before it leaves. */
  private void checkOtherEnds(Tracked one, PacketSet next, Outcome outcome) {
    FirewallRule.Type direction = one.filter.direction();
    List<Tracked> others =
        closing.get(
            direction == FirewallRule.Type.IN ? FirewallRule.Type.OUT : FirewallRule.Type.IN);
    if (others == null || direction == FirewallRule.Type.FORWARD) {
      return;
    }
    PacketSet opened = next.minus(one.now.possible()).minus(one.old.possible());
    NumberSet services = Filter.services(opened);
    for (Tracked other : opened.isEmpty() ? List.<Tracked>of() : others) {
      if (other.closedServices.overlaps(services)
          && !other.filter.owner().equals(one.filter.owner())) {
        PacketSet near = one.filter.with(other.filter, opened);
        PacketSet far = other.filter.with(one.filter, other.closes);
        if (Filter.services(near).overlaps(Filter.services(far))) {
          NumberSet open =
              Filter.services(far.and(outcome.accepted.getOrDefault(other, other.now).possible()));
          outcome.reliesOn.add(other.filter.owner());
          outcome.faults.add(
              new Fault(
                  one.filter,
                  near.and(
                      PacketSet.of(new Packets(open, NumberSet.ALL, NumberSet.ALL, NumberSet.ALL))),
                  true));
        }
      }
    }
  }
}
