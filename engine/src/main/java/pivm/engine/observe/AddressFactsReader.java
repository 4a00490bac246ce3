package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.model.inventory.AddressFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeInterfaces;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AddressUse;
import pivm.engine.rails.prediction.NodeAddressEffects;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.GuestType;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Adds {@link AddressFacts} to an inventory, as far as they are needed. */
public final class AddressFactsReader {
  private final Proxmox proxmox;
  private final Inventory inventory;
  private final List<UnreadPart> unread = Collections.synchronizedList(new ArrayList<>());

  public AddressFactsReader(Proxmox proxmox, Inventory inventory) {
    this.proxmox = proxmox;
    this.inventory = inventory;
  }

  /** A guest with a VLAN tag can't move to every node. */
  Inventory forMoves(Collection<ObservedGuest> guests, Collection<String> targets) {
    AddressFacts known = inventory.objects().addresses();
    var nodes = new TreeSet<String>();
    for (ObservedGuest guest : targets.isEmpty() ? List.<ObservedGuest>of() : guests) {
      boolean live = guest.running() && guest.type() == GuestType.QEMU;
      for (NetworkCard card : NetworkCard.of(guest.config())) {
        if (live
            || card.vlan() != null
            || String.valueOf(guest.value(card.key())).contains("mtu=")) {
          nodes.addAll(targets);
          nodes.add(guest.node());
        }
      }
    }
    return nodes.isEmpty()
        ? inventory
        : with(
            new AddressFacts(interfaces(nodes), known.members(), known.vnets(), known.restored()));
  }

  /**
   * Also adds the configurations of all guests if the plan gives anybody an address.
   *
   * @param comparesStarts true if starting a guest counts as that, even if no other entry has its
   *     address
   */
  public Inventory forPlan(
      Plan plan, DesiredState desired, Observer observer, boolean comparesStarts) {
    if (plan.steps().isEmpty()) {
      return inventory;
    }
    Map<Integer, GuestConfig> restored = restored(plan);
    Inventory read =
        with(new AddressFacts(interfaces(List.of()), Map.of(), new TreeMap<>(), restored));
    var use = new AddressUse(plan, read);
    List<NetworkCard> cards =
        use.changed().stream().flatMap(vmid -> use.connected(vmid).stream()).toList();
    boolean ofNodes =
        plan.hasStep(step ->
            step.operation() instanceof NetworkOperation.Stage stage
                && NodeAddressEffects.any(stage.calls()));
    if (ofNodes || !cards.isEmpty()) {
      SortedMap<String, NodeInterfaces> nodes = interfaces(inventory.nodes().keySet());
      Set<String> others =
          cards.stream()
              .flatMap(card -> Stream.ofNullable(card.bridge()))
              .distinct()
              .filter(bridge -> nodes.values().stream().noneMatch(one -> one.has(bridge)))
              .collect(Collectors.toSet());
      read =
          with(
              new AddressFacts(
                  nodes,
                  members(),
                  ofNodes || !others.isEmpty() ? vnets(others, plan) : new TreeMap<>(),
                  restored));
    }
    return ofNodes
            || use.change()
            || (comparesStarts && !cards.isEmpty())
            || use.startsWithAddressIn(desired)
        ? observer.withAddresses(read)
        : read;
  }

  /** Adds the addresses of the nodes that are online. */
  public Inventory ofNodes() {
    return with(
        new AddressFacts(
            interfaces(inventory.nodes().keySet()), Map.of(), new TreeMap<>(), Map.of()));
  }

  private Inventory with(AddressFacts facts) {
    return inventory
        .withObjects(inventory.objects().withAddresses(facts))
        .withUnknown(
            Stream.concat(inventory.unknown().stream(), unread.stream()).distinct().toList());
  }

  private Map<Integer, GuestConfig> restored(Plan plan) {
    var restored = new HashMap<Integer, GuestConfig>();
    for (Step step : plan.steps()) {
      if (step.operation() instanceof Operation.Create create && create.restores()) {
        restored.compute(
            step.vmid(),
            (_, _) -> SavedConfig.in(proxmox, create.backup(), create.type(), step.node()));
      }
    }
    return restored;
  }

