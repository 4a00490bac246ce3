package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.backup.SnapshotReplication;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Keeps the data disks that a backup leaves out across its restore.
 *
 * <p>Proxmox leaves such volumes of a VM alone, even if the restore fails, so they only have to be
 * attached again (qemu-server, src/PVE/QemuServer.pm {@code restore_cleanup_oldconf}). It deletes
 * all of a container's own volumes, including unused ones (pve-container, src/PVE/LXC.pm {@code
 * destroy_lxc_container}), so these wait with a {@link DiskKeeper}.
 */
final class KeptDisks {
  private static final String PROTECTION = "protection";

  private final int vmid;
  private final GuestConfig saved;
  private final Inventory inventory;
  private final @Nullable ObservedGuest old;
  private final @Nullable ObservedGuest keeper;
  private final int keeperVmid;

  /** The disks that keep their volume's name, by key. */
  private final NavigableMap<String, GuestDisk> attached = new TreeMap<>();

  /** The disks that go to the keeper, or that an interrupted attempt has left there. */
  private final NavigableMap<String, GuestDisk> parked = new TreeMap<>();

  /**
   * Keeps nothing yet.
   *
   * @param spare an unused VMID
   */
  KeptDisks(int vmid, GuestConfig saved, int spare, Inventory inventory) {
    this.vmid = vmid;
    this.saved = saved;
    this.inventory = inventory;
    old = inventory.guest(vmid);
    keeper = DiskKeeper.of(vmid, inventory);
    keeperVmid = keeper == null ? spare : keeper.vmid();
  }

  /**
   * Chooses the disks that a restore on a node can keep.
   *
   * @param root true if root is at hand to attach a disk of the node
   */
  void choose(
      String node,
      @Nullable UnfinishedRestore earlier,
      @Nullable DesiredGuest entry,
      boolean root) {
    if (saved.template() || (old != null && (old.template() || !old.node().equals(node)))) {
      return;
    }
    if (keeper != null && keeper.node().equals(node)) {
      GuestDisk.of(keeper).stream()
          .filter(disk -> !isRestored(disk.key()))
          .forEach(disk -> parked.put(disk.key(), disk));
    }
    List<GuestDisk> disks =
        new ArrayList<>(
            earlier == null || !earlier.node().equals(node) ? List.of() : earlier.disks());
    disks.addAll(present());
    for (GuestDisk disk : disks) {
      if (isRestored(disk.key())
          || (disk.inBackup()
              && saved.value(disk.key()) == null
              && present().contains(disk)
              && !isDeclaredAddition(disk, entry))
          || !isAtHand(disk, node, root)) {
        continue;
      }
      (isContainer() && disk.belongsTo(vmid) ? parked : attached).put(disk.key(), disk);
    }
  }

  /**
   * True for a VM's disk that is newer than the backup, and that the next apply would replace with
   * an empty one. If the backup has a disk that the VM lacks, this may be the same one in another
   * slot.
   */
  private boolean isDeclaredAddition(GuestDisk disk, @Nullable DesiredGuest entry) {
    return !isContainer()
        && !DiskSetting.isFirmware(disk.key())
        && entry != null
        && entry.settings().get(disk.key()) instanceof Setting.Value
        && GuestDisk.of(saved).stream()
            .allMatch(one ->
                old != null && old.value(one.key()) != null && !one.volume().equals(disk.volume()));
  }

  private List<GuestDisk> present() {
    return old == null ? List.of() : GuestDisk.of(old);
  }

  private boolean isContainer() {
    return saved.type() == GuestType.LXC;
  }

  private boolean isRestored(String key) {
    return IntendedRestore.disks(saved).stream()
        .anyMatch(disk -> disk.key().equals(key) && disk.inBackup());
  }

  /** A container's bind mounts are settings, which come from the backup. */
  private boolean isAtHand(GuestDisk disk, String node, boolean root) {
    if (disk.isPath()) {
      return root && !isContainer();
    }
    AccessRights rights = inventory.rights();
    return DiskReach.problem(disk, node, inventory) == null
        && !DiskReach.isMissing(disk.volume(), node, inventory)
        && ((isContainer() && disk.belongsTo(vmid))
            || (rights.has("/vms/" + vmid, "VM.Config.Disk")
                && rights.reachesDisks(
                    String.valueOf(disk.storage()),
                    new VolumeName(disk.volume(), "").diskOwner())));
  }

