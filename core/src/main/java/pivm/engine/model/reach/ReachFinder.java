package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Subject;

/** Answers a question by following the packets between each pair of its hosts. */
public final class ReachFinder {
  /** Only applies if both ends are several hosts. */
  private static final int MOST_PAIRS = 100_000;

  private final ReachQuestion question;
  private final ClusterNetwork network;
  private final ReachNotes notes;
  private final Set<Reach> found = EnumSet.noneOf(Reach.class);

  /** The packets between two addresses, by service. */
  private record Way(Endpoint from, Endpoint to, Map<NumberSet, Trace> traces) {
    NumberSet services(Reach reach) {
      List<NumberSet> all = new ArrayList<>();
      traces.forEach(
          (services, trace) -> all.add(trace.reach() == reach ? services : NumberSet.NONE));
      return NumberSet.union(all);
    }

    boolean isOtherFamilyOf(Way other) {
      return to.v6() != other.to.v6() && to.card().equals(other.to.card());
    }

    boolean agreesWith(Way other) {
      return Stream.of(Reach.values())
          .allMatch(reach -> services(reach).equals(other.services(reach)));
    }
  }

  private ReachFinder(ReachQuestion question, ClusterNetwork network) {
    this.question = question;
    this.network = network;
    notes = new ReachNotes(network);
  }

  /**
   * @throws PivmException if a name is unknown or ambiguous, or no firewall lies between the ends
   */
  public static ReachAnswer answer(ReachQuestion question, ClusterNetwork network) {
    return new ReachFinder(question, network).find();
  }

