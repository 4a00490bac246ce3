package pivm.engine.kinds.guest.restore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.backup.LastBackup;
import pivm.engine.rails.restore.UsableBackups;
import pivm.proxmox.GuestType;

/**
 * A backup, and a node that can read it.
 *
 * @param shared true if its storage is shared, so that other nodes can read it too
 */
public record FoundBackup(Storage.Volume volume, String node, boolean shared) {

  /**
   * Finds the latest usable backup that matches the options. A safety backup that was made before a
   * restore is only used if the user selects it by its volume or its minute, so that repeating the
   * restore doesn't bring back the state that the first restore replaced.
   *
   * @param type null if it is unknown
   * @param at the node that must be able to read it; null for any
   */
  public static @Nullable FoundBackup of(
      int vmid,
      @Nullable GuestType type,
      RestoreOptions options,
      @Nullable String at,
      Inventory inventory) {
    List<FoundBackup> all = new ArrayList<>();
    for (Storage one : inventory.storages().values()) {
      one.volumes()
          .forEach((node, held) ->
              held.values().stream()
                  .filter(volume -> isWanted(volume, vmid, type, options))
                  .filter(_ -> at == null || node.equals(at) || (one.shared() && one.onNode(at)))
                  .forEach(volume ->
                      all.add(new FoundBackup(volume, at == null ? node : at, one.shared()))));
    }
    all.removeIf(found -> !inventory.online(found.node()));
    // A backup that the user names is found in any state, so that its flaw can be reported.
    Storage.Volume newest = UsableBackups.newest(all.stream().map(FoundBackup::volume));
    return all.stream()
        .filter(found -> options.backup() != null || found.volume().equals(newest))
        .findFirst()
        .orElse(null);
  }

  /** True if the options allow a backup, whatever its state. */
  public static boolean isWanted(
      Storage.Volume volume, int vmid, @Nullable GuestType type, RestoreOptions options) {
    Integer owner = volume.owner();
    String named = options.backup();
    Instant until = options.until();
    return volume.content().equals("backup")
        && (type == null || BackupName.mayHold(type, volume.id()))
        && (until == null || volume.created() <= until.getEpochSecond())
        && (named == null
            ? owner != null
                && owner == vmid
                && BackupPurpose.of(volume.notes()) != BackupPurpose.BEFORE_RESTORE
            : isCalled(volume, named));
  }

  /** An archive also goes by its path, or by the name of its file. */
  private static boolean isCalled(Storage.Volume volume, String named) {
    String file = named.substring(named.lastIndexOf('/') + 1);
    return named.contains(":")
        ? named.equals(volume.id())
        : volume.id().endsWith(":backup/" + file);
  }

  /** Returns notes on later backups that were passed over in favor of this one. */
  List<String> passedOver(int vmid, RestoreOptions options, Inventory inventory) {
    Instant until = options.until();
    List<String> notes = new ArrayList<>();
    GuestType type = BackupName.type(volume.id());
    FoundBackup newest = of(vmid, type, options, null, inventory);
    if (newest != null && newest.volume().created() > volume.created()) {
      notes.add("the newer backup " + newest.elsewhere());
    }
    flawed(vmid, options, volume.created(), inventory).stream()
        .limit(1)
        .forEach(one -> notes.add("the newer backup " + one));
    LastBackup.findAll(vmid, inventory).reversed().stream()
        .filter(later -> options.backup() == null && later.created() > volume.created())
        .filter(later -> until == null || later.created() <= until.getEpochSecond())
        .filter(later -> BackupPurpose.of(later.notes()) == BackupPurpose.BEFORE_RESTORE)
        .limit(1)
        .map(later ->
            "a newer backup, made before an earlier restore, is only used if you name it: "
                + later.id())
        .forEach(notes::add);
    return notes;
  }

  /** Returns the latest usable backup that was made before a restore; null if there is none. */
  static Storage.@Nullable Volume beforeRestore(
      int vmid, @Nullable GuestType type, Inventory inventory) {
    return UsableBackups.newest(
        LastBackup.findAll(vmid, inventory).stream()
            .filter(one -> type == null || BackupName.mayHold(type, one.id()))
            .filter(one -> BackupPurpose.of(one.notes()) == BackupPurpose.BEFORE_RESTORE));
  }

  /** Describes the matching backups after a time that are damaged or unfinished, newest first. */
  static List<String> flawed(int vmid, RestoreOptions options, long after, Inventory inventory) {
    return KnownBackups.of(vmid, inventory)
        .filter(one -> options.backup() == null && isWanted(one, vmid, null, options))
        .filter(one -> one.created() > after && !one.usableBackup())
        .sorted(Comparator.comparingLong(Storage.Volume::created).reversed())
        .map(one -> one.id() + " " + UsableBackups.flaw(one))
        .toList();
  }

  public Instant at() {
    return Instant.ofEpochSecond(volume.created());
  }

  public String storage() {
    return volume.id().substring(0, volume.id().indexOf(':'));
  }

  /**
   * Returns a copy of this backup that is read through the given node. If that node can't read the
   * backup, returns the backup unchanged.
   */
  public FoundBackup preferring(String other, Inventory inventory) {
    Storage holder = inventory.storage(storage());
    return shared && holder != null && holder.onNode(other) && inventory.online(other)
        ? new FoundBackup(volume, other, true)
        : this;
  }

  /** Returns why the guest can't be live-restored from this backup; null if it can. */
  @Nullable String notLive(GuestType type, Inventory inventory) {
    Storage holder = inventory.storage(storage());
    if (type == GuestType.LXC) {
      return "only VMs support live restore; leave out --live";
    }
    return holder != null && holder.type().equals("pbs")
        ? null
        : "live restore requires a Proxmox Backup Server, and "
            + storage()
            + " is not one; leave out --live";
  }

  /** Returns why the backup can't be read once a guest is off; null if it can. */
  @Nullable String servedBy(ObservedGuest guest, Dependencies dependencies) {
    Inventory inventory = dependencies.inventory();
    Storage holder = inventory.storage(storage());
    if (!guest.running() || holder == null || !dependencies.isOwnShare(guest, holder)) {
      return null;
    }
    Storage.Volume other =
        UsableBackups.newest(
            inventory.storages().values().stream()
                .filter(one -> !dependencies.isOwnShare(guest, one))
                .flatMap(one -> KnownBackups.on(one, guest.vmid(), node))
                .filter(one -> isWanted(one, guest.vmid(), guest.type(), RestoreOptions.LATEST)));
    return "it serves the storage %s itself, so %s can't be read once it is shut down; restore it as a new guest with --as next, or %s"
        .formatted(
            storage(),
            volume.id(),
            other == null
                ? "copy that backup to another storage, and choose the copy with --backup"
                : "use its latest backup elsewhere: --backup " + other.id());
  }

  /** Says how to use a backup that the guest's own node can't read. */
  String elsewhere() {
    return volume.id()
        + " can only be read on "
        + node
        + "; to restore the guest there, add --to "
        + node;
  }
}
