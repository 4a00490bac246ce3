package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Subject;

/**
 * Finds the connections that differ between two states. Only pairs with a host whose rules or
 * addresses differ are evaluated. Guests that go away are left out. A new guest is listed as a
 * receiver if it is filtered, and as a sender where its address gains something.
 */
public final class ConnectionChanges {
  private static final int MOST_REASONS = 3;

  private final ClusterNetwork before;
  private final ClusterNetwork after;
  private final NumberSet taken;
  private final boolean sameForIncoming;
  private boolean sameSenders;
  private final boolean sameForOutgoing;
  private final List<SourcePorts> choices;
  private final List<ConnectionChange> found = new ArrayList<>();

  /** The services that any differing rule is about; no other connection can change. */
  private final Set<NumberSet> concerned = new HashSet<>();

  private record Line(RowChanges.Change change, String card, List<String> reasons) {}

  private ConnectionChanges(ClusterNetwork before, ClusterNetwork after) {
    this.before = before;
    this.after = after;
    choices = SourcePorts.in(before.state(), after.state());
    taken = before.taken().or(after.taken());
    sameForIncoming =
        shared(before.state(), FirewallRule.Type.OUT)
            .equals(shared(after.state(), FirewallRule.Type.OUT));
    sameForOutgoing =
        shared(before.state(), FirewallRule.Type.IN)
            .equals(shared(after.state(), FirewallRule.Type.IN));
  }

  public static List<ConnectionChange> between(ClusterNetwork before, ClusterNetwork after) {
    var changes = new ConnectionChanges(before, after);
    changes.find();
    return changes.found;
  }

  private void find() {
    Map<Boolean, List<Host>> receivers =
        after.hosts().stream().collect(Collectors.partitioningBy(host -> differs(host, true)));
    List<Host> senders = after.hosts().stream().filter(host -> differs(host, false)).toList();
    sameSenders = senders.isEmpty() && before.taken().equals(after.taken());
    new Pass(after.hosts(), true, Senders.NONE)
        .over(
            receivers.getOrDefault(true, List.of()).stream()
                .filter(host -> !isNew(host) || host.endpoints().stream().anyMatch(after::filters))
                .toList());
    if (!senders.isEmpty()) {
      new Pass(senders, true, Senders.at(NumberSet.ALL))
          .over(receivers.getOrDefault(false, List.of()));
      new Pass(List.of(), false, Senders.NONE)
          .over(senders.stream().filter(host -> !isNew(host)).toList());
    }
  }

  private boolean isNew(Host host) {
    return before.host(host.subject().address()) == null;
  }

  private Host former(Host host) {
    return former(host, before);
  }

  /** Returns a host as it was; for a new one, its addresses without a firewall. */
  static Host former(Host host, ClusterNetwork before) {
    Host was = before.host(host.subject().address());
    return was != null
        ? was
        : new Host(host.subject(), host.endpoints().stream().map(Endpoint::unfiltered).toList());
  }

  private boolean differs(Host host, boolean inbound) {
    NumberSet services = differingServices(host, inbound);
    concerned.add(services);
    return !services.isEmpty();
  }

  private NumberSet differingServices(Host host, boolean inbound) {
    if (!host.equals(before.host(host.subject().address()))
        || (!inbound && !before.translatesAs(after, host))) {
      return NumberSet.ALL;
    }
    NumberSet services = NumberSet.NONE;
    for (Endpoint endpoint :
        hasSameConfig(host, inbound) ? List.<Endpoint>of() : host.endpoints()) {
      List<Chain> was = before.chains(endpoint, inbound);
      List<Chain> will = after.chains(endpoint, inbound);
      if (was.size() != will.size()) {
        return NumberSet.ALL;
      }
      for (int i = 0; i < was.size(); i++) {
        services = services.or(was.get(i).differingServices(will.get(i)));
      }
    }
    return services;
  }

