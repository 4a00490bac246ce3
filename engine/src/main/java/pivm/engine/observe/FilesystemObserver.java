package pivm.engine.observe;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.ConfigSection;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.GuestConfigFile;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.files.StatusFile;

/**
 * Reads the cluster file system, without any API call. If the status files are missing from that
 * file system, the guests' power states and resource usage are unknown.
 */
final class FilesystemObserver implements Observer {
  private static final String NOT_IN_FILES = "it is not in the cluster file system";

  private final ClusterFilesystem files;

  FilesystemObserver(Path root) {
    this.files = new ClusterFilesystem(root);
  }

  @Override
  public Inventory observe(ObservationRequest request) {
    var reading = new FilesystemReading(files);
    SortedMap<String, Node> nodes = reading.nodes();
    SortedMap<Integer, String> pools = reading.poolOfGuests();
    SortedMap<String, HaResource> ha = reading.ha();
    var guests = new TreeMap<Integer, ObservedGuest>();
    for (ClusterFilesystem.GuestFile file : files.guestFiles()) {
      ObservedGuest guest = guest(file, reading.status(), nodes, request, pools, ha);
      if (guest != null) {
        guests.put(guest.vmid(), guest);
      }
    }
    return new Inventory(
        reading.cluster(new TreeSet<>(guests.keySet())),
        nodes,
        guests,
        reading.storages(nodes),
        AccessRights.all(),
        unknown(nodes, reading.status()));
  }

  private static List<UnreadPart> unknown(SortedMap<String, Node> nodes, StatusFile status) {
    List<UnreadPart> unknown = new ArrayList<>();
    for (Node node : nodes.values()) {
      if (!node.online()) {
        unknown.add(
            UnreadPart.offline(
                Subject.node(node.name()), "offline; the state of its guests is unknown"));
      }
    }
    if (status.isEmpty()) {
      unknown.add(
          new UnreadPart(
              "power state of guests, memory and storage usage",
              "there is no status file (.rrd) in this copy of the cluster file system"));
    }
    return unknown;
  }

  /**
   * Returns a guest, or null if the guest no longer exists. Its configuration is included only if
   * requested. The config file is always read, because the tags aren't stored anywhere else.
   */
  private static @Nullable ObservedGuest guest(
      ClusterFilesystem.GuestFile file,
      StatusFile status,
      SortedMap<String, Node> nodes,
      ObservationRequest request,
      SortedMap<Integer, String> pools,
      SortedMap<String, HaResource> ha) {
    GuestLocation location = location(file);
    ObservedGuest listed = listed(location, status, nodes, pools, ha);
    GuestConfig config = ClusterFilesystem.config(file);
    if (config == null) {
      return null;
    }
    ObservedGuest guest = GuestFacts.with(listed, config);
    StatusFile.GuestStatus reported = guest.running() ? status.guest(guest.vmid()) : null;
    if (reported != null && guest.lock() != null) {
      guest =
          GuestFacts.withPower(
              guest, ResourceReading.power(String.valueOf(reported.power()), guest.lock()));
    }
    return request.wants(location.vmid()) ? guest : guest.withConfig(null);
  }

  private static @Nullable GuestConfigFile read(ClusterFilesystem.GuestFile file) {
    ClusterFilesystem.Guest guest = ClusterFilesystem.guest(file);
    return guest == null ? null : guest.config();
  }

  private static ObservedGuest listed(
      GuestLocation location,
      StatusFile status,
      SortedMap<String, Node> nodes,
      SortedMap<Integer, String> pools,
      SortedMap<String, HaResource> ha) {
    int vmid = location.vmid();
    Node node = nodes.get(location.node());
    boolean visible = node != null && node.online();
    StatusFile.GuestStatus guestStatus = status.guest(vmid);
    String name = guestStatus == null ? null : guestStatus.name();
    String power = guestStatus == null ? null : guestStatus.power();
    return new ObservedGuest(
        location.type(),
        vmid,
        name == null ? "" : name,
        location.node(),
        visible && power != null ? ResourceReading.power(power, null) : PowerState.UNKNOWN,
        guestStatus != null && guestStatus.template(),
        null,
        guestStatus == null ? 0 : orNone(guestStatus.memoryMax()),
        guestStatus == null ? 0 : orNone(guestStatus.memoryUsed()),
        guestStatus == null ? 0 : orNone(guestStatus.uptime()),
        pools.get(vmid),
        new TreeSet<>(),
        ha.isEmpty() ? null : ha.get(location.serviceId()),
        null,
        null,
        guestStatus == null || !visible || location.type() != GuestType.LXC
            ? null
            : ResourceReading.root(orNone(guestStatus.diskMax()), orNone(guestStatus.diskUsed())));
  }

