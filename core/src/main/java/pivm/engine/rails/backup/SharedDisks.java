package pivm.engine.rails.backup;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Advice;
import pivm.engine.rails.SnapshotTree;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The disks of a guest that other guests have too. A snapshot is stored in each volume under the
 * name that the guest gave it, and Proxmox only checks that name against the guest's own snapshots
 * (pve-guest-common, src/PVE/AbstractConfig.pm {@code __snapshot_prepare}). ZFS, Ceph and LVM-thin
 * refuse a second snapshot of that name; a qcow2 file accepts it, and later deletes the older one.
 */
public record SharedDisks(ObservedGuest guest, Inventory inventory) {

  /** A disk of the guest, and another guest that has its volume. */
  public record Sharing(GuestDisk disk, ObservedGuest other) {
    /** {@code vm 205 worker has a snapshot of that name on local:204/vm-204-disk-0.qcow2}. */
    public String namesake() {
      return other.subject() + " has a snapshot of that name on " + disk.volume();
    }

    public String use() {
      return other.subject()
          + (other.running() ? " is running on " : " is about to start on ")
          + disk.key()
          + ", and a second writer would corrupt it";
    }

    private boolean isAmong(Collection<String> volumes) {
      return volumes.stream()
          .map(VolumeName::withoutBase)
          .anyMatch(VolumeName.withoutBase(disk.volume())::equals);
    }

    public Advice endUse() {
      return other.running()
          ? Advice.command(
              "shut " + other.subject() + " down first", "pivm guest shutdown " + other.vmid())
          : Advice.of("start only one of them");
    }
  }

  /**
   * Finds the guests that may share a volume with the given ones, from what is known without
   * another call: the owner in a volume's name, the entries, and the configurations and snapshots
   * that were read.
   *
   * @return the other guests, for each of the given ones that has any
   */
  public static Map<Integer, Set<Integer>> candidates(
      Set<Integer> vmids, DesiredState desired, Inventory inventory) {
    return candidates(vmids, borrowers(desired, inventory), inventory);
  }

  private static Map<Integer, Set<Integer>> candidates(
      Set<Integer> vmids, Map<String, Set<Integer>> borrowers, Inventory inventory) {
    Map<Integer, Set<Integer>> found = new HashMap<>();
    for (int vmid : vmids) {
      ObservedGuest guest = inventory.guest(vmid);
      if (guest == null) {
        continue;
      }
      SortedSet<Integer> others = new TreeSet<>();
      for (String volume : movedWith(guest)) {
        Stream.concat(
                borrowers.getOrDefault(VolumeName.withoutBase(volume), Set.of()).stream(),
                Stream.of(new VolumeName(volume, "").diskOwner()))
            .filter(other -> other != vmid)
            .flatMap(other -> Stream.ofNullable(inventory.guest(other)))
            .filter(other -> new SharedDisks(guest, inventory).reaches(other, volume))
            .forEach(other -> others.add(other.vmid()));
      }
      if (!others.isEmpty()) {
        found.put(vmid, others);
      }
    }
    return found;
  }

  /** Like {@link #candidates}, but also finds a guest whose borrowed volume is gone. */
  public static Map<Integer, Set<Integer>> withBorrowers(
      Set<Integer> vmids, DesiredState desired, Inventory inventory) {
    Map<String, Set<Integer>> borrowers = borrowers(desired, inventory);
    Map<Integer, Set<Integer>> found = candidates(vmids, borrowers, inventory);
    borrowers.forEach((volume, others) -> {
      int owner = new VolumeName(volume, "").diskOwner();
      if (vmids.contains(owner)) {
        found.computeIfAbsent(owner, _ -> new TreeSet<>()).addAll(others);
      }
    });
    return found;
  }

  /** The guests that have a volume without owning it, by volume. */
  private static Map<String, Set<Integer>> borrowers(DesiredState desired, Inventory inventory) {
    Map<String, Set<Integer>> borrowers = new HashMap<>();
    for (ObservedGuest guest : inventory.guests().values()) {
      volumes(guest).forEach(volume -> add(borrowers, volume, guest.vmid()));
    }
    for (DesiredGuest entry : desired.guests()) {
      Setting.values(entry.settings())
          .forEach((key, value) -> {
            if (GuestDisk.isDisk(entry.type(), key)) {
              add(borrowers, GuestDisk.read(entry.type(), key, value).volume(), entry.vmid());
            }
          });
    }
    VolumeUses uses = inventory.uses();
    if (uses != null) {
      uses.uses().forEach(use -> add(borrowers, use.volume(), use.vmid()));
    }
    return borrowers;
  }

  private static void add(Map<String, Set<Integer>> borrowers, String volume, int vmid) {
    if (new VolumeName(volume, "").isForeignTo(vmid)) {
      borrowers.computeIfAbsent(VolumeName.withoutBase(volume), _ -> new TreeSet<>()).add(vmid);
    }
  }

  private static List<String> volumes(ObservedGuest guest) {
    return withSnapshots(guest).map(GuestDisk::volume).distinct().toList();
  }

