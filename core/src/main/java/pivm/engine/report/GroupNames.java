package pivm.engine.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionChange.End;
import pivm.engine.model.reach.Host;
import pivm.engine.model.reach.Party;
import pivm.engine.report.ConnectionPicture.Label;

/** Names sets of hosts and addresses by the tags, pools, aliases and IP sets that match them. */
final class GroupNames {
  private static final int MOST_NAMES = 3;
  private static final int MOST_MEMBERS = 12;

  private final ClusterNetwork network;
  private final List<Subject> connected;
  private final Map<String, Set<Subject>> selectors = new LinkedHashMap<>();
  private final List<Map.Entry<String, NumberSet>> networks = new ArrayList<>();

  GroupNames(ClusterNetwork network) {
    this.network = network;
    connected =
        network.hosts().stream()
            .filter(host -> !host.endpoints().isEmpty())
            .map(Host::subject)
            .toList();
    connected.forEach(host ->
        selectorsOf(host)
            .forEach(word -> selectors.computeIfAbsent(word, _ -> new HashSet<>()).add(host)));
    FirewallConfig cluster = network.state().cluster();
    Stream.concat(
            cluster.aliases().keySet().stream(),
            cluster.ipsets().keySet().stream().map(set -> "+" + set))
        .map(word -> Map.entry(word, Party.addresses(word, network.state())))
        .filter(one -> !network.taken().covers(one.getValue()))
        .forEach(networks::add);
    networks.sort(Comparator.comparing(one -> one.getValue().size().negate()));
  }

  private List<String> selectorsOf(Subject host) {
    ObservedGuest guest = network.inventory().guest(host.address().vmid());
    List<String> words = new ArrayList<>(List.of(host.address().isGuest() ? "guests" : "nodes"));
    if (guest != null) {
      guest.tags().forEach(tag -> words.add("tag:" + tag));
      Stream.ofNullable(guest.pool()).forEach(pool -> words.add("pool:" + pool));
    }
    return words;
  }

  Label receivers(End end) {
    return end.hasInternet()
        ? internet("")
        : !end.hosts().isEmpty()
            ? hosts(end.hosts())
            : networks.stream()
                .filter(one -> one.getValue().equals(end.outside()))
                .findFirst()
                .map(one -> named(one.getKey(), end.outside()))
                .orElseGet(() -> unnamed(end.outside()));
  }

  /**
   * Splits senders into parts that have a name. A network stands for its hosts if all are senders.
   */
  List<Label> senders(End end, boolean inPlan) {
    if (inPlan && end.hasInternet() && !end.hosts().isEmpty()) {
      // A change leaves out the hosts that had the connection already, so each would get its own
      // box.
      return List.of(internet("and local hosts"));
    }
    List<Label> parts = new ArrayList<>();
    var hosts = new LinkedHashSet<>(end.hosts());
    if (end.hasInternet()) {
      List<Subject> others = connected.stream().filter(one -> !hosts.contains(one)).toList();
      return List.of(
          internet(
              hosts.isEmpty()
                  ? ""
                  : others.isEmpty()
                      ? "and all guests and nodes"
                      : others.size() < hosts.size()
                          ? "and all but " + hosts(others).name()
                          : "and " + hosts(end.hosts()).name()));
    }
    NumberSet rest = end.outside();
    for (Map.Entry<String, NumberSet> one : networks) {
      if (rest.overlaps(one.getValue()) && end.outside().covers(one.getValue())) {
        parts.add(withHosts(named(one.getKey(), one.getValue()), one.getValue(), end, hosts));
        rest = rest.minus(one.getValue());
      }
    }
    if (!network.taken().covers(rest)) {
      // A few neighbouring addresses look like a range, although they list hosts.
      NumberSet free = rest.minus(network.taken());
      rest = free.size().shiftLeft(1).compareTo(rest.size()) <= 0 ? free : rest;
      parts.add(withHosts(unnamed(rest), rest, end, hosts));
    }
    if (!hosts.isEmpty()) {
      parts.add(hosts(List.copyOf(hosts)));
    }
    return List.copyOf(parts);
  }