  private static long orNone(@Nullable Long value) {
    return value == null ? 0 : value;
  }

  private static GuestLocation location(ClusterFilesystem.GuestFile file) {
    return new GuestLocation(file.type(), file.vmid(), file.node());
  }

  private static List<Snapshot> snapshots(GuestConfigFile file) {
    List<Snapshot> snapshots = new ArrayList<>();
    file.snapshots().forEach((name, section) -> snapshots.add(snapshot(name, file.shown(section))));
    return snapshots;
  }

  private static Snapshot snapshot(String name, SortedMap<String, String> values) {
    String time = values.get("snaptime");
    return new Snapshot(
            name,
            time == null ? null : Instant.ofEpochSecond(Long.parseLong(time)),
            values.getOrDefault("description", ""),
            values.get("parent"),
            values.containsKey("vmstate"),
            values.get("snapstate"))
        .withConfig(values);
  }

  @Override
  public Inventory details(Inventory inventory, PlanningNeeds needs) {
    var guests = new TreeMap<>(inventory.guests());
    for (int vmid : needs.snapshots()) {
      ClusterFilesystem.GuestFile file = files.guestFile(vmid);
      GuestConfigFile config = file == null ? null : read(file);
      if (config != null) {
        guests.computeIfPresent(vmid, (_, guest) -> guest.withSnapshots(snapshots(config)));
      }
    }
    List<UnreadPart> unknown = new ArrayList<>(inventory.unknown());
    needs
        .volumes()
        .forEach((node, storages) ->
            storages.forEach(id ->
                unknown.add(new UnreadPart(Subject.of("storage", id).on(node), NOT_IN_FILES))));
    needs.nodes().forEach(node -> unknown.add(new UnreadPart("bridges of " + node, NOT_IN_FILES)));
    return inventory.withGuests(guests).withUnknown(unknown.stream().distinct().toList());
  }

  /** The config files of all nodes are available, even those of offline nodes. */
  @Override
  public Inventory withUses(Inventory inventory) {
    List<VolumeUses.Use> uses = new ArrayList<>();
    for (ClusterFilesystem.Guest guest : files.guests()) {
      GuestConfigFile config = guest.config();
      GuestLocation place = location(guest.file());
      String name = config.config().name();
      String subject = Subject.guest(place.type(), place.vmid(), name == null ? "" : name).text();
      var sections = new TreeMap<>(config.snapshots());
      sections.put("", config.current());
      sections.forEach((section, values) ->
          config
              .shown(values)
              .forEach((key, value) -> UsesReading.add(uses, subject, place, section, key, value)));
      ConfigSection waiting = config.pending();
      if (waiting != null) {
        config
            .shown(waiting)
            .forEach((key, value) -> UsesReading.add(uses, subject, place, "", key, value));
      }
    }
    return inventory.withUses(new VolumeUses(uses.stream().distinct().toList(), List.of()));
  }

  /** The config files of all nodes are available, even those of offline nodes. */
  @Override
  public Inventory withAddresses(Inventory inventory) {
    var guests = new TreeMap<>(inventory.guests());
    for (ClusterFilesystem.GuestFile file : files.guestFiles()) {
      ObservedGuest guest = guests.get(file.vmid());
      GuestConfigFile config = guest == null || guest.config() != null ? null : read(file);
      if (guest != null && config != null) {
        guests.put(file.vmid(), GuestFacts.with(guest, config.config()));
      }
    }
    return inventory.withGuests(guests);
  }

  /** Returns the latest tasks in the cluster log. */
  RecentTasks recentTasks() {
    return RecentTasks.logged(files.log());
  }

  /** Only the API has these facts. */
  @Override
  public Inventory withListings(
      Inventory inventory, Collection<ObservedGuest> guests, Collection<String> targets) {
    return inventory;
  }

  @Override
  public @Nullable GuestLocation locate(int vmid) {
    ClusterFilesystem.GuestFile file = files.guestFile(vmid);
    return file == null ? null : location(file);
  }

  @Override
  public @Nullable ObservedGuest guest(int vmid) {
    ClusterFilesystem.GuestFile file = files.guestFile(vmid);
    GuestConfigFile config = file == null ? null : read(file);
    if (file == null || config == null) {
      return null;
    }
    var reading = new FilesystemReading(files);
    GuestConfig seen = config.config();
    return GuestFacts.with(
        listed(
            location(file),
            reading.status(),
            reading.nodes(),
            reading.poolOfGuests(),
            reading.ha()),
        seen);
  }

  @Override
  public ClusterFilesystem files() {
    return files;
  }
}
