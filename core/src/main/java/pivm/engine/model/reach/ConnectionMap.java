package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.reach.ConnectionChange.End;

/**
 * Who reaches whom in a whole cluster. Hosts that the same senders reach on the same services form
 * a group. A host counts as reached if any of its cards is, over IPv4 or IPv6.
 */
public final class ConnectionMap {
  /** Whether rules protect a group. */
  public enum Filtering {
    ON,
    SOME_CARDS,
    OFF,
    UNKNOWN,
    OUTSIDE
  }

  /** What a plan does to a connection. A blocked change only would. */
  public enum Mark {
    WOULD_OPEN,
    WOULD_CLOSE,
    OPENS,
    CLOSES,
    STAYS
  }

  /**
   * Services that have the same senders.
   *
   * @param limit follows the services, if a change only affects a part of them: {@code over IPv6}
   * @param maybe the further senders for whom it depends on something unknown
   */
  public record Entrance(Mark mark, NumberSet services, String limit, End from, End maybe) {}

  /** Receivers that are treated alike. */
  public record Group(End members, Filtering filtering, List<Entrance> entrances) {
    public boolean isOpenToInternet() {
      return entrances.stream().anyMatch(one -> one.from.hasInternet());
    }

    public boolean mayBeOpenToInternet() {
      return !isOpenToInternet() && entrances.stream().anyMatch(one -> one.maybe.hasInternet());
    }
  }

  /**
   * @param changes positions in the list of changes
   */
  private record Treatment(
      boolean guest, Filtering filtering, Pieces<Bounds<Senders>> row, List<Integer> changes) {}

  private static final End NOBODY = new End(List.of(), "", NumberSet.NONE);

  private final ClusterNetwork network;
  private final List<Host> hosts;
  private final Senders nodes;
  private final SenderTable table;
  private final Map<Senders, End> ends = new HashMap<>();
  private final Map<Treatment, List<Subject>> inside = new LinkedHashMap<>();
  private final Map<NumberSet, List<Entrance>> outside = new LinkedHashMap<>();
  private final List<Entrance> changes = new ArrayList<>();
  private final Map<Subject, List<Integer>> changed = new LinkedHashMap<>();

  private ConnectionMap(ClusterNetwork network) {
    this.network = network;
    hosts = network.hosts();
    nodes = Senders.of(hosts, host -> !host.subject().address().isGuest());
    table = new SenderTable(network, hosts);
  }

  /** Returns the groups of all hosts with a connected card, and what they reach outside. */
  public static List<Group> of(ClusterNetwork network) {
    var map = new ConnectionMap(network);
    for (Host host : map.hosts) {
      if (!host.endpoints().isEmpty()) {
        map.add(
            host,
            filtering(host, network),
            map.table.reaching(host.endpoints(), SourcePorts.USUAL));
      }
    }
    map.addOutside();
    return map.groups();
  }

  /**
   * Returns the groups whose senders a plan changes.
   *
   * @param wanted the state if blocked changes were made too; null if there are none
   */
  public static List<Group> ofPlan(
      ClusterNetwork before, ClusterNetwork after, @Nullable ClusterNetwork wanted) {
    var map = new ConnectionMap(after);
    if (wanted != null) {
      ConnectionChanges.between(after, wanted)
          .forEach(one -> map.mark(one, one.kind().opens() ? Mark.WOULD_OPEN : Mark.WOULD_CLOSE));
    }
    ConnectionChanges.between(before, after)
        .forEach(one -> map.mark(one, one.kind().opens() ? Mark.OPENS : Mark.CLOSES));
    var earlier =
        new SenderTable(
            before,
            map.hosts.stream().map(host -> ConnectionChanges.former(host, before)).toList());
    for (Subject subject : map.changed.keySet()) {
      Host host = in(after, subject);
      ClusterNetwork having = wanted != null && host.endpoints().isEmpty() ? wanted : after;
      map.add(
          host,
          filtering(in(having, subject), having),
          map.table
              .reaching(host.endpoints(), SourcePorts.USUAL)
              .with(
                  earlier.reaching(in(before, subject).endpoints(), SourcePorts.USUAL),
                  (will, was) -> will.with(was, Senders::and)));
    }
    return map.groups();
  }

  private static Host in(ClusterNetwork network, Subject subject) {
    Host host = network.host(subject.address());
    return new Host(subject, host == null ? List.of() : host.endpoints());
  }

  private void mark(ConnectionChange change, Mark mark) {
    boolean certain = change.kind().certain();
    String card = change.to().card() + change.from().card();
    var entrance =
        new Entrance(
            mark,
            change.services(),
            change.kind().limit() + (card.isEmpty() ? "" : " on " + card),
            certain ? change.from() : NOBODY,
            certain ? NOBODY : change.from());
    change
        .to()
        .hosts()
        .forEach(host -> changed.computeIfAbsent(host, _ -> new ArrayList<>()).add(changes.size()));
    changes.add(entrance);
    if (change.to().hosts().isEmpty()) {
      outside
          .computeIfAbsent(destination(change.to().outside()), _ -> new ArrayList<>())
          .add(entrance);
    }
  }

