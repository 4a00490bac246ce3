package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.HostingFacts.Listing;
import pivm.engine.model.inventory.HostingFacts.Mapping;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.LocalCloudInit;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.outage.UsbDevice;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.rails.DiskReach;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeHardware;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiHistory.Feature;

/**
 * Reads the facts that determine where some guests can run. Facts that the inventory already has,
 * or that none of the guests depends on, cause no call.
 */
final class HostingReading {

  private final Proxmox proxmox;
  private final Inventory inventory;
  private final HostingFacts known;
  private final List<UnreadPart> unread;

  HostingReading(Proxmox proxmox, Inventory inventory) {
    this.proxmox = proxmox;
    this.inventory = inventory;
    this.known = inventory.hosting();
    this.unread = Collections.synchronizedList(new ArrayList<>(known.unread()));
  }

  /** See {@link Observer#withHosting}. */
  Inventory with(Collection<ObservedGuest> guests, Collection<String> targets) {
    boolean ha = guests.stream().anyMatch(ObservedGuest::byHa);
    var nodes = new TreeSet<>(ha ? inventory.nodes().keySet() : targets);
    guests.forEach(guest -> nodes.add(guest.node()));
    nodes.removeIf(node -> !inventory.online(node));
    List<StartNeeds.Item> items = new ArrayList<>();
    List<Feature> features = new ArrayList<>();
    for (ObservedGuest guest : guests) {
      GuestConfig config = guest.config();
      if (config != null && guest.template()) {
        // It never starts, but Proxmox looks for a file as soon as that is attached.
        StartNeeds.of(config).items().stream()
            .filter(one -> !one.content().isEmpty())
            .forEach(items::add);
      } else if (config != null) {
        StartNeeds needs = StartNeeds.whileRunning(config);
        items.addAll(needs.items());
        features.addAll(needs.features());
      }
    }
    Cluster cluster = withReplication(guests);
    Map<String, Boolean> iommu = iommu(items, nodes);
    Map<String, Set<String>> usb = usb(guests);
    var facts =
        new HostingFacts(
            ha && !known.votes().known() ? VoteReader.read(proxmox) : known.votes(),
            ha && known.ha() == null ? manager() : known.ha(),
            files(items, nodes, cloudInitListings(guests, targets)),
            mappings(items),
            targets.isEmpty()
                ? known.machines()
                : new MachineReading(proxmox, unread).completed(known.machines(), guests, nodes),
            known.versions(),
            known.unlistedBridges(),
            unread.stream().distinct().toList(),
            inventory.hosting().sharers(),
            lost(guests),
            iommu,
            usb,
            known.paths(),
            known.refusedVmids());
    return new InventoryDetails(proxmox, with(facts, features).withCluster(cluster))
        .withHardware(nodes);
  }

  /** Reads what decides whether a node provides these needs. */
  Inventory with(StartNeeds needs, String node) {
    var nodes = new TreeSet<>(Set.of(node));
    Map<String, Boolean> iommu = iommu(needs.items(), nodes);
    var facts =
        new HostingFacts(
            known.votes(),
            known.ha(),
            files(needs.items(), nodes, List.of()),
            mappings(needs.items()),
            known.machines(),
            known.versions(),
            known.unlistedBridges(),
            unread.stream().distinct().toList(),
            inventory.hosting().sharers(),
            known.lost(),
            iommu,
            known.usb(),
            known.paths(),
            known.refusedVmids());
    return new InventoryDetails(proxmox, with(facts, needs.features())).withHardware(nodes);
  }

  private Inventory with(HostingFacts facts, List<Feature> features) {
    Inventory read = inventory.withHosting(facts);
    return features.isEmpty() ? read : VersionReading.completed(proxmox, read);
  }

  /**
   * Proxmox destroys a volume with its owner, even if another guest has it too. Only observed
   * configurations count, since a predicted one may name volumes that are yet to be made.
   */
  private Set<VolumeName> lost(Collection<ObservedGuest> guests) {
    List<VolumeName> borrowed =
        guests.stream()
            .flatMap(guest -> Stream.ofNullable(inventory.guest(guest.vmid())))
            .filter(guest -> inventory.online(guest.node()))
            .flatMap(guest ->
                GuestDisk.of(guest).stream()
                    .filter(disk -> disk.isForeignTo(guest.vmid()))
                    .map(disk -> new VolumeName(disk.volume(), guest.node())))
            .toList();
    var unlisted = new TreeMap<String, SortedSet<String>>();
    var owners = new TreeSet<Integer>();
    for (VolumeName volume : borrowed) {
      Storage storage = inventory.storage(volume.storage());
      owners.add(volume.diskOwner());
      if (storage != null && !storage.lists(volume.diskOwner(), volume.node())) {
        unlisted.computeIfAbsent(volume.node(), _ -> new TreeSet<>()).add(storage.id());
      }
    }
    Inventory read =
        unlisted.isEmpty()
            ? inventory
            : new InventoryDetails(proxmox, inventory)
                .with(PlanningNeeds.listed(unlisted).ofGuests(owners));
    Set<VolumeName> lost = new HashSet<>(known.lost());
    for (VolumeName volume : borrowed) {
      if (DiskReach.isMissing(volume.id(), volume.node(), read)) {
        boolean shared = ExclusiveDisks.isOnAllNodes(volume.id(), inventory);
        lost.add(shared ? new VolumeName(volume.id(), "") : volume);
      }
    }
    return lost;
  }

