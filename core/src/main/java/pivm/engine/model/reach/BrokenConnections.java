package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.PromiseResult;

/** Finds the connections that contradict a promise. */
public final class BrokenConnections {
  /** Stands for a party's outside addresses, whichever of them are concerned. */
  private static final Senders OUTSIDE = Senders.at(NumberSet.ALL);

  private final ConnectionPromise promise;

  private final Party from;
  private final Party to;
  private final List<Subject> order;
  private final Map<Address, Integer> positions = new HashMap<>();
  private final Senders members;
  private final SenderTable table;

  /** Connections that are open or closed against a promise. */
  public record Breach(
      boolean certain, ConnectionChange.End from, ConnectionChange.End to, NumberSet services) {}

  private record Line(boolean certain, boolean inbound, Senders peers, NumberSet services) {}

  /**
   * @param order the senders to look at; null for all
   */
  private BrokenConnections(
      ConnectionPromise promise, ClusterNetwork network, @Nullable List<Subject> order) {
    this.promise = promise;

    from = Party.of(promise.from(), network);
    to = Party.of(promise.to(), network);
    this.order = order == null ? from.hosts().stream().map(Host::subject).toList() : order;
    this.order.forEach(one -> positions.put(one.address(), positions.size()));
    Map<Address, Host> senders = byAddress(from);
    members = Senders.of(this.order, one -> senders.containsKey(one.address()));
    table =
        new SenderTable(
            network,
            this.order.stream()
                .map(one -> senders.getOrDefault(one.address(), new Host(one, List.of())))
                .toList());
  }

  /** Returns why a promise says nothing about a cluster; empty if it does. */
  public static List<String> whyEmpty(ConnectionPromise promise, ClusterNetwork network) {
    Party from = Party.of(promise.from(), network);
    Party to = Party.of(promise.to(), network);
    return from.isEmpty() || to.isEmpty()
        ? Stream.of(from, to)
            .filter(Party::isEmpty)
            .map(end -> PromiseResult.unmatched(end.word()))
            .distinct()
            .toList()
        : from.hosts().isEmpty() && to.hosts().isEmpty()
            ? List.of("neither end is a guest or node")
            : List.of();
  }

  /**
   * Returns the breaches, the certain ones first.
   *
   * @param before a state whose breaches are left out, so that they don't hold up other changes;
   *     null to get all
   */
  public static List<Breach> of(
      ConnectionPromise promise, @Nullable ClusterNetwork before, ClusterNetwork after) {
    var will = new BrokenConnections(promise, after, null);
    BrokenConnections was =
        before == null ? null : new BrokenConnections(promise, before, will.order);
    var lines = new LinkedHashMap<Line, List<Subject>>();
    will.collect(was, true, lines);
    if (!will.to.outside().isEmpty()) {
      will.collect(was, false, lines);
    }
    return lines.entrySet().stream()
        .map(one -> will.breach(one.getKey(), one.getValue()))
        .sorted(Comparator.comparing(one -> !one.certain()))
        .toList();
  }

  private static Map<Address, Host> byAddress(Party party) {
    return party.hosts().stream()
        .collect(Collectors.toMap(one -> one.subject().address(), one -> one));
  }

  /**
   * @param inbound true for the connections to hosts, false for those to outside addresses
   */
  private void collect(
      @Nullable BrokenConnections was, boolean inbound, Map<Line, List<Subject>> lines) {
    Map<Address, Host> former = was == null ? Map.of() : byAddress(inbound ? was.to : was.from);
    for (Host host : (inbound ? to : from).hosts()) {
      Host old = former.get(host.subject().address());
      Pieces<Bounds<Senders>> known =
          was == null || old == null ? Pieces.all(SenderTable.NOBODY) : was.against(old, inbound);
      Pieces<Bounds<Senders>> added =
          against(host, inbound).with(known, (now, earlier) -> now.with(earlier, Senders::minus));
      for (boolean certain : List.of(true, false)) {
        added
            .map(one -> certain ? one.certain() : one.possible().minus(one.certain()))
            .byValue()
            .forEach((peers, services) -> {
              if (hasOthers(peers, host)) {
                lines
                    .computeIfAbsent(
                        new Line(certain, inbound, peers, services), _ -> new ArrayList<>())
                    .add(host.subject());
              }
            });
      }
    }
  }

  private boolean hasOthers(Senders peers, Host host) {
    Integer own = positions.get(host.subject().address());
    return !peers.outside().isEmpty()
        || peers.hosts().cardinality() > (own != null && peers.hosts().get(own) ? 1 : 0);
  }

  /** Returns, by service, the peers whose connection with a host contradicts the promise. */
  private Pieces<Bounds<Senders>> against(Host host, boolean inbound) {
    Party peers = inbound ? from : to;
    Senders all =
        (inbound ? members : Senders.NONE).or(peers.outside().isEmpty() ? Senders.NONE : OUTSIDE);
    Pieces<Bounds<Senders>> open = open(host, inbound, SourcePorts.USUAL);
    return (promise.always()
            ? open
            : SenderTable.either(open, open(host, inbound, SourcePorts.CHOSEN)))
        .with(
            promise.services().pieces(),
            (one, promised) -> {
              Senders certain = among(one.certain(), peers);
              Senders possible = among(one.possible(), peers);
              return !promised
                  ? SenderTable.NOBODY
                  : promise.always()
                      ? new Bounds<>(all.minus(possible), all.minus(certain))
                      : new Bounds<>(certain, possible);
            });
  }

  private Pieces<Bounds<Senders>> open(Host host, boolean inbound, SourcePorts ports) {
    return (inbound
            ? table.reaching(host.endpoints(), ports)
            : table.reachedFrom(host.endpoints(), ports))
        .with(ports.services().pieces(), (one, counts) -> counts ? one : SenderTable.NOBODY);
  }

  private Senders among(Senders open, Party party) {
    boolean outside =
        !open.outside().isEmpty()
            && (promise.always() ? party.allIn(open.outside()) : party.anyIn(open.outside()));
    return new Senders(open.hosts(), outside ? OUTSIDE.outside() : NumberSet.NONE);
  }

  private Breach breach(Line line, List<Subject> own) {
    Party party = line.inbound ? from : to;
    NumberSet outside =
        line.peers.outside().isEmpty()
            ? NumberSet.NONE
            : party.isInternet()
                ? Addresses.V4
                : party
                    .outside()
                    .or(NumberSet.union(party.hosts().stream().map(Host::addresses).toList()));
    var peers =
        new ConnectionChange.End(
            line.peers.hosts().stream()
                .mapToObj(order::get)
                .filter(one -> !own.equals(List.of(one)))
                .toList(),
            "",
            outside);
    var these = new ConnectionChange.End(own, "", NumberSet.NONE);
    return new Breach(
        line.certain, line.inbound ? peers : these, line.inbound ? these : peers, line.services);
  }
}