  private static Stream<GuestDisk> withSnapshots(ObservedGuest guest) {
    return Stream.concat(
        GuestDisk.of(guest).stream(),
        snapshots(guest).stream().flatMap(one -> WayBack.disks(one, guest).stream()));
  }

  /** A migration takes the unused volumes along too. */
  private static List<String> movedWith(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config == null
        ? volumes(guest)
        : Stream.concat(
                volumes(guest).stream(),
                GuestDisk.withUnused(config).stream().map(GuestDisk::volume))
            .toList();
  }

  private static List<Snapshot> snapshots(ObservedGuest guest) {
    List<Snapshot> all = guest.snapshots();
    return all == null ? List.of() : all;
  }

  private boolean reaches(ObservedGuest other, String volume) {
    return other.node().equals(guest.node()) || ExclusiveDisks.isOnAllNodes(volume, inventory);
  }

  private Stream<Sharing> among(List<GuestDisk> disks) {
    return inventory.hosting().sharers().getOrDefault(guest.vmid(), Set.of()).stream()
        .sorted()
        .flatMap(vmid -> Stream.ofNullable(inventory.guest(vmid)))
        .flatMap(other ->
            disks.stream()
                .filter(disk -> reaches(other, disk.volume()))
                .map(disk -> new Sharing(disk, other)));
  }

  /** True if the guest has a volume that it doesn't own, and that another guest may snapshot. */
  boolean borrows() {
    return among(GuestDisk.of(guest))
        .filter(one -> one.disk().isForeignTo(guest.vmid()))
        .anyMatch(one ->
            new VolumeName(one.disk().volume(), "").diskOwner() == one.other().vmid()
                || one.isAmong(volumes(one.other())));
  }

  /** Returns another guest that has this disk's volume; null if none is known. */
  public @Nullable ObservedGuest otherUser(GuestDisk disk) {
    return among(List.of(disk))
        .filter(one -> one.isAmong(volumes(one.other())))
        .map(Sharing::other)
        .findFirst()
        .orElse(null);
  }

  /** Returns where a new snapshot would meet another guest's of that name; null if nowhere. */
  public @Nullable Sharing taken(String name) {
    return namesake(name, GuestDisk.of(guest));
  }

  /** Returns where deleting a snapshot may delete another guest's instead; null if nowhere. */
  public @Nullable Sharing endangered(String name) {
    Snapshot own = SnapshotTree.named(name, snapshots(guest));
    return own == null ? null : namesake(name, WayBack.disks(own, guest));
  }

  private @Nullable Sharing namesake(String name, List<GuestDisk> disks) {
    return among(disks)
        .filter(one -> {
          Snapshot theirs = SnapshotTree.named(name, snapshots(one.other()));
          return theirs != null && one.isAmong(WayBack.volumes(theirs, one.other()));
        })
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns a qcow2 image of a stopped VM that another VM is running on; null if there is none.
   * Nothing would stop a second process from writing to it, because Proxmox's QEMU doesn't lock
   * images (pve-qemu, the patch "change locking default to off").
   */
  public @Nullable Sharing inUse(Predicate<GuestDisk> which) {
    return inUse(which, ObservedGuest::running);
  }

  /** Variant that is told which of the other guests run. */
  public @Nullable Sharing inUse(Predicate<GuestDisk> which, Predicate<ObservedGuest> runs) {
    return openedBy(runs, GuestDisk.of(guest, which));
  }

  /** Variant for the images that a snapshot's deletion writes to, also those detached since. */
  public @Nullable Sharing inUse(String snapshot, Predicate<ObservedGuest> runs) {
    Snapshot own = SnapshotTree.named(snapshot, snapshots(guest));
    return openedBy(runs, own == null ? GuestDisk.of(guest) : WayBack.disks(own, guest));
  }

  /** Returns the running VMs that haven't been read, and could be running on one of its images. */
  public List<Integer> unreadWriters() {
    List<GuestDisk> images = withSnapshots(guest).filter(this::takesNewWriter).toList();
    return images.isEmpty()
        ? List.of()
        : inventory.guests().values().stream()
            .filter(other ->
                other.type() == GuestType.QEMU && other.running() && other.config() == null)
            .filter(other -> images.stream().anyMatch(disk -> reaches(other, disk.volume())))
            .map(ObservedGuest::vmid)
            .toList();
  }

  /** A running VM changes its attached images by itself; any other change opens them again. */
  private boolean takesNewWriter(GuestDisk disk) {
    return guest.type() == GuestType.QEMU
        && disk.format().equals("qcow2")
        && !(guest.running() && ExclusiveDisks.of(guest).containsValue(disk.volume()));
  }

  private @Nullable Sharing openedBy(Predicate<ObservedGuest> runs, List<GuestDisk> disks) {
    return among(disks)
        .filter(one -> takesNewWriter(one.disk()))
        .filter(
            one -> runs.test(one.other()) && one.isAmong(ExclusiveDisks.of(one.other()).values()))
        .findFirst()
        .orElse(null);
  }
}