  private NavigableMap<String, GuestDisk> all() {
    var all = new TreeMap<>(attached);
    all.putAll(parked);
    return all;
  }

  private List<String> leaving() {
    return present().stream().filter(parked::containsValue).map(GuestDisk::key).toList();
  }

  /** Returns the keys of the backup that the restore itself leaves out. */
  Set<String> withheld() {
    var keys = new TreeSet<>(all().keySet());
    // The backup may know a disk under another key.
    GuestDisk.of(saved).stream()
        .filter(disk ->
            !disk.inBackup()
                && all().values().stream().anyMatch(kept -> kept.volume().equals(disk.volume())))
        .forEach(disk -> keys.add(disk.key()));
    keys.addAll(postponed().keySet());
    return keys;
  }

  /**
   * Returns the settings that a container only gets after its disks. To leave out one mount point,
   * the restore has to name all others, and it would unpack the backup over a bind mount that it
   * names. A protected container takes no disk.
   */
  private NavigableMap<String, String> postponed() {
    var settings = new TreeMap<String, String>();
    if (isContainer() && !all().isEmpty()) {
      GuestDisk.of(saved).stream()
          .filter(disk -> disk.isPath() && !all().containsKey(disk.key()))
          .forEach(disk -> settings.put(disk.key(), disk.value()));
      if (BooleanText.isOn(saved.value(PROTECTION))) {
        settings.put(PROTECTION, "1");
      }
    }
    return settings;
  }

  /** Returns the part of the existing guest that the restore replaces; null if it doesn't exist. */
  @Nullable ObservedGuest replaced() {
    GuestConfig config = old == null ? null : old.config();
    if (old == null || config == null) {
      return old;
    }
    var values = new TreeMap<>(config.values());
    present().stream().filter(all()::containsValue).forEach(disk -> values.remove(disk.key()));
    return old.withConfig(
        new GuestConfig(config.type(), values, config.pending(), config.digest()));
  }

  /** Returns the backup's configuration with the kept disks as the guest has them now. */
  GuestConfig result() {
    var values = new TreeMap<>(saved.values());
    all()
        .forEach((key, disk) ->
            values.compute(key, (_, _) -> present().contains(disk) ? disk.value() : null));
    return GuestConfig.of(saved.type(), values);
  }

  /** Returns why the restore would lose a disk, or can't keep it now; null if it can go ahead. */
  @Nullable String problem(String node, boolean live) {
    if (keeper != null && keeper.config() == null) {
      return KeeperSteps.unread(keeper);
    }
    if (old == null) {
      return null;
    }
    for (GuestDisk disk : present()) {
      String key = disk.key();
      if (!disk.belongsTo(vmid)
          || disk.inBackup()
          || all().containsValue(disk)
          || DiskReach.isMissing(disk.volume(), old.node(), inventory)) {
        continue;
      }
      String lead = key + " is excluded from backups, ";
      if (!isRestored(key) && (live || !old.node().equals(node))) {
        return lead
            + "and can't be kept across this kind of restore; leave out "
            + (live ? "--live" : "--to")
            + ", or restore it as a new guest with --as next";
      }
      if (isRestored(key) || isContainer()) {
        return lead
            + "so its data would be lost; set backup=1 on it, or move it to another guest first";
      }
    }
    String changing = all().isEmpty() ? null : DataDisks.changing(old);
    if (changing != null) {
      return "its shutdown would attach or detach "
          + changing
          + "; let that pending change take effect first: pivm guest shutdown "
          + vmid;
    }
    return leaving().isEmpty() ? null : notParkable(old);
  }