  private SortedMap<String, NodeInterfaces> interfaces(Collection<String> names) {
    var nodes = new TreeMap<>(inventory.objects().addresses().nodes());
    ParallelReads.mapSlow(
            names.stream()
                .filter(node -> inventory.online(node) && !nodes.containsKey(node))
                .toList(),
            node -> Map.entry(node, list(InterfaceEntry.call(node), "addresses of " + node)))
        .forEach(one -> nodes.put(one.getKey(), new NodeInterfaces(one.getValue())));
    return nodes;
  }

  private Map<String, String> members() {
    var members = new TreeMap<String, String>();
    if (inventory.rights().has("/", "Sys.Audit")) {
      for (ClusterStatus.Member one :
          Observer.members(proxmox, inventory)
              .orReport("addresses of the nodes", unread::add, List.of())) {
        Optional.ofNullable(Subnet.address(one.address()))
            .ifPresent(address -> members.put(address, one.name()));
      }
    }
    return members;
  }

  /**
   * @param used the vnets whose gateways are needed
   */
  private SortedMap<String, AddressFacts.Vnet> vnets(Set<String> used, Plan plan) {
    List<ObjectOperation> writes =
        plan.steps().stream()
            .map(Step::operation)
            .filter(ObjectOperation.class::isInstance)
            .map(ObjectOperation.class::cast)
            .toList();
    var zones = objects(SdnRows.ZONES, "", "zone", writes);
    var vnets = new TreeMap<String, AddressFacts.Vnet>();
    objects(SdnRows.VNETS, "", "vnet", writes)
        .forEach((name, vnet) -> {
          Map<String, String> zone =
              zones.getOrDefault(vnet.getOrDefault("zone", ""), new TreeMap<>());
          Map<Subnet, String> subnets = used.contains(name) ? subnets(name, writes) : Map.of();
          var gateways = new TreeSet<String>();
          if (Set.of("simple", "evpn").contains(zone.getOrDefault("type", ""))) {
            subnets.values().stream().filter(one -> !one.isEmpty()).forEach(gateways::add);
          }
          vnets.put(
              name,
              new AddressFacts.Vnet(
                  zone.getOrDefault("bridge", ""),
                  Stream.of(vnet, zone).flatMap(one -> Stream.ofNullable(one.get("tag"))).toList(),
                  CollectionField.words(zone.get("nodes")),
                  gateways,
                  subnets));
        });
    return vnets;
  }

  private Map<Subnet, String> subnets(String vnet, List<ObjectOperation> writes) {
    var subnets = new LinkedHashMap<Subnet, String>();
    objects(SdnRows.SUBNETS, vnet, "cidr", writes)
        .forEach((id, fields) -> {
          Subnet subnet = Subnet.parse(SdnRows.SUBNETS.key(id));
          if (subnet != null) {
            subnets.put(
                subnet, Objects.toString(Subnet.address(fields.getOrDefault("gateway", "")), ""));
          }
        });
    return subnets;
  }

  /** Returns one owner's objects after the plan. */
  private SortedMap<String, SortedMap<String, String>> objects(
      ClusterCollection row, String owner, String key, List<ObjectOperation> writes) {
    var objects = new TreeMap<String, SortedMap<String, String>>();
    if (writes.stream()
        .noneMatch(one ->
            one.kind().equals(SdnRows.VNETS.kind())
                && one.id().equals(owner)
                && one.action() == ChangeAction.CREATE)) {
      list(ApiCall.get(row.path(owner)), row.kind().plural())
          .forEach(one -> objects.put(row.id(owner, one.text(key, "")), row.values(one)));
    }
    writes.stream()
        .filter(one -> one.kind().equals(row.kind()) && row.owner(one.id()).equals(owner))
        .forEach(one ->
            objects.compute(
                one.id(),
                (_, old) ->
                    one.action() == ChangeAction.DESTROY
                        ? null
                        : one.fields(old == null ? Map.of() : old)));
    return objects;
  }

  private List<Json.Obj> list(ApiCall call, String subject) {
    return Objects.requireNonNullElse(
        ClusterAnswers.tolerate(proxmox, call, subject, unread, Json::objects), List.of());
  }
}
