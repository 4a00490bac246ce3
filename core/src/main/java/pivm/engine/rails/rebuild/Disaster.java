package pivm.engine.rails.rebuild;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.rails.rebuild.GuestSource.Survival;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/** The loss of one node or of all, with everything in it or plugged into it. Not thread-safe. */
public final class Disaster {
  private static final Fate SAFE = new Fate(Survival.SURVIVES, "");

  /**
   * @param reason a clause that follows the storage's name; empty if it survives
   */
  record Fate(Survival survival, String reason) {}

  private final Inventory inventory;
  private final @Nullable String node;
  private final Surroundings around;
  private final Map<String, Fate> shared = new HashMap<>();

  /**
   * @param node null for the whole cluster
   */
  public Disaster(Inventory inventory, @Nullable String node, Surroundings around) {
    this.inventory = inventory;
    this.node = node;
    this.around = around;
  }

  public Inventory inventory() {
    return inventory;
  }

  public @Nullable String node() {
    return node;
  }

  Surroundings around() {
    return around;
  }

  public boolean takes(String name) {
    return node == null || node.equals(name);
  }

  /** Returns the guests that lose their node or a disk. */
  public List<ObservedGuest> guests() {
    return inventory.guests().values().stream()
        .filter(guest -> !guest.rehearsalCopy())
        .filter(guest -> takes(guest.node()) || !keepsVolumes(guest))
        .toList();
  }

  private boolean keepsVolumes(ObservedGuest guest) {
    return GuestDisk.of(guest).stream()
        .allMatch(disk -> disk.isPath() || disk(guest, disk) == Survival.SURVIVES);
  }

  /** Judges what a node sees on a storage. */
  Fate storage(String id, String seenFrom) {
    Storage storage = inventory.storage(id);
    if (storage == null) {
      return new Fate(Survival.UNKNOWN, "which PIVM can't see");
    }
    if (!storage.shared()) {
      return takes(seenFrom) ? new Fate(Survival.LOST, "which is lost with " + seenFrom) : SAFE;
    }
    // The first value ends the search if a guest has its disks on the storage that it serves.
    Fate fate = shared.putIfAbsent(id, new Fate(Survival.LOST, "which depends on itself"));
    if (fate == null) {
      fate = judge(storage);
      shared.put(id, fate);
    }
    return fate;
  }

  private Fate judge(Storage storage) {
    if (storage.fields().isEmpty()) {
      return new Fate(Survival.UNKNOWN, "whose definition can't be read");
    }
    if (isOwnCeph(storage)) {
      return ceph(storage);
    }
    String server = lostServer(hosts(storage));
    return server == null ? SAFE : new Fate(Survival.LOST, "which " + server + " serves");
  }

  List<String> hosts(Storage storage) {
    return Dependencies.of(inventory).hostsOf(storage);
  }

  /** Only an external Ceph cluster needs {@code monhost} (pve-storage, src/PVE/CephConfig.pm). */
  boolean isOwnCeph(Storage storage) {
    return List.of("rbd", "cephfs").contains(storage.type())
        && !storage.fields().isEmpty()
        && around.nodes().keySet().containsAll(hosts(storage));
  }

  private Fate ceph(Storage storage) {
    if (node == null) {
      return new Fate(Survival.LOST, "which is the cluster's own Ceph");
    }
    String pool = storage.fields().getOrDefault("pool", "rbd");
    Collection<String> pools =
        storage.type().equals("rbd")
            ? List.of(pool, storage.fields().getOrDefault("data-pool", pool))
            : around.spareCopies().keySet();
    return !pools.isEmpty()
            && pools.stream().allMatch(one -> around.spareCopies().getOrDefault(one, 0) > 0)
            && keepsCephMonitors()
        ? SAFE
        : new Fate(Survival.UNKNOWN, "which isn't known to work without " + node);
  }

  /** Monitors are named after their nodes. A single one is no majority of two or three. */
  boolean keepsCephMonitors() {
    List<String> monitors = around.cephMonitors();
    return monitors.size() > 2
        || monitors.stream().filter(name -> inventory.node(name) != null && !takes(name)).count()
            > 1;
  }

  /** Names the guest or node behind the first host if all of them are lost; otherwise null. */
  @Nullable String lostServer(List<String> hosts) {
    List<String> lost = hosts.stream().map(this::lostHost).filter(Objects::nonNull).toList();
    return lost.isEmpty() || lost.size() < hosts.size() ? null : lost.getFirst();
  }

  private @Nullable String lostHost(String host) {
    String member = around.nodes().get(host);
    if (member != null) {
      return takes(member) ? "node " + member : null;
    }
    ObservedGuest guest = inventory.guest(around.guests().getOrDefault(host, 0));
    return guest == null
            || (node != null && keepsVolumes(guest) && (!takes(guest.node()) || isPortable(guest)))
        ? null
        : guest.subject();
  }

  /** A server's data may well be behind a controller or a path of its node. */
  private static boolean isPortable(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config != null
        && StartNeeds.of(config).items().stream()
            .noneMatch(item ->
                item.sort() == StartNeeds.Kind.HOST_DEVICE
                    || item.sort() == StartNeeds.Kind.OPTIONAL_PATH
                    || item.sort() == StartNeeds.Kind.MAPPING);
  }

  /** Judges a volume, which also survives as a replica on a remaining node, or a node's path. */
  Survival disk(ObservedGuest guest, GuestDisk disk) {
    String id = disk.storage();
    if (id == null) {
      return disk.isPath() ? path(guest, disk) : Survival.UNKNOWN;
    }
    Survival own = storage(id, guest.node()).survival();
    if (own != Survival.LOST || node == null || !isReplicable(disk)) {
      return own;
    }
    if (replica(guest) != null) {
      return Survival.SURVIVES;
    }
    return !inventory.cluster().replication().isKnown()
            || jobs(guest).anyMatch(job -> job.status() == null)
        ? Survival.UNKNOWN
        : Survival.LOST;
  }

  private Survival path(ObservedGuest guest, GuestDisk disk) {
    for (Storage storage : inventory.storages().values()) {
      String folder = storage.fields().getOrDefault("path", "/mnt/pve/" + storage.id());
      if (storage.shared() && (disk.volume() + "/").startsWith(folder + "/")) {
        return storage(storage.id(), guest.node()).survival();
      }
    }
    return !takes(guest.node()) || BooleanText.isOn(option(disk, "shared"))
        ? Survival.SURVIVES
        : Survival.LOST;
  }

  private boolean isReplicable(GuestDisk disk) {
    Storage storage = inventory.storageOf(disk);
    return storage != null
        && storage.type().equals("zfspool")
        && !Boolean.FALSE.equals(BooleanText.parse(option(disk, "replicate")));
  }

  private static @Nullable String option(GuestDisk disk, String name) {
    DiskSetting setting = disk.setting();
    return setting == null ? null : setting.options().get(name);
  }

  record Replica(String node, Instant at) {}

  /** Returns the newest replica on a remaining node; null if none is known. */
  @Nullable Replica replica(ObservedGuest guest) {
    return jobs(guest)
        .flatMap(job ->
            Optional.ofNullable(job.status())
                .map(ReplicationJob.Status::lastSync)
                .map(at -> new Replica(job.target(), at))
                .stream())
        .max(Comparator.comparing(Replica::at))
        .orElse(null);
  }

  Stream<ReplicationJob> jobs(ObservedGuest guest) {
    return inventory.cluster().replicationOf(guest.vmid()).stream()
        .filter(job -> job.enabled() && !takes(job.target()));
  }
}