  private NumberSet destination(NumberSet addresses) {
    return Addresses.isInternet(addresses)
        ? Addresses.PUBLIC
        : Senders.at(addresses.minus(Addresses.MULTICAST)).without(network.taken()).outside();
  }

  private static Filtering filtering(Host host, ClusterNetwork in) {

    long filtered = host.endpoints().stream().filter(in::filters).count();
    Map<FirewallScope, String> unread = in.state().unread();
    if (filtered == 0 && !host.endpoints().isEmpty()) {
      return Filtering.OFF;
    }
    if (unread.containsKey(FirewallScope.CLUSTER) || unread.containsKey(host.scope())) {
      return Filtering.UNKNOWN;
    }
    return filtered < host.endpoints().size() ? Filtering.SOME_CARDS : Filtering.ON;
  }

  private void add(Host host, Filtering filtering, Pieces<Bounds<Senders>> row) {
    boolean guest = host.subject().address().isGuest();
    Senders self = guest ? Senders.NONE : Senders.of(hosts, host::equals);
    Pieces<Bounds<Senders>> tidy =
        row.with(
            Services.CONNECTIONS.pieces(),
            (senders, counts) ->
                counts
                    ? new Bounds<>(tidy(senders.certain(), self), tidy(senders.possible(), self))
                    : SenderTable.NOBODY);
    inside
        .computeIfAbsent(
            new Treatment(guest, filtering, tidy, changed.getOrDefault(host.subject(), List.of())),
            _ -> new ArrayList<>())
        .add(host.subject());
  }

  /** Each node admits the other nodes, which mustn't give each a group of its own. */
  private Senders tidy(Senders senders, Senders node) {
    boolean peers =
        !node.isEmpty()
            && !senders.and(nodes).isEmpty()
            && nodes.minus(node).minus(senders).isEmpty();
    return (peers ? senders.or(node) : senders).without(network.taken());
  }

  private void addOutside() {
    var alike = new LinkedHashMap<Pieces<Bounds<Senders>>, BitSet>();
    for (int i = 0; i < hosts.size(); i++) {
      alike
          .computeIfAbsent(
              table.reachedFrom(hosts.get(i).endpoints(), SourcePorts.USUAL), _ -> new BitSet())
          .set(i);
    }
    var reached = new LinkedHashMap<NumberSet, Map<NumberSet, Bounds<Senders>>>();
    alike.forEach((row, members) -> {
      var these = new Senders(members, NumberSet.NONE);
      for (boolean certain : List.of(true, false)) {
        row.map(to -> destination((certain ? to.certain() : to.possible()).outside()))
            .byValue()
            .forEach((to, services) ->
                reached
                    .computeIfAbsent(to, _ -> new LinkedHashMap<>())
                    .merge(
                        services.and(Services.CONNECTIONS),
                        new Bounds<>(certain ? these : Senders.NONE, these),
                        (one, other) -> one.with(other, Senders::or)));
      }
    });
    reached.forEach((to, senders) ->
        senders.forEach((services, from) -> {
          if (!to.isEmpty() && !services.isEmpty()) {
            outside.computeIfAbsent(to, _ -> new ArrayList<>()).add(staying(services, from));
          }
        }));
  }

  private List<Group> groups() {
    List<Group> groups = new ArrayList<>();
    inside.forEach((treatment, members) -> {
      List<Entrance> entrances =
          new ArrayList<>(treatment.changes.stream().map(changes::get).toList());
      treatment
          .row
          .byValue()
          .forEach((from, services) -> {
            End all = end(from.possible());
            boolean itself =
                members.size() == 1 && all.outside().isEmpty() && all.hosts().equals(members);
            if (!from.possible().isEmpty() && !itself) {
              entrances.add(staying(widened(services, from, treatment.row), from));
            }
          });
      groups.add(new Group(new End(members, "", NumberSet.NONE), treatment.filtering, entrances));
    });
    outside.remove(NumberSet.NONE);
    outside.forEach((to, entrances) ->
        groups.add(new Group(new End(List.of(), "", to), Filtering.OUTSIDE, entrances)));
    return groups;
  }

  /** "Everything but" mustn't except the ports that these senders share with others. */
  private static NumberSet widened(
      NumberSet services, Bounds<Senders> from, Pieces<Bounds<Senders>> row) {
    return services.size().shiftLeft(1).compareTo(Services.CONNECTIONS.size()) < 0
        ? services
        : row.where(one ->
            from.certain().minus(one.certain()).isEmpty()
                && from.possible().minus(one.possible()).isEmpty());
  }

  private Entrance staying(NumberSet services, Bounds<Senders> from) {
    return new Entrance(
        Mark.STAYS, services, "", end(from.certain()), end(from.possible().minus(from.certain())));
  }

  private End end(Senders senders) {
    return ends.computeIfAbsent(
        senders,
        _ ->
            new End(
                senders.hosts().stream().mapToObj(i -> hosts.get(i).subject()).toList(),
                "",
                senders.outside()));
  }
}