  private @Nullable String notParkable(ObservedGuest container) {
    String lead = "it can't keep " + SpelledNumbers.list(leaving()) + ", which the backup lacks: ";
    if (keeper != null
        && (!keeper.node().equals(container.node()) || !Collections.disjoint(leaving(), held()))) {
      return lead
          + keeper.subject()
          + " is left from an interrupted attempt; check which of the two guests has the data, and remove the other disk";
    }
    if (keeper == null && KeeperSteps.template(container, inventory) == null) {
      return lead
          + "that takes a temporary container, and "
          + container.node()
          + " has no container template; download any, or restore it as a new guest with --as next";
    }
    // Neither replicate=0 nor a shared storage helps (pve-container, src/PVE/API2/LXC.pm
    // move_volume).
    for (ReplicationJob replication : inventory.cluster().replicationOf(vmid)) {
      for (GuestDisk disk : parked.values()) {
        Storage storage = inventory.storage(String.valueOf(disk.storage()));
        if (storage != null && !storage.type().equals("zfspool")) {
          return lead
              + "Proxmox gives no volume on %s back to a replicated container; remove the replication job %s for the time of the restore, or restore it as a new guest with --as next"
                  .formatted(storage.id(), replication.id());
        }
      }
    }
    List<Snapshot> snapshots = container.snapshots();
    String job =
        snapshots == null || snapshots.isEmpty()
            ? null
            : SnapshotReplication.awaited(container, inventory);
    return job == null
        ? null
        : lead
            + "its snapshots must be deleted first, but "
            + SnapshotReplication.reason(job, container, inventory)
            + "; try again once the job has succeeded";
  }

  private Set<String> held() {
    return keeper == null ? Set.of() : DataDisks.all(keeper).keySet();
  }

  /**
   * Takes the disks out of the stopped container. Proxmox moves none that is in a snapshot, and the
   * restore would delete all snapshots anyway.
   *
   * @param storage for the keeper's root disk
   */
  void park(StepChain chain, @Nullable String storage) {
    if (old == null || leaving().isEmpty()) {
      return;
    }
    if (keeper == null) {
      chain.addForOther(
          "create",
          KeeperSteps.creation(
              keeperVmid,
              DiskKeeper.nameInRestore(vmid),
              KeeperSteps.template(old, inventory),
              storage,
              old.pool(),
              inventory.rights()));
    }
    for (Snapshot snapshot : Objects.requireNonNullElse(old.snapshots(), List.<Snapshot>of())) {
      chain.add(
          ScheduledSnapshot.is(vmid, snapshot) ? ScheduledSteps.REMOVE : "snapshot-remove",
          new Operation.DeleteSnapshot(old.type(), vmid, snapshot.name(), false),
          ChangeEffect.NONE);
    }
    for (String disk : leaving()) {
      chain.add(
          "keep-" + disk,
          new Operation.HandOver(old.type(), vmid, disk, keeperVmid),
          ChangeEffect.NONE);
    }
  }

  boolean usesKeeper() {
    return keeper != null || !parked.isEmpty();
  }

  /** Gives the restored guest its disks. */
  void giveBack(StepChain chain) {
    if (usesKeeper()) {
      KeeperSteps.giveBack(
          chain,
          saved.type(),
          keeperVmid,
          vmid,
          parked.keySet(),
          parked.keySet().containsAll(held()));
    }
    var set = new TreeMap<String, Setting>();
    postponed().forEach((key, value) -> set.put(key, Setting.of(value)));
    attached.forEach((key, disk) -> set.put(key, Setting.of(disk.value())));
    if (!set.isEmpty()) {
      chain.add(
          Step.ATTACH,
          new Operation.Configure(saved.type(), vmid, set, new TreeSet<>()),
          ChangeEffect.NONE);
    }
  }

  /** Returns what the plan assumes about the keeper. */
  Map<Integer, PlanBasis> basis() {
    return usesKeeper() ? Map.of(keeperVmid, GuestBasis.of(keeperVmid, keeper)) : Map.of();
  }

  List<String> notes() {
    List<String> notes = new ArrayList<>();
    all()
        .forEach((key, disk) ->
            notes.add(
                key
                    + " ("
                    + disk.volume()
                    + ") is not in this backup, and is kept with its present data"));
    if (!parked.isEmpty()) {
      notes.add(
          "its volumes may swap names; afterwards, check any share or script on the node that names one (pivm guest show "
              + vmid
              + ")");
    }
    if (keeper != null) {
      notes.add(KeeperSteps.note(keeper, parked.keySet()));
    }
    return notes;
  }
}
