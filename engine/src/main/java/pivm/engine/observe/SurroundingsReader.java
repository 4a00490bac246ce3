package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.rails.rebuild.Surroundings;
import pivm.engine.rails.rebuild.Surroundings.Service;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.IpText;
import pivm.proxmox.json.Json;

/** Reads which servers a cluster relies on, and looks for them among its guests and nodes. */
public final class SurroundingsReader {
  private final Proxmox proxmox;
  private final Inventory seen;
  private final GuestRoles.LocalNetwork network;
  private final List<UnreadPart> unread;
  private final Map<String, String> nodeByAddress = new ConcurrentHashMap<>();

  /**
   * @param seen has all configurations
   */
  public SurroundingsReader(
      Proxmox proxmox, Inventory seen, GuestRoles.LocalNetwork network, List<UnreadPart> unread) {
    this.proxmox = proxmox;
    this.seen = seen;
    this.network = network;
    this.unread = Collections.synchronizedList(unread);
  }

  /**
   * @param own the servers that PIVM's settings name
   */
  public Surroundings read(List<Service> own) {
    unread.addAll(UsesReading.hidden(seen));
    List<String> online = seen.onlineNodes();
    Observer.members(proxmox, seen)
        .orReport("the nodes' addresses", unread::add, List.of())
        .forEach(one -> nodeByAddress.put(one.address(), one.name()));
    List<Service> services =
        Stream.of(
                own.stream(),
                ParallelReads.mapSlow(online, this::ofNode).stream().flatMap(List::stream),
                directories())
            .flatMap(some -> some)
            .filter(one -> !one.hosts().isEmpty())
            .distinct()
            .toList();
    var hosts = new TreeSet<String>();
    services.forEach(one -> hosts.addAll(one.hosts()));
    seen.storages().values().stream()
        .filter(Storage::enabled)
        .forEach(one -> hosts.addAll(Dependencies.of(seen).hostsOf(one)));
    Map<String, Integer> copies = spareCopies(online);
    return new Surroundings(
        services,
        guests(hosts),
        nodes(hosts),
        copies,
        copies.isEmpty() ? List.of() : cephMonitors());
  }

  private List<Service> ofNode(String node) {
    List<String> gateways = new ArrayList<>();
    for (Json.Obj card : get("/nodes/" + node + "/network", "the router of " + node).objects()) {
      hosts(card, "address", "address6")
          .forEach(address -> nodeByAddress.put(address.split("/", 2)[0], node));
      gateways.addAll(hosts(card, "gateway", "gateway6"));
    }
    List<String> resolvers =
        hosts(
            get("/nodes/" + node + "/dns", "the DNS servers of " + node).asObject(),
            "dns1",
            "dns2",
            "dns3");
    return List.of(
        new Service(
            "router",
            gateways.stream().limit(1).toList(),
            "keep the backups, the kit and the packages in the nodes' own network"),
        new Service(
            "DNS",
            resolvers.stream().filter(one -> !IpText.isLoopback(one)).toList(),
            "give the nodes a second DNS server"));
  }

  private Stream<Service> directories() {
    return get("/access/domains", "the login directories").objects().stream()
        .filter(realm -> List.of("ldap", "ad", "openid").contains(realm.text("type", "")))
        .map(realm -> directory(realm.text("realm", "")));
  }

  private Service directory(String realm) {
    Json.Obj fields = get("/access/domains/" + realm, "realm " + realm).asObject();
    String issuer = GuestRoles.hostOf(fields.text("issuer-url", "") + "/");
    return new Service(
        "realm " + realm,
        issuer == null ? hosts(fields, "server1", "server2") : List.of(issuer),
        "its users can't log in until it is back, so keep root's password at hand");
  }

  private Map<String, Integer> guests(Set<String> hosts) {
    var found = new TreeMap<String, Integer>();
    // A stopped copy of a server has its addresses too, so running guests go first.
    List<ObservedGuest> guests =
        seen.guests().values().stream()
            .filter(one -> !one.template() && !one.rehearsalCopy())
            .sorted(Comparator.comparing(one -> !one.running()))
            .toList();
    Map<Integer, List<String>> reported =
        hosts.isEmpty()
            ? Map.of()
            : new AddressReader(proxmox)
                .read(guests.stream().filter(SurroundingsReader::mayHaveOtherAddresses).toList());
    var roles = new GuestRoles(null, network);
    for (ObservedGuest guest : guests) {
      roles
          .among(hosts, guest, seen, reported.getOrDefault(guest.vmid(), List.of()))
          .forEach(host -> found.putIfAbsent(host, guest.vmid()));
    }
    return found;
  }

  private static boolean mayHaveOtherAddresses(ObservedGuest guest) {
    return (guest.type() == GuestType.LXC || guest.value("agent") != null)
        && NetworkCard.of(guest.config()).stream().anyMatch(card -> card.networks().isEmpty());
  }

  private Map<String, String> nodes(Set<String> hosts) {
    var found = new TreeMap<String, String>();
    for (String host : hosts) {
      Stream.concat(Stream.of(host.replaceAll("[\\[\\]]", "")), network.addresses(host).stream())
          .map(nodeByAddress::get)
          .filter(Objects::nonNull)
          .findFirst()
          .or(() ->
              seen.nodes().keySet().stream()
                  .filter(node ->
                      IpText.isLoopback(host)
                          || (host + ".").startsWith(node.toLowerCase(Locale.ROOT) + "."))
                  .findFirst())
          .ifPresent(node -> found.put(host, node));
    }
    return found;
  }

  /** A size that is missing only matters for the loss of one node, which then says so. */
  private Map<String, Integer> spareCopies(List<String> online) {
    var copies = new TreeMap<String, Integer>();
    if (!online.isEmpty()
        && seen.storages().values().stream()
            .anyMatch(one -> List.of("rbd", "cephfs").contains(one.type()))) {
      List<Json.Obj> pools =
          ClusterAnswers.tolerate(
              proxmox,
              ApiCall.get("/nodes/" + online.getFirst() + "/ceph/pool"),
              "Ceph pools",
              new ArrayList<>(),
              Json::objects);
      if (pools != null) {
        pools.forEach(pool ->
            copies.put(
                pool.text("pool_name", ""),
                (int) (pool.integer("size", 0) - pool.integer("min_size", 2))));
      }
    }
    return copies;
  }

  private List<String> cephMonitors() {
    return Objects.requireNonNullElse(
        ClusterAnswers.tolerate(
            proxmox,
            ApiCall.get("/cluster/ceph/status"),
            "Ceph's monitors",
            new ArrayList<>(),
            status ->
                status.asObject().list("quorum_names").stream()
                    .map(name -> String.valueOf(name.asText()))
                    .toList()),
        List.of());
  }

  private static List<String> hosts(Json.Obj fields, String... names) {
    return Stream.of(names)
        .map(name -> fields.text(name, "").toLowerCase(Locale.ROOT))
        .filter(one -> !one.isEmpty())
        .toList();
  }

  private Json get(String path, String what) {
    return Objects.requireNonNullElse(
        ClusterAnswers.tolerate(proxmox, ApiCall.get(path), what, unread, answer -> answer),
        Json.Null.NULL);
  }
}