  private boolean hasSameConfig(Host host, boolean inbound) {
    FirewallScope own = FirewallScope.guest(host.subject().address().vmid());
    return (inbound ? sameForIncoming : sameForOutgoing)
        && before.state().config(own).equals(after.state().config(own))
        && Objects.equals(before.state().unread().get(own), after.state().unread().get(own));
  }

  /**
   * Returns the state without what belongs to single guests, and without the cluster's rules for
   * the other direction.
   */
  private static FirewallState shared(FirewallState state, FirewallRule.Type other) {
    var configs = new HashMap<>(state.configs());
    var unread = new HashMap<>(state.unread());
    configs.keySet().removeIf(scope -> scope.vmid() != 0);
    unread.keySet().removeIf(scope -> scope.vmid() != 0);
    configs.computeIfPresent(
        FirewallScope.CLUSTER,
        (_, cluster) ->
            FirewallParts.withLists(
                    cluster,
                    (_, rules) -> rules.stream().filter(rule -> rule.type() != other).toList())
                .withDormant(cluster.dormant())
                .withDormantEntries(cluster.dormantEntries()));
    return new FirewallState(configs, unread, state.nodes(), state.sdn());
  }

  /** A card that a host doesn't have is compared with all of its cards. */
  private static List<Endpoint> endpoints(Host host, String card, boolean v6) {
    boolean has = host.cards().contains(card);
    return host.endpoints().stream()
        .filter(one -> one.v6() == v6 && (!has || one.card().equals(card)))
        .toList();
  }

  /**
   * Compares what some senders reach, or, without senders, what hosts reach outside the cluster.
   */
  private final class Pass {
    private final List<Host> senders;
    private final boolean inbound;
    private final SenderTable was;
    private final SenderTable will;
    private final RowChanges changes;
    private final Map<NumberSet, List<Host>> examples = new HashMap<>();
    private final Map<Match, String> texts = new HashMap<>();

    Pass(List<Host> senders, boolean inbound, Senders ignored) {
      this.senders = senders;
      this.inbound = inbound;
      // An unknown address is any that no host has, so it depends on the other hosts.
      NumberSet services =
          before.taken().equals(after.taken())
              ? NumberSet.union(List.copyOf(concerned))
              : NumberSet.ALL;
      was =
          new SenderTable(
              before, senders.stream().map(ConnectionChanges.this::former).toList(), services);
      will = sameSenders ? was.towards(after) : new SenderTable(after, senders, services);
      changes = new RowChanges(taken, ignored, Senders.of(senders, ConnectionChanges.this::isNew));
    }

    void over(List<Host> hosts) {
      var lines = new LinkedHashMap<Line, List<Subject>>();
      hosts.forEach(host ->
          lines(host)
              .forEach(
                  line -> lines.computeIfAbsent(line, _ -> new ArrayList<>()).add(host.subject())));
      lines.forEach((line, own) -> {
        Senders who = line.change.senders();
        var peers =
            new ConnectionChange.End(
                who.hosts().stream()
                    .mapToObj(i -> senders.get(i).subject())
                    .filter(one -> own.size() > 1 || !one.equals(own.getFirst()))
                    .toList(),
                "",
                who.outside());
        var these = new ConnectionChange.End(own, line.card, NumberSet.NONE);
        found.add(
            new ConnectionChange(
                line.change.kind(),
                inbound ? peers : these,
                inbound ? these : peers,
                line.change.services(),
                line.reasons));
      });
    }

    private List<Line> lines(Host host) {
      List<String> cards =
          Stream.concat(host.cards().stream(), former(host).cards().stream()).distinct().toList();
      var byChange = new LinkedHashMap<RowChanges.Change, List<String>>();
      cards.forEach(card ->
          changes
              .of(rows(host, card))
              .forEach(one -> byChange.computeIfAbsent(one, _ -> new ArrayList<>()).add(card)));
      List<Line> lines = new ArrayList<>();
      byChange.forEach((change, its) -> {
        List<Host> peers = peers(change.senders(), host);
        // Nothing closes at a new card, or opens at one that is gone.
        Host having = change.kind().opens() ? host : former(host);
        if (!peers.isEmpty() && !Collections.disjoint(its, having.cards())) {
          lines.add(
              new Line(
                  change,
                  its.size() == cards.size() ? "" : String.join(", ", its),
                  peers.stream()
                      .flatMap(peer -> reasons(change, peer, host, its.getFirst()).stream())
                      .distinct()
                      .limit(MOST_REASONS)
                      .toList()));
        }
      });
      return lines;
    }