  private ReachAnswer find() {
    List<Party> ends =
        question.ends().stream().map(word -> NamedParties.find(word, network)).toList();
    Party from = ends.getFirst();
    Party to =
        ends.size() == 2
            ? ends.getLast()
            : new Party("everybody", network.hosts(), Addresses.UNICAST.minus(network.taken()));
    long pairs = (long) from.hosts().size() * to.hosts().size();
    if (pairs > MOST_PAIRS && from.hosts().size() > 1 && to.hosts().size() > 1) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "The question covers "
              + pairs
              + " pairs of hosts, and the limit is "
              + MOST_PAIRS
              + ". Name fewer guests at one end.");
    }
    List<ReachAnswer.Line> lines =
        new ArrayList<>(ends.size() == 2 ? List.of() : between(to, from).lines(true));
    lines.addAll(between(from, to).lines(false));
    if (found.isEmpty()) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          from.hosts().isEmpty()
              ? "Neither end is known as a guest or node. If a guest gets its address by DHCP, use its name."
              : "Both ends are "
                  + from.hosts().getFirst().subject()
                  + ", and the firewall doesn't see its connections to itself.");
    }
    Reach best = Collections.max(found);
    if (question.services() == null && best != Reach.CLOSED) {
      lines.removeIf(line -> line.outcome().reach() == Reach.CLOSED);
    }
    notes.aboutUnseen(from, to);
    return new ReachAnswer(
        question, question.services() == null ? Set.of(best) : found, lines, notes.sentences(ends));
  }

  private ReachLines between(Party from, Party to) {
    var lines = new ReachLines(network);
    for (Host receiver : to.hosts()) {
      outside(from, receiver, true).forEach(sender -> follow(sender, receiver, lines));
      from.hosts().stream()
          .filter(sender -> !sender.subject().equals(receiver.subject()))
          .forEach(sender -> follow(sender, receiver, lines));
    }
    for (Host sender : from.hosts()) {
      outside(to, sender, false).forEach(receiver -> follow(sender, receiver, lines));
    }
    return lines;
  }

  /**
   * Returns a party's outside addresses as hosts. The internet is one, without the networks that
   * rules name.
   */
  private List<Host> outside(Party party, Host host, boolean inbound) {
    if (party.outside().isEmpty()) {
      return List.of();
    }
    List<Host> parts = new ArrayList<>();
    List<Endpoint> internet = new ArrayList<>();
    for (NumberSet addresses : alike(party, host, inbound)) {
      Endpoint part = Endpoint.outside(party.word(), addresses);
      var named = new Host(part.host(), List.of(part));
      if (Addresses.isInternet(addresses) && (party.isInternet() || question.to() == null)) {
        internet.add(part);
      } else if (party.isInternet()) {
        notes.namedNetwork(
            addresses, services(inbound ? ways(named, host) : ways(host, named), Reach.OPEN));
      } else {
        parts.add(named);
      }
    }
    if (!internet.isEmpty()) {
      var all = new Host(Subject.plain(party.word()), internet);
      notes.openToInternet(
          host, inbound, services(inbound ? ways(all, host) : ways(host, all), Reach.OPEN));
      parts.addFirst(all);
    }
    return List.copyOf(parts);
  }

  /**
   * Splits a party's addresses where a host's rules do. The party's hosts leave no gaps, so that
   * networks keep their names.
   */
  private List<NumberSet> alike(Party party, Host host, boolean inbound) {
    NumberSet families =
        NumberSet.union(host.endpoints().stream().map(one -> Addresses.family(one.v6())).toList());
    NumberSet all =
        party
            .outside()
            .or(NumberSet.union(party.hosts().stream().map(Host::addresses).toList()))
            .and(families.overlaps(party.outside()) ? families : NumberSet.ALL);
    Stream<NumberSet> named =
        host.endpoints().stream()
            .flatMap(one ->
                Stream.concat(
                    Stream.of(one.subnet()),
                    network.chains(one, inbound).stream()
                        .flatMap(chain -> chain.matches().stream())
                        .map(Match::packets)
                        .filter(its -> its.services().overlaps(question.asked()))
                        .map(Packets::peers)));
    return NumberSet.parts(Stream.concat(Stream.of(Addresses.V4), named).toList()).stream()
        .map(all::and)
        .filter(party.outside()::overlaps)
        .toList();
  }

  private List<Way> ways(Host sender, Host receiver) {
    List<Way> ways = new ArrayList<>();
    for (Endpoint to : receiver.endpoints()) {
      Endpoint usual = sender.towards(to);
      for (Endpoint from : sender.endpoints()) {
        if (from.isOutside() ? from.v6() == to.v6() : from.equals(usual)) {
          ways.add(
              new Way(
                  from, to, network.traces(from, to, question.asked(), question.sourcePorts())));
        }
      }
    }
    return ways;
  }

  private static NumberSet services(List<Way> ways, Reach reach) {
    return NumberSet.union(ways.stream().map(way -> way.services(reach)).toList());
  }

  private void follow(Host sender, Host receiver, ReachLines lines) {
    List<Way> ways = ways(sender, receiver);
    if (ways.isEmpty()) {
      withoutWay(sender, receiver, lines);
      return;
    }
    NumberSet open = services(ways, Reach.OPEN);
    NumberSet unknown = services(ways, Reach.UNKNOWN).minus(open);
    NumberSet closed = question.asked().minus(open).minus(unknown);
    Map.of(Reach.OPEN, open, Reach.UNKNOWN, unknown, Reach.CLOSED, closed)
        .forEach((reach, services) -> {
          if (!services.isEmpty()) {
            found.add(reach);
          }
        });
    for (Way way : ways) {
      List<Way> twins = ways.stream().filter(way::isOtherFamilyOf).toList();
      boolean differs = !twins.stream().allMatch(way::agreesWith);
      if (differs || twins.isEmpty() || !way.to.v6()) {
        list(way, !differs ? "" : way.to.v6() ? "IPv6" : "IPv4", lines);
      }
      if (question.sourcePort() == 0 && !closed.isEmpty()) {
        notes.trySourcePorts(way.from, way.to, closed);
      }
    }
  }

  private void list(Way way, String family, ReachLines lines) {
    // Each port of a macro has a trace of its own.
    var alike = new LinkedHashMap<List<ReachAnswer.Decision>, NumberSet>();
    way.traces.forEach((services, trace) -> {
      if (trace.reach() != Reach.CLOSED || question.to() != null) {
        alike.merge(
            List.of(decision(trace.leaving()), decision(trace.entering())),
            services,
            NumberSet::or);
        notes.explain(trace, question);
      }
    });
    alike.forEach((ends, services) ->
        lines.add(
            way.from,
            way.to,
            new ReachAnswer.Outcome(services, family, ends.getFirst(), ends.getLast())));
  }

  private static ReachAnswer.Decision decision(Trace.Side side) {
    return new ReachAnswer.Decision(side.reach(), side.reasons());
  }

  /** A host whose cards weren't read may have addresses of either family. */
  private void withoutWay(Host sender, Host receiver, ReachLines lines) {
    boolean cut = sender.endpoints().isEmpty() || receiver.endpoints().isEmpty();
    boolean unread =
        !cut
            && Stream.of(sender, receiver)
                .map(host -> host.endpoints().getFirst())
                .anyMatch(one -> !one.isOutside() && one.card().isEmpty());
    var none = new ReachAnswer.Decision(Reach.OPEN, List.of());
    var why =
        new ReachAnswer.Decision(
            unread ? Reach.UNKNOWN : Reach.CLOSED,
            List.of(
                cut
                    ? "no connected network card"
                    : "one end is only known to have IPv4, and the other IPv6"));
    found.add(why.reach());
    boolean atSender =
        sender.endpoints().isEmpty() || network.host(receiver.subject().address()) == null;
    if (unread || question.to() != null) {
      lines.add(
          lines.end(sender),
          lines.end(receiver),
          new ReachAnswer.Outcome(
              question.asked(), "", atSender ? why : none, atSender ? none : why));
    }
  }
}