  private Cluster withReplication(Collection<ObservedGuest> guests) {
    Set<Integer> vmids = new HashSet<>();
    for (ObservedGuest guest : guests) {
      if (inventory.cluster().replicationOf(guest.vmid()).stream()
          .anyMatch(job -> job.status() == null)) {
        vmids.add(guest.vmid());
      }
    }
    return ReplicationReading.withStatus(proxmox, inventory, vmids, List.of(), unread);
  }

  private @Nullable HaManager manager() {
    Json.Obj status =
        ask(
            ApiCall.get("/cluster/ha/status/manager_status"),
            HostingFacts.HA_STATE,
            answer -> answer.asObject().get("manager_status").asObject());
    Json crs =
        ask(ApiCall.get("/cluster/options"), "HA's scheduler", all -> all.asObject().get("crs"));
    List<Json.Obj> rules = ask(ApiCall.get("/cluster/ha/rules"), "HA rules", Json::objects);
    if (status == null || crs == null || rules == null) {
      return null;
    }
    String scheduler = crs instanceof Json.Obj parts ? parts.text("ha") : crs.asText();
    var maintenance = new TreeSet<>(status.get("node_status").asObject().members().keySet());
    maintenance.removeIf(
        node -> !"maintenance".equals(status.get("node_status").asObject().text(node)));
    Json.Obj services = status.get("service_status").asObject();
    var failed = new TreeSet<>(services.members().keySet());
    failed.removeIf(service -> !"error".equals(services.get(service).asObject().text("state")));
    boolean byCount =
        scheduler == null || !(scheduler.contains("static") || scheduler.contains("dynamic"));
    return new HaManager(
        status.text("master_node"),
        byCount,
        isOn(crs, "ha-auto-rebalance") && !byCount,
        isOn(crs, "ha-rebalance-on-start"),
        status.has("disarm"),
        maintenance,
        failed,
        rules.stream()
            .filter(rule -> rule.has("errors"))
            .map(rule -> rule.text("rule", ""))
            .collect(Collectors.toSet()));
  }

  private static boolean isOn(Json crs, String option) {
    return crs instanceof Json.Obj options
        ? options.flag(option)
        : String.valueOf(crs.asText()).contains(option + "=1");
  }

  private Map<Listing, Set<String>> files(
      List<StartNeeds.Item> items, Set<String> nodes, List<Listing> more) {
    // The listings in one group have the same content, so only the first one is read.
    Set<List<Listing>> groups = new LinkedHashSet<>();
    more.forEach(listing -> groups.add(List.of(listing)));
    for (StartNeeds.Item item : items) {
      Storage storage = item.content().isEmpty() ? null : inventory.storage(item.storage());
      if (storage == null || !mayList(storage, item)) {
        continue;
      }
      List<Listing> listings =
          nodes.stream()
              .filter(storage::usableOn)
              .map(node -> new Listing(storage.id(), node, item.content()))
              .filter(listing -> !known.files().containsKey(listing))
              .toList();
      if (!storage.shared()) {
        listings.forEach(listing -> groups.add(List.of(listing)));
      } else if (!listings.isEmpty()) {
        groups.add(listings);
      }
    }
    Map<Listing, Set<String>> files = new HashMap<>(known.files());
    ParallelReads.mapSlow(List.copyOf(groups), this::list).forEach(files::putAll);
    return files;
  }

  /**
   * Without Datastore.Allocate or their content type, Proxmox silently leaves snippets out of a
   * listing, although a start finds them (pve-storage, src/PVE/Storage.pm {@code
   * check_volume_access} and {@code volume_list}).
   */
  private boolean mayList(Storage storage, StartNeeds.Item item) {
    return item.sort() == StartNeeds.Kind.ISO
        || (storage.allows(item.content())
            && inventory.rights().has("/storage/" + storage.id(), "Datastore.Allocate"));
  }

