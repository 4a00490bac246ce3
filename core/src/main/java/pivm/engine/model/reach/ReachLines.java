package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import pivm.engine.model.firewall.NumberSet;

/** Groups the connections that have the same outcome. */
final class ReachLines {
  private final ClusterNetwork network;
  private final Map<Row, List<ConnectionChange.End>> senders = new LinkedHashMap<>();

  /** One end of some connections, and the card at their other end. */
  private record Row(ConnectionChange.End end, String otherCard, ReachAnswer.Outcome outcome) {
    Row over(String family) {
      return new Row(
          end,
          otherCard,
          new ReachAnswer.Outcome(
              outcome.services(), family, outcome.leaving(), outcome.entering()));
    }
  }

  ReachLines(ClusterNetwork network) {
    this.network = network;
  }

  void add(Endpoint from, Endpoint to, ReachAnswer.Outcome outcome) {
    add(end(from), end(to), outcome);
  }

  void add(ConnectionChange.End from, ConnectionChange.End to, ReachAnswer.Outcome outcome) {
    senders.computeIfAbsent(new Row(to, from.card(), outcome), _ -> new ArrayList<>()).add(from);
  }

  ConnectionChange.End end(Host host) {
    return network.host(host.subject().address()) == null
        ? new ConnectionChange.End(List.of(), "", host.addresses())
        : new ConnectionChange.End(List.of(host.subject()), "", NumberSet.NONE);
  }

  private ConnectionChange.End end(Endpoint endpoint) {
    Host host = network.host(endpoint.host().address());
    return host == null
        ? new ConnectionChange.End(List.of(), "", network.addresses(endpoint))
        : new ConnectionChange.End(
            List.of(host.subject()),
            host.endpoints().size() > 1 && host.cards().size() > 1 ? endpoint.card() : "",
            NumberSet.NONE);
  }

  /** Returns the open connections first, and the closed ones last. */
  List<ReachAnswer.Line> lines(boolean inbound) {
    var receivers = new LinkedHashMap<Row, List<ConnectionChange.End>>();
    withFamiliesJoined()
        .forEach((row, all) ->
            receivers
                .computeIfAbsent(
                    new Row(joined(all), row.end.card(), row.outcome), _ -> new ArrayList<>())
                .add(row.end));
    var words = new ConnectionWords(network);
    List<ReachAnswer.Line> lines = new ArrayList<>();
    receivers.forEach((row, all) -> {
      ConnectionChange.End to = joined(all);
      lines.add(
          new ReachAnswer.Line(
              new ReachAnswer.End(words.end(row.end, to), row.end),
              new ReachAnswer.End(words.end(to, row.end), to),
              row.outcome,
              inbound));
    });
    lines.sort(Comparator.comparing(line -> line.outcome().reach(), Comparator.reverseOrder()));
    return lines;
  }

  private static ConnectionChange.End joined(List<ConnectionChange.End> ends) {
    return ends.size() == 1
        ? ends.getFirst()
        : new ConnectionChange.End(
            ends.stream().flatMap(one -> one.hosts().stream()).distinct().toList(),
            ends.getFirst().card(),
            NumberSet.union(ends.stream().map(ConnectionChange.End::outside).toList()));
  }

  /** An outcome that a sender has over both IPv4 and IPv6 is listed once. */
  private Map<Row, List<ConnectionChange.End>> withFamiliesJoined() {
    var rows = new LinkedHashMap<Row, List<ConnectionChange.End>>();
    senders.forEach((row, all) -> {
      var twins =
          new HashSet<>(
              senders.getOrDefault(
                  row.over(row.outcome.family().equals("IPv4") ? "IPv6" : "IPv4"), List.of()));
      all.forEach(one ->
          rows.computeIfAbsent(twins.contains(one) ? row.over("") : row, _ -> new ArrayList<>())
              .add(one));
    });
    return rows;
  }
}