    private List<RowChanges.Rows> rows(Host host, String card) {
      List<RowChanges.Rows> rows = new ArrayList<>();
      for (SourcePorts ports : choices) {
        for (boolean v6 : List.of(false, true)) {
          rows.add(
              new RowChanges.Rows(
                  v6,
                  ports,
                  row(was, isNew(host) ? List.of() : endpoints(former(host), card, v6), ports),
                  row(will, endpoints(host, card, v6), ports)));
        }
      }
      return rows;
    }

    private Pieces<Bounds<Senders>> row(SenderTable table, List<Endpoint> own, SourcePorts ports) {
      return inbound ? table.reaching(own, ports) : table.reachedFrom(own, ports);
    }

    /** Picks a few peers to explain a change with; none if the host is its only peer. */
    private List<Host> peers(Senders all, Host host) {
      List<Host> some = new ArrayList<>(examples.computeIfAbsent(all.outside(), this::examples));
      all.hosts().stream()
          .mapToObj(senders::get)
          .filter(one -> !one.subject().equals(host.subject()))
          .limit(some.isEmpty() ? 2 : 1)
          .forEach(some::add);
      return some;
    }

    private List<Host> examples(NumberSet outside) {
      Stream<NumberSet> parts =
          Addresses.isInternet(outside) && inbound
              ? Stream.of(outside)
              : outside.ranges().stream()
                  .limit(MOST_REASONS)
                  .map(one -> NumberSet.of(List.of(one)));
      return parts
          .map(part -> Endpoint.outside("", Addresses.typical(part)))
          .map(one -> new Host(one.host(), List.of(one)))
          .toList();
    }

    private List<String> reasons(RowChanges.Change change, Host peer, Host host, String card) {
      var reasons = new LinkedHashSet<String>();
      for (NumberSet.Range range :
          change.services().ranges().stream().limit(MOST_REASONS * MOST_REASONS).toList()) {
        NumberSet service = NumberSet.of(range.first());
        Trace now = trace(after, change.kind(), peer, host, card, service);
        // The earlier state only tells which end has changed.
        Trace earlier =
            isNew(host) || sameSenders
                ? null
                : trace(before, change.kind(), former(peer), former(host), card, service);
        if (now == null) {
          return List.of("no connected card has an address");
        }
        Trace.Side side =
            earlier != null
                    && earlier.entering().reach() == now.entering().reach()
                    && earlier.leaving().reach() != now.leaving().reach()
                ? now.leaving()
                : now.entering();
        side.deciding().stream()
            .filter(one -> one.accepts() == change.kind().opens())
            .forEach(one -> reasons.add(texts.computeIfAbsent(one, Match::reason)));
      }
      return reasons.stream().limit(MOST_REASONS).toList();
    }

    private @Nullable Trace trace(
        ClusterNetwork network,
        ConnectionChange.Kind kind,
        Host peer,
        Host host,
        String card,
        NumberSet service) {
      List<Endpoint> own = endpoints(host, card, kind.v6());
      Endpoint other = own.isEmpty() ? null : peer.towards(own.getFirst());
      NumberSet ports =
          kind.ports() == SourcePorts.USUAL ? Services.USUAL_SOURCE_PORTS : NumberSet.ALL;
      return other == null
          ? null
          : inbound
              ? network.trace(other, own.getFirst(), service, ports)
              : network.trace(own.getFirst(), other, service, ports);
    }
  }
}
