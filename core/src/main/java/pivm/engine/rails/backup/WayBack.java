package pivm.engine.rails.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * A snapshot as a way back: whether a rollback to it would work, and what it would cost.
 *
 * <p>Based on {@code snapshot_rollback} in pve-guest-common (src/PVE/AbstractConfig.pm).
 *
 * @param obstacles why the rollback can't be made, as parts of a sentence; empty if no reason is
 *     known
 * @param inTheWay later snapshots that have to be deleted first, latest first
 * @param costs what the rollback does besides discarding newer data, as parts of a sentence
 * @param onZfs true if snapshots that Proxmox doesn't list may be in the way too
 */
public record WayBack(
    Snapshot snapshot,
    List<String> obstacles,
    List<Snapshot> inTheWay,
    List<String> costs,
    boolean onZfs) {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("d MMM yyyy HH:mm 'UTC'", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  public WayBack {
    obstacles = List.copyOf(obstacles);
    inTheWay = List.copyOf(inTheWay);
    costs = List.copyOf(costs);
  }

  /**
   * Returns the call that deletes a snapshot in the way. Replication needs a snapshot in common
   * with the replica, but the older one takes that role.
   */
  public static Operation.DeleteSnapshot deletion(
      Snapshot later, ObservedGuest guest, Inventory inventory) {
    boolean force = !later.complete() || !inventory.cluster().replicationOf(guest.vmid()).isEmpty();
    return new Operation.DeleteSnapshot(guest.type(), guest.vmid(), later.name(), force);
  }

  /** Returns a guest's ways back, latest first; null if the guest or its snapshots weren't read. */
  public static @Nullable List<WayBack> of(int vmid, Inventory inventory) {
    ObservedGuest guest = inventory.guest(vmid);
    List<Snapshot> all = guest == null ? null : guest.snapshots();
    return guest == null || all == null
        ? null
        : SnapshotTree.latestFirst(all).stream().map(one -> to(one, guest, inventory)).toList();
  }

  /** Returns the way back to one of the guest's snapshots. */
  public static WayBack to(Snapshot snapshot, ObservedGuest guest, Inventory inventory) {
    List<String> obstacles = new ArrayList<>();
    if (guest.template()) {
      obstacles.add("Proxmox can't roll back a template");
    }
    if (!snapshot.complete()) {
      obstacles.add("the snapshot is incomplete, because a task was interrupted");
    }
    List<GuestDisk> disks = disks(snapshot, guest);
    for (GuestDisk disk : disks) {
      if (isOfBackup(snapshot, guest) && !disk.key().equals("rootfs") && !disk.inBackup()) {
        obstacles.add(
            "a backup has left that snapshot, which lacks "
                + disk.key()
                + ", and Proxmox could delete that volume");
      }
      String missing = DiskReach.problem(disk, guest.node(), inventory);
      if (missing != null) {
        obstacles.add("its disk " + disk.key() + " " + missing);
      }
    }
    for (GuestDisk disk : detachedSince(snapshot, guest)) {
      if (DiskReach.isMissing(disk.volume(), guest.node(), inventory)) {
        obstacles.add("its disk " + disk.key() + " was " + disk.volume() + ", which is gone");
      }
    }
    List<GuestDisk> linear =
        disks.stream().filter(disk -> SnapshotMethod.of(disk, inventory).onlyLatest()).toList();
    List<Snapshot> inTheWay = laterOn(linear, snapshot, guest);
    boolean onZfs =
        linear.stream().anyMatch(disk -> SnapshotMethod.of(disk, inventory) == SnapshotMethod.ZFS);
    return new WayBack(snapshot, obstacles, inTheWay, costs(disks, guest), onZfs);
  }

  /**
   * True for the snapshot of a container's backup. It lists all mount points, but only those in the
   * backup have it (pve-container, src/PVE/LXC/Config.pm). LVM-thin removes a volume before it
   * finds that out (pve-storage, LvmThinPlugin.pm {@code volume_snapshot_rollback}).
   */
  public static boolean isOfBackup(Snapshot snapshot, ObservedGuest guest) {
    return guest.type() == GuestType.LXC && snapshot.name().equals("vzdump");
  }

  /** The disks in a snapshot. If its configuration wasn't read, the current disks are assumed. */
  public static List<GuestDisk> disks(Snapshot snapshot, ObservedGuest guest) {
    return snapshot.config().isEmpty()
        ? GuestDisk.of(guest)
        : GuestDisk.of(new GuestConfig(guest.type(), snapshot.config(), new TreeMap<>(), null));
  }

  /** Requests the storages' contents that tell whether the snapshot's volumes still exist. */
  public static PlanningNeeds listings(Snapshot snapshot, ObservedGuest guest) {
    var storages = new TreeMap<String, SortedSet<String>>();
    detachedSince(snapshot, guest).stream()
        .flatMap(disk -> Stream.ofNullable(disk.storage()))
        .forEach(id -> storages.computeIfAbsent(guest.node(), _ -> new TreeSet<>()).add(id));
    return PlanningNeeds.listed(storages);
  }

  /** Returns the snapshot's disks that the guest no longer has. */
  public static List<GuestDisk> detachedSince(Snapshot snapshot, ObservedGuest guest) {
    List<String> attached = GuestDisk.of(guest).stream().map(GuestDisk::volume).toList();
    return disks(snapshot, guest).stream()
        .filter(disk -> !attached.contains(disk.volume()))
        .toList();
  }

  /**
   * Returns the snapshot's volumes that the config doesn't name. They become unused disks when the
   * snapshot is deleted, whoever owns them (pve-guest-common, src/PVE/AbstractConfig.pm {@code
   * snapshot_delete}).
   */
  public static List<GuestDisk> onlyIn(Snapshot snapshot, GuestConfig config) {
    Set<String> named =
        Stream.concat(GuestDisk.withUnused(config).stream(), GuestDisk.next(config).stream())
            .map(GuestDisk::volume)
            .collect(Collectors.toSet());
    return GuestDisk.of(GuestConfig.of(config.type(), snapshot.config())).stream()
        .filter(disk -> !disk.isPath() && !named.contains(disk.volume()))
        .toList();
  }

  /** The ids of the volumes in a snapshot. */
  public static Set<String> volumes(Snapshot snapshot, ObservedGuest guest) {
    return disks(snapshot, guest).stream().map(GuestDisk::volume).collect(Collectors.toSet());
  }

  private static List<Snapshot> laterOn(
      List<GuestDisk> disks, Snapshot snapshot, ObservedGuest guest) {
    List<Snapshot> all = guest.snapshots();
    return all == null || disks.isEmpty()
        ? List.of()
        : SnapshotTree.descendants(snapshot, all).stream()
            .filter(one ->
                disks.stream().map(GuestDisk::volume).anyMatch(volumes(one, guest)::contains))
            .toList();
  }

  private static List<String> costs(List<GuestDisk> then, ObservedGuest guest) {
    List<String> costs = new ArrayList<>();
    GuestConfig config = guest.config();
    if (config != null && !config.pending().isEmpty()) {
      costs.add("its pending changes are discarded");
      for (GuestDisk disk : pendingDisks(config)) {
        if (then.stream().noneMatch(one -> one.volume().equals(disk.volume()))) {
          costs.add(
              "the pending disk %s (%s) %s and keeps its data"
                  .formatted(
                      disk.key(),
                      disk.volume(),
                      guest.running() && guest.type() == GuestType.QEMU
                          ? "becomes an unused disk"
                          : "isn't attached"));
        }
      }
    }
    for (GuestDisk disk : GuestDisk.of(guest)) {
      GuestDisk earlier =
          then.stream().filter(one -> one.volume().equals(disk.volume())).findFirst().orElse(null);
      Long before = earlier == null ? null : earlier.size();
      Long now = disk.size();
      if (earlier == null) {
        costs.add(
            disk.key()
                + " was added or moved since, so "
                + disk.volume()
                + (disk.isPath() ? " is no longer attached" : " is detached and keeps its data"));
      } else if (before != null && now != null && before < now) {
        costs.add(disk.key() + " shrinks back to " + SpelledNumbers.size(before));
      }
    }
    then.stream()
        .filter(disk -> disk.isForeignTo(guest.vmid()))
        .forEach(disk ->
            costs.add(
                "%s (%s) isn't its own, but its data is rolled back too"
                    .formatted(disk.key(), disk.volume())));
    return costs;
  }

  /**
   * Returns the volumes that wait to be attached. A VM's stop before a rollback attaches them
   * (qemu-server, src/PVE/QemuServer.pm {@code vm_stop_cleanup}), and the rollback detaches them.
   */
  private static List<GuestDisk> pendingDisks(GuestConfig config) {
    List<String> attached = GuestDisk.of(config).stream().map(GuestDisk::volume).toList();
    return GuestDisk.next(config).stream()
        .filter(disk -> disk.setting() instanceof DiskSetting.Attach && !disk.isPath())
        .filter(disk -> !attached.contains(disk.volume()))
        .toList();
  }

  /** True unless a reason is known why the rollback would be refused. */
  public boolean works() {
    return obstacles.isEmpty();
  }

  /** True if PIVM took the snapshot before an update, or may have. */
  public boolean precedesUpdate() {
    SafetyCopy copy = SafetyCopy.of(snapshot);
    return copy != null && copy.purpose().mayBeUpdate();
  }

  /** See {@link #moment(Snapshot)}. */
  public String moment() {
    return moment(snapshot);
  }

  /**
   * The moment that a snapshot leads back to, as the words after "back to": {@code before the
   * update of 26 Dec 2026 10:56 UTC (run b2f4, timer:pivm-containers)}.
   */
  public static String moment(Snapshot snapshot) {
    SafetyCopy copy = SafetyCopy.of(snapshot);
    return copy == null ? time(snapshot.taken()) : copy.moment();
  }

  /** Approvals are bound to these words, so they don't depend on the reader's time zone. */
  public static String time(@Nullable Instant instant) {
    return instant == null ? "an unknown time" : TIME.format(instant);
  }

  /** Returns what the guest needs to start after a rollback to the snapshot. */
  public static StartNeeds needs(Snapshot snapshot, ObservedGuest guest) {
    return StartNeeds.of(guest.type(), snapshot.config());
  }
}