  private Label withHosts(Label label, NumberSet addresses, End end, Set<Subject> unnamed) {
    List<Subject> within =
        network.hosts().stream()
            .filter(host -> addresses.overlaps(host.addresses()))
            .map(Host::subject)
            .toList();
    if (within.isEmpty()) {
      return label;
    }
    boolean all = new HashSet<>(end.hosts()).containsAll(within);
    if (all) {
      within.forEach(unnamed::remove);
    }
    return new Label(
        label.kind(),
        label.name(),
        (all ? "with " + count(within) : "without guests and nodes")
            + (label.detail().isEmpty() ? "" : "; " + label.detail()),
        label.party());
  }

  private static Label internet(String detail) {
    return new Label(Label.Kind.INTERNET, "Internet", detail, Party.INTERNET);
  }

  private static Label named(String word, NumberSet addresses) {
    return new Label(
        Label.Kind.NETWORK, word, some(Addresses.texts(addresses), MOST_MEMBERS), word);
  }

  private static Label unnamed(NumberSet addresses) {
    List<String> texts = Addresses.texts(addresses);
    return new Label(
        Label.Kind.NETWORK,
        texts.getFirst(),
        texts.size() == 1 ? "" : "and " + some(texts.subList(1, texts.size()), MOST_MEMBERS),
        texts.getFirst());
  }

  private Label hosts(List<Subject> hosts) {
    Subject first = hosts.getFirst();
    String party =
        first.address().isGuest() ? Integer.toString(first.address().vmid()) : first.name();
    if (hosts.size() == 1) {
      return new Label(
          Label.Kind.HOSTS, first.name(), first.address().isGuest() ? "" : "node", party);
    }
    var members = new HashSet<>(hosts);
    List<String> shared =
        selectorsOf(first).stream().filter(word -> selected(word).containsAll(members)).toList();
    String closest =
        shared.stream().min(Comparator.comparingInt(word -> selected(word).size())).orElse("");
    List<Subject> others =
        connected.stream()
            .filter(one ->
                !members.contains(one) && (closest.isEmpty() || selected(closest).contains(one)))
            .toList();
    String whole =
        closest.contains(":")
            ? closest
            : "All " + (closest.isEmpty() ? "guests and nodes" : closest);
    String names = names(hosts, MOST_MEMBERS);
    if (others.isEmpty()) {
      return new Label(
          Label.Kind.HOSTS,
          whole,
          hosts.size() > MOST_NAMES ? count(hosts) : names,
          closest.isEmpty() ? party : closest);
    }
    if (names.equals(names(hosts, 2))) {
      return new Label(Label.Kind.HOSTS, names, count(hosts), party);
    }
    return others.size() <= MOST_NAMES && others.size() < hosts.size()
        ? new Label(Label.Kind.HOSTS, whole, "but not " + names(others, MOST_NAMES), party)
        : new Label(
            Label.Kind.HOSTS,
            closest.contains(":") ? hosts.size() + " of " + closest : count(hosts),
            names,
            party);
  }

  private Set<Subject> selected(String word) {
    return selectors.getOrDefault(word, Set.of());
  }

  private static String count(List<Subject> hosts) {
    int guests = (int) hosts.stream().filter(one -> one.address().isGuest()).count();
    String nodes = CountedNouns.of(hosts.size() - guests, "node");
    return guests == 0
        ? nodes
        : CountedNouns.of(guests, "guest") + (guests == hosts.size() ? "" : ", " + nodes);
  }

  static String names(List<Subject> hosts, int most) {
    return some(hosts.stream().map(Subject::name).toList(), most);
  }

  private static String some(List<String> names, int most) {
    return NameList.some(names, most).replace(LineWrapper.TIE, ' ');
  }
}
