package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.inventory.Subject;
import pivm.engine.text.SpelledNumbers;

/** Names the ends of connections in a few words. */
public final class ConnectionWords {
  private static final int MOST_NAMES = 4;

  private final List<Subject> guests;
  private final List<Subject> nodes;

  public ConnectionWords(ClusterNetwork network) {
    List<Subject> all =
        network.hosts().stream()
            .filter(one -> !one.endpoints().isEmpty())
            .map(Host::subject)
            .toList();
    guests = all.stream().filter(one -> one.address().isGuest()).toList();
    nodes = all.stream().filter(one -> !one.address().isGuest()).toList();
  }

  /** {@code web-1, web-2 → db-1}, {@code 10.0.0.0/8, all guests but db-2 → db-1 (net1)}. */
  public String of(ConnectionChange.End from, ConnectionChange.End to) {
    return end(from, to) + " → " + end(to, from);
  }

  /** Names one end. A single host at the other end isn't missed among its own peers. */
  public String end(ConnectionChange.End end, ConnectionChange.End other) {
    List<String> parts = new ArrayList<>();
    int self = other.hosts().size() == 1 && !end.hosts().contains(other.hosts().getFirst()) ? 1 : 0;
    if (end.hasInternet()
        && !end.hosts().isEmpty()
        && end.hosts().size() + self >= guests.size() + nodes.size()) {
      return Party.INTERNET + " and local hosts";
    }
    parts.add(end.hasInternet() ? Party.INTERNET : some(Addresses.texts(end.outside())));
    List<Subject> apart = other.hosts().size() == 1 ? other.hosts() : List.of();
    parts.add(
        hosts(
            end.hosts().stream().filter(one -> !one.address().isGuest()).toList(),
            nodes,
            apart,
            "nodes"));
    parts.add(
        hosts(
            end.hosts().stream().filter(one -> one.address().isGuest()).toList(),
            guests,
            apart,
            "guests"));
    parts.removeIf(String::isEmpty);
    return String.join(", ", parts) + (end.card().isEmpty() ? "" : " (" + end.card() + ")");
  }

  private static String hosts(
      List<Subject> named, List<Subject> all, List<Subject> apart, String noun) {
    if (named.size() > 1 && all.size() - named.size() <= MOST_NAMES) {
      var rest = new LinkedHashSet<>(all);
      named.forEach(rest::remove);
      apart.forEach(rest::remove);
      if (named.size() > MOST_NAMES
          || (rest.isEmpty() && (named.size() > 2 || noun.equals("nodes")))) {
        return "all "
            + noun
            + (rest.isEmpty() ? "" : " but " + some(rest.stream().map(Subject::name).toList()));
      }
    }
    return some(named.stream().map(Subject::name).toList());
  }

  /** Names the first few, and counts the rest. */
  public static String some(Collection<String> names) {
    return SpelledNumbers.first(names.size() > MOST_NAMES + 1 ? MOST_NAMES : names.size(), names);
  }
}
