package pivm.engine.kinds.datacenter.sdn;

import java.math.BigInteger;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.manifest.AddressRange;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** From pve-network, {@code src/PVE/Network/SDN/SubnetPlugin.pm}. */
final class SubnetRules implements CollectionRules {
  static final String VLAN_AWARE = "a vlanaware vnet can't have subnets";

  private static String network(String id) {
    return SdnRows.SUBNETS.key(id);
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return FieldFormat.named("CIDR").check().apply(network(entry.id())) == null
        ? List.of()
        : List.of(network(entry.id()) + " is not a network such as 10.0.0.0/24");
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    var problems = new TreeMap<String, String>();
    String network = network(id);
    String gateway = values.get("gateway");
    if (gateway != null && !SdnValues.holds(network, gateway) && !network.matches("[^:]*/32")) {
      problems.put("gateway", "must be an address in " + network);
    }
    var taken = new TreeMap<BigInteger, BigInteger>();
    for (Map<String, String> range :
        values.getOrDefault("dhcp-range", "").lines().map(CollectionField::parts).toList()) {
      String start = range.getOrDefault("start-address", "");
      String end = range.getOrDefault("end-address", "");
      if (!SdnValues.holds(network, start) || !SdnValues.holds(network, end)) {
        problems.put("dhcp-range", "must start and end in " + network);
        continue;
      }
      var below = taken.floorEntry(AddressRange.number(end));
      if (AddressRange.number(start).compareTo(AddressRange.number(end)) > 0) {
        problems.put("dhcp-range", "ends before its start " + start + "; swap the addresses");
      } else if (below != null && below.getValue().compareTo(AddressRange.number(start)) >= 0) {
        problems.put("dhcp-range", "has ranges that overlap; merge them");
      }
      taken.put(AddressRange.number(start), AddressRange.number(end));
    }
    return problems;
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    var sdn = new SdnFacts(facts);
    var users = new VnetUsers(facts, review);
    String vnet = SdnRows.SUBNETS.owner(change.id());
    // The nodes take such a gateway's address, and route its network into the vnet.
    if ((change.written().containsKey("gateway")
            || (Setting.of("1").equals(change.written().get("snat"))
                && !change.after().containsKey("gateway")))
        && Set.of("simple", "evpn").contains(sdn.ofZone(vnet, "type"))) {
      routed(change, sdn, users, review);
    }
    if (change.action() == ChangeAction.CREATE) {
      created(change.id(), sdn, review);
    } else if (change.removes()) {
      removed(change.id(), facts, users, review);
    } else if (Stream.of("gateway", "snat", "dhcp-range")
        .anyMatch(
            name -> change.changes(name) && !change.before().getOrDefault(name, "0").equals("0"))) {
      users.risk("change the routes or addresses of {}", users.of(List.of(vnet)));
    }
  }

  @Override
  public List<String> omissions(DesiredObject declared, ObjectDifference change) {
    String gateway = change.after().getOrDefault("gateway", "");
    boolean inRange =
        Stream.of("gateway", "dhcp-range").anyMatch(name -> change.written().containsKey(name))
            && change
                .after()
                .getOrDefault("dhcp-range", "")
                .lines()
                .map(CollectionField::parts)
                .anyMatch(range ->
                    ascends(range.getOrDefault("start-address", ""), gateway)
                        && ascends(gateway, range.getOrDefault("end-address", "")));
    return inRange
        ? List.of("its dhcp-range contains the gateway " + gateway + ", which no guest can use")
        : List.of();
  }

  private static boolean ascends(String low, String high) {
    return Subnet.address(low) != null
        && Subnet.address(high) != null
        && AddressRange.number(low).compareTo(AddressRange.number(high)) <= 0;
  }

