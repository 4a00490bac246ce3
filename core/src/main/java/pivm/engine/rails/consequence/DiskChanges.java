package pivm.engine.rails.consequence;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Direction;
import pivm.engine.rails.consequence.Consequence.Topic;
import pivm.engine.rails.move.UnreplicableDisks;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Compares which of a guest's disks are backed up and replicated.
 *
 * @param before the guest's disks in the earlier state; empty for a new guest
 * @param keepsRunning true if it runs, and the plan doesn't restart it
 */
record DiskChanges(
    GuestComparison guest, List<GuestDisk> before, List<GuestDisk> after, boolean keepsRunning) {

  static void compare(GuestComparison guest, boolean interrupted) {
    ObservedGuest was = guest.was();
    GuestConfig old = was == null ? null : was.config();
    GuestConfig config = guest.will().config();
    if (config == null || (was != null && old == null) || (old != null && sameDisks(old, config))) {
      return;
    }
    var changes =
        new DiskChanges(
            guest,
            old == null
                ? kept(guest)
                : Stream.concat(GuestDisk.next(old).stream(), kept(guest).stream()).toList(),
            GuestDisk.next(config),
            was != null && was.running() && !interrupted);
    changes.after.forEach(changes::backedUp);
    changes.after.forEach(changes::replicated);
    if (old != null) {
      changes.leftBehind(old, config);
    }
  }

  /** Returns the disks that an interrupted re-creation or restore has left with their keeper. */
  private static List<GuestDisk> kept(GuestComparison guest) {
    ObservedGuest keeper = DiskKeeper.of(guest.will().vmid(), guest.before().inventory());
    return keeper == null ? List.of() : GuestDisk.of(keeper, disk -> !disk.key().equals("rootfs"));
  }

  private static boolean sameDisks(GuestConfig one, GuestConfig other) {
    return ChangedKeys.of(one, other).stream().noneMatch(key -> GuestDisk.isDisk(one.type(), key));
  }

  /** A volume is still the same disk if it is attached under another key. */
  private @Nullable GuestDisk earlier(GuestDisk disk) {
    return Stream.concat(
            before.stream().filter(one -> one.volume().equals(disk.volume())),
            before.stream().filter(one -> one.key().equals(disk.key())))
        .findFirst()
        .orElse(null);
  }

  private void backedUp(GuestDisk disk) {
    GuestDisk old = earlier(disk);
    String key = disk.key();
    if (old != null && old.inBackup() && !disk.inBackup()) {
      guest.worse(
          Topic.BACKUP_DISKS,
          "the disk " + key + " is no longer backed up",
          Approval.of(
                  "leave " + key + " out of the backups",
                  "leave " + key + " of {} out of the backups")
              .about("excluded", key));
    } else if (old != null && !old.inBackup() && disk.inBackup()) {
      guest.note(
          Topic.BACKUP_DISKS,
          Direction.BETTER,
          "the disk " + key + once(disk, "included in backups"));
    } else if (old == null && !disk.inBackup() && !disk.isPath() && isInJob()) {
      guest.note(
          Topic.BACKUP_DISKS,
          "the new disk "
              + key
              + " won't be backed up: "
              + (disk.type() == GuestType.LXC ? "it lacks backup=1" : "it has backup=0"));
    }
  }

  /** Backups and replication don't look at pending values. */
  private String once(GuestDisk disk, String state) {
    GuestConfig old = guest.was() == null ? null : guest.was().config();
    return keepsRunning
            && old != null
            && EffectTable.is(EffectTable.When.PENDING, old, disk.key(), Setting.of(disk.value()))
        ? " is only " + state + " after a restart"
        : " is now " + state;
  }

  private boolean isInJob() {
    return !guest.after().inventory().cluster().backups().selecting(guest.will()).isEmpty();
  }

  private void replicated(GuestDisk disk) {
    Inventory state = guest.after().inventory();
    GuestDisk old = earlier(disk);
    List<String> targets =
        state.cluster().replicationOf(guest.will().vmid()).stream()
            .map(ReplicationJob::target)
            .toList();
    if (old == null || targets.isEmpty() || isShared(disk, state) || isShared(old, state)) {
      return;
    }
    String to = " to " + SpelledNumbers.list(targets);
    if (isReplicated(old, state) && !isReplicated(disk, state)) {
      guest.worse(
          Topic.REPLICATION,
          "the disk " + disk.key() + " is no longer replicated" + to,
          Approval.of("stop replicating " + disk.key(), "stop replicating " + disk.key() + " of {}")
              .about("excluded", disk.key()));
    } else if (!isReplicated(old, state) && isReplicated(disk, state)) {
      guest.note(
          Topic.REPLICATION,
          Direction.BETTER,
          "the disk " + disk.key() + once(disk, "replicated" + to));
    }
  }

  /** An unused volume has no {@code replicate} option, so it can make the jobs fail. */
  private void leftBehind(GuestConfig old, GuestConfig config) {
    Inventory state = guest.after().inventory();
    if (state.cluster().replicationOf(guest.will().vmid()).isEmpty()
        || !UnreplicableDisks.of(old, state).isEmpty()) {
      return;
    }
    for (GuestDisk disk : UnreplicableDisks.of(config, state)) {
      if (GuestDisk.isUnused(disk.key())) {
        guest.worse(
            Topic.REPLICATION,
            "its replication fails until " + disk.key() + " on " + disk.storage() + " is deleted",
            Approval.of("break its replication", "break the replication of {}").about("broken"));
      }
    }
  }

  private static boolean isShared(GuestDisk disk, Inventory state) {
    Storage storage = state.storageOf(disk);
    return storage != null && storage.shared();
  }

  private static boolean isReplicated(GuestDisk disk, Inventory state) {
    return disk.isReplicableOn(state.storageOf(disk));
  }
}