  private Map<Listing, Set<String>> list(List<Listing> alike) {
    Listing first = alike.getFirst();
    String files = first.content().equals("iso") ? "ISO images" : first.content();
    Set<String> volumes =
        ask(
            ApiCall.get("/nodes/" + first.node() + "/storage/" + first.storage() + "/content")
                .with("content", first.content()),
            files + " on " + first.storage() + " of " + first.node(),
            answer ->
                answer.objects().stream()
                    .map(row -> row.text("volid", ""))
                    .collect(Collectors.toUnmodifiableSet()));
    Map<Listing, Set<String>> read = new HashMap<>();
    if (volumes != null) {
      alike.forEach(listing -> read.put(listing, volumes));
    }
    return read;
  }

  private Map<String, Mapping> mappings(List<StartNeeds.Item> items) {
    var kinds = new TreeSet<String>();
    items.stream()
        .filter(item -> item.sort() == StartNeeds.Kind.MAPPING)
        .filter(item -> !known.mappings().containsKey(item.name()))
        .forEach(item -> kinds.add(item.name().split("/", 2)[0]));
    Map<String, Mapping> mappings = new HashMap<>(known.mappings());
    for (String kind : kinds) {
      List<Json.Obj> rows =
          ask(ApiCall.get("/cluster/mapping/" + kind), kind + " mappings", Json::objects);
      for (Json.Obj row : rows == null ? List.<Json.Obj>of() : rows) {
        mappings.put(
            kind + "/" + row.text("id", ""),
            Mapping.of(lines(row.get("map")), row.flag("live-migration-capable")));
      }
      for (StartNeeds.Item item : items) {
        if (rows != null
            && item.sort() == StartNeeds.Kind.MAPPING
            && item.name().startsWith(kind + "/")
            && Stream.of("Mapping.Audit", "Mapping.Use", "Mapping.Modify")
                .anyMatch(
                    privilege -> inventory.rights().has("/mapping/" + item.name(), privilege))) {
          // Proxmox would have listed it, so no node has it.
          mappings.putIfAbsent(item.name(), new Mapping(List.of(), false));
        }
      }
    }
    return mappings;
  }

  /** Without an IOMMU, no device has a group (pve-common, src/PVE/SysFSTools.pm). */
  private Map<String, Boolean> iommu(List<StartNeeds.Item> items, Set<String> nodes) {
    Map<String, Boolean> all = new HashMap<>(known.iommu());
    if (items.stream().anyMatch(item -> item.key().startsWith("hostpci"))) {
      for (String node : nodes) {
        all.computeIfAbsent(
            node,
            _ ->
                Reading.attempt(() -> new NodeHardware(proxmox, node).pci())
                    .orReport("PCI devices of " + node, unread::add, List.of())
                    .stream()
                    .map(device -> device.integer("iommugroup", -1) >= 0)
                    .reduce(Boolean::logicalOr)
                    .orElse(null));
      }
    }
    return all;
  }

  /** Proxmox only lists USB devices with Sys.Modify (pve-manager, PVE/API2/Hardware/USB.pm). */
  private Map<String, Set<String>> usb(Collection<ObservedGuest> guests) {
    Map<String, Set<String>> all = new HashMap<>(known.usb());
    for (ObservedGuest guest : guests) {
      if (!UsbDevice.added(inventory.guest(guest.vmid()), guest).isEmpty()
          && inventory.online(guest.node())
          && inventory.rights().has("/", "Sys.Modify")) {
        all.computeIfAbsent(
            guest.node(),
            node ->
                ask(
                    ApiCall.get("/nodes/" + node + "/hardware/usb"),
                    "USB devices of " + node,
                    UsbDevice::names));
      }
    }
    return all;
  }

  private static String lines(Json map) {
    return (map instanceof Json.Arr(var entries) ? entries : List.of(map))
        .stream().map(entry -> String.valueOf(entry.asText())).collect(Collectors.joining("\n"));
  }

  private <T> @Nullable T ask(ApiCall call, String subject, Function<Json, T> read) {
    return ClusterAnswers.tolerate(proxmox, call, subject, unread, read);
  }

  /**
   * A local cloud-init drive keeps its name when it moves, so a leftover on the target is in its
   * way.
   */
  private List<Listing> cloudInitListings(
      Collection<ObservedGuest> guests, Collection<String> targets) {
    List<Listing> listings = new ArrayList<>();
    for (ObservedGuest guest : guests) {
      for (String volume : LocalCloudInit.volumes(guest, inventory)) {
        String id = volume.split(":", 2)[0];
        targets.stream()
            .filter(node -> !node.equals(guest.node()) && inventory.online(node))
            .filter(node -> Objects.requireNonNull(inventory.storage(id)).usableOn(node))
            .map(node -> new Listing(id, node, "images"))
            .filter(listing -> !known.files().containsKey(listing))
            .forEach(listings::add);
      }
    }
    return listings;
  }
}