  /** Proxmox keeps the spelling of an IPv6 network, but an absent entry means any of them. */
  @Override
  public SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    var absent = new HashMap<String, DesiredObject>();
    declared.values().stream()
        .filter(DesiredObject::absent)
        .forEach(entry -> absent.put(SdnValues.spelled(entry.id()), entry));
    var entries = new TreeMap<>(declared);
    for (String id : facts.objects().keySet()) {
      DesiredObject entry = absent.get(SdnValues.spelled(id));
      if (entry != null) {
        entries.putIfAbsent(id, new DesiredObject(entry.place(), id, true, entry.settings()));
      }
    }
    return entries;
  }

  private static void routed(
      ObjectDifference change, SdnFacts sdn, VnetUsers users, ObjectReview review) {
    String vnet = SdnRows.SUBNETS.owner(change.id());
    var traffic = new NodeTraffic(sdn.facts(), review);
    traffic.keepRoute(network(change.id()));
    String gateway = Subnet.address(change.after().getOrDefault("gateway", ""));
    if (gateway == null) {
      return;
    }
    Subnet network = Subnet.parse(network(change.id()));
    if (network != null) {
      sdn.routers(sdn.zone(sdn.field(SdnRows.VNETS, vnet, "zone")))
          .forEach(node -> traffic.keepNeighbours(node, network, gateway, vnet));
    }
    if (sdn.facts().reader().object(SdnRows.VNETS, vnet) != null) {
      users.block(
          "the nodes would take the gateway's address, which belongs to {}",
          users.of(List.of(vnet)).stream()
              .filter(use ->
                  use.card().networks().stream().anyMatch(one -> one.address().equals(gateway)))
              .toList());
    }
  }

  static Optional<String> hostBits(String id) {
    return Optional.ofNullable(Subnet.parse(network(id)))
        .filter(SdnValues::hasHostBits)
        .map(network ->
            "its id has a host's address; write %s/%s/%d, and the router's address as gateway"
                .formatted(
                    SdnRows.SUBNETS.owner(id), AddressRange.base(network), network.prefix()));
  }

  private static void created(String id, SdnFacts sdn, ObjectReview review) {
    String vnet = SdnRows.SUBNETS.owner(id);
    hostBits(id).ifPresent(review::block);
    if (sdn.field(SdnRows.VNETS, vnet, "vlanaware").equals("1")) {
      review.block(VLAN_AWARE);
    }
    // Only IPv6 networks have several spellings.
    String end = id.substring(id.contains(":") ? id.lastIndexOf('/') : id.indexOf('/'));
    String own = SdnValues.spelled(network(id));
    sdn.facts().objects().keySet().stream()
        .filter(other -> other.endsWith(end) && SdnValues.spelled(network(other)).equals(own))
        .filter(other ->
            sdn.field(SdnRows.VNETS, SdnRows.SUBNETS.owner(other), "zone")
                .equals(sdn.field(SdnRows.VNETS, vnet, "zone")))
        .forEach(other ->
            review.block(
                "its zone already has this network as "
                    + other
                    + "; use that id, or remove it in an earlier run"));
  }

  private static void removed(String id, ObjectFacts facts, VnetUsers users, ObjectReview review) {
    String vnet = SdnRows.SUBNETS.owner(id);
    List<VnetUsers.Use> staying = users.staying(vnet);
    users.block(
        "it has the address of {}",
        staying.stream()
            .filter(use ->
                use.card().networks().stream()
                    .anyMatch(one -> SdnValues.holds(network(id), one.address())))
            .toList());
    users.risk("take a subnet from {}", staying);
    for (Json.Obj address :
        facts.reader().call(ApiCall.get("/cluster/sdn/ipams/pve/status")).objects()) {
      long vmid = address.integer("vmid", -1);
      if (!address.has("gateway")
          && id.equals(address.text("vnet") + "/" + address.text("subnet"))
          && Collections.disjoint(facts.steps(one -> one.vmid() == vmid), review.after())) {
        review.block(
            "the IPAM still has addresses in it; release them first (Datacenter > SDN > IPAM)");
      }
    }
  }
}
