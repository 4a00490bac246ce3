package pivm.engine.model.reach;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;

/**
 * Tells for all senders at once which of them reach a receiver. Asking pair by pair would take a
 * hundred times as long for ten times as many guests. Not thread-safe.
 */
final class SenderTable {
  static final Bounds<Senders> NOBODY = Bounds.exactly(Senders.NONE);

  private final ClusterNetwork network;
  private final List<Host> senders;
  private final NumberSet services;

  /** An endpoint for each network of the senders that have several cards to choose from. */
  private final Collection<Endpoint> choices;

  private final List<SourceNat.Exit> exits;
  private Map<Route, View> views = new HashMap<>();

  /**
   * Receivers with the same route get their packets from the same card and address of each sender.
   */
  private record Route(
      boolean v6, SourcePorts ports, List<Boolean> beside, List<SourceNat.Source> sources) {}

  SenderTable(ClusterNetwork network, List<Host> senders) {
    this(network, senders, NumberSet.ALL);
  }

  /**
   * @param services the answers are only right for these
   */
  SenderTable(ClusterNetwork network, List<Host> senders, NumberSet services) {
    this.services = services;
    this.network = network;
    this.senders = senders;
    var distinct = new LinkedHashMap<Object, Endpoint>();
    for (Host host : senders) {
      if (host.endpoints().size() > 1) {
        host.endpoints()
            .forEach(one -> distinct.putIfAbsent(List.of(one.subnet(), one.segment()), one));
      }
    }
    choices = distinct.values();
    exits =
        senders.stream()
            .flatMap(host -> host.endpoints().stream())
            .flatMap(one -> network.nat().exit(one).stream())
            .distinct()
            .toList();
  }

  /** Returns the table for a network in which only the receivers' rules differ. */
  SenderTable towards(ClusterNetwork other) {
    var table = new SenderTable(other, senders, services);
    table.views = views;
    return table;
  }

  /** Returns, by service, who reaches any of the endpoints. */
  Pieces<Bounds<Senders>> reaching(List<Endpoint> receivers, SourcePorts ports) {
    List<Pieces<Bounds<Senders>>> rows = new ArrayList<>();
    for (Endpoint receiver : receivers) {
      var route =
          new Route(
              receiver.v6(),
              ports,
              choices.stream().map(one -> one.isBeside(receiver)).toList(),
              exits.stream().map(one -> network.nat().source(one, receiver)).toList());
      rows.add(
          views
              .computeIfAbsent(route, _ -> new View(receiver, ports))
              .reaching(receiver, network.peers(receiver, true, ports, services)));
    }
    return Pieces.merged(rows, Pieces.all(NOBODY), SenderTable::either);
  }

  /** Returns, by service, the outside addresses that a host reaches from any of some endpoints. */
  Pieces<Bounds<Senders>> reachedFrom(List<Endpoint> own, SourcePorts ports) {
    return Pieces.merged(
        own.stream()
            .map(one ->
                network
                    .peers(one, false, ports, services)
                    .map(peers ->
                        new Bounds<>(
                            Senders.at(peers.certain().and(Addresses.family(one.v6()))),
                            Senders.at(peers.possible().and(Addresses.family(one.v6()))))))
            .toList(),
        Pieces.all(NOBODY),
        SenderTable::either);
  }

  static Pieces<Bounds<Senders>> either(
      Pieces<Bounds<Senders>> one, Pieces<Bounds<Senders>> other) {
    return one.with(other, (first, second) -> first.with(second, Senders::or));
  }

  /** The senders, each with the card that it uses on one route. */
  private final class View {
    private final boolean v6;

    private final NavigableMap<BigInteger, List<Integer>> byAddress = new TreeMap<>();
    private final BitSet unknown = new BitSet();

    /** The senders behind NAT, by the addresses that they may arrive with. */
    private final Map<NumberSet, BitSet> translated = new HashMap<>();

    /** Who may send, by service and destination. */
    private final Pieces<Pieces<Bounds<Senders>>> leaving;

    private final Map<Bounds<NumberSet>, Bounds<Senders>> members = new HashMap<>();

    /** The answers by the receiver's own rules, if no sender's rules name destinations. */
    private final Map<Pieces<Bounds<NumberSet>>, Pieces<Bounds<Senders>>> rows = new HashMap<>();

    private final boolean namesDestinations;

    View(Endpoint receiver, SourcePorts ports) {
      v6 = receiver.v6();

      var alike = new LinkedHashMap<Pieces<Bounds<NumberSet>>, BitSet>();
      for (int i = 0; i < senders.size(); i++) {
        Endpoint from = senders.get(i).towards(receiver);
        if (from != null) {
          NumberSet address = from.address();
          if (!network.nat().source(from, receiver).translated().isEmpty()) {
            translated.computeIfAbsent(network.source(from, receiver), _ -> new BitSet()).set(i);
          } else if (address == null) {
            unknown.set(i);
          } else {
            byAddress.computeIfAbsent(address.first(), _ -> new ArrayList<>()).add(i);
          }
          alike
              .computeIfAbsent(network.peers(from, false, ports, services), _ -> new BitSet())
              .set(i);
        }
      }
      Pieces<Pieces<Bounds<Senders>>> outside =
          Pieces.all(Pieces.all(Bounds.exactly(Senders.at(Addresses.family(v6)))));
      List<Pieces<Pieces<Bounds<Senders>>>> all = new ArrayList<>(List.of(outside));
      alike.forEach((rules, hosts) -> {
        var these = new Senders(hosts, NumberSet.NONE);
        all.add(
            rules.map(to ->
                to.certain()
                    .choose(these, Senders.NONE)
                    .with(to.possible().choose(these, Senders.NONE), Bounds::new)));
      });
      leaving = Pieces.merged(all, outside, (one, other) -> one.with(other, SenderTable::either));
      namesDestinations =
          !leaving
              .where(byDestination -> byDestination.on(Addresses.family(v6)).size() > 1)
              .isEmpty();
    }

    Pieces<Bounds<Senders>> reaching(Endpoint receiver, Pieces<Bounds<NumberSet>> allowed) {
      NumberSet destination = network.addresses(receiver);

      return namesDestinations
          ? reaching(allowed, destination)
          : rows.computeIfAbsent(allowed, _ -> reaching(allowed, destination));
    }

    private Pieces<Bounds<Senders>> reaching(
        Pieces<Bounds<NumberSet>> allowed, NumberSet destination) {
      return allowed.with(
          leaving,
          (from, byDestination) ->
              from.possible().isEmpty()
                  ? NOBODY
                  : members
                      .computeIfAbsent(from, this::members)
                      .with(
                          Pieces.merged(
                              byDestination.on(destination),
                              NOBODY,
                              (one, other) ->
                                  new Bounds<>(
                                      one.certain().and(other.certain()),
                                      one.possible().or(other.possible()))),
                          Senders::and));
    }

    private Bounds<Senders> members(Bounds<NumberSet> from) {
      return new Bounds<>(
          members(from.certain(), from.certain()::covers),
          members(from.possible(), from.possible()::overlaps));
    }

    private Senders members(NumberSet addresses, Predicate<NumberSet> counts) {
      BitSet hosts = counts.test(network.free(v6)) ? (BitSet) unknown.clone() : new BitSet();
      translated.forEach((sources, some) -> {
        if (counts.test(sources)) {
          hosts.or(some);
        }
      });
      for (NumberSet.Range range : addresses.ranges()) {
        byAddress
            .subMap(range.first(), true, range.last(), true)
            .values()
            .forEach(some -> some.forEach(hosts::set));
      }
      return new Senders(hosts, addresses);
    }
  }
}
