package pivm.engine.rails.backup;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.OwnSnapshot;

/**
 * What replication means for a guest's snapshots. Proxmox deletes no snapshot of a volume that
 * lacks a snapshot of each replication job (pve-guest-common, src/PVE/AbstractConfig.pm). A volume
 * lacks one before its first replication, and after a rollback.
 */
public final class SnapshotReplication {

  private SnapshotReplication() {}

  /** Returns a job that has to run before a snapshot can be deleted; null if none is known. */
  public static @Nullable String awaited(ObservedGuest guest, Inventory inventory) {
    String needing = needing(guest, inventory);
    // A run logs its volumes before it sends them, so a failed one may have missed any of them.
    return needing != null
        ? needing
        : inventory.cluster().replicationOf(guest.vmid()).stream()
            .filter(ReplicationJob::failing)
            .map(ReplicationJob::id)
            .findFirst()
            .orElse(null);
  }

  /** Says why the snapshots stay for the job that {@link #awaited} has returned. */
  public static String reason(String job, ObservedGuest guest, Inventory inventory) {
    return "the replication job "
        + job
        + (job.equals(needing(guest, inventory)) ? " still needs them" : " is failing");
  }

  /** Refuses a change that has to delete PIVM's snapshots before a job has run. */
  public static Obstacle obstacle(String job, ObservedGuest guest, Inventory inventory) {
    return new Obstacle(
        guest.asSubject(),
        "PIVM's snapshots of it must be deleted first, but " + reason(job, guest, inventory),
        Advice.command(
            "try again once the job has succeeded; to start it, run on " + guest.node(),
            "pvesr schedule-now " + job));
  }

  /**
   * Returns a job for which Proxmox certainly keeps one of PIVM's snapshots; null if there is none.
   */
  public static @Nullable String keeping(ObservedGuest guest, Inventory inventory) {
    List<GuestDisk> disks =
        snapshots(guest)
            .filter(one -> OwnSnapshot.isOrScheduled(guest.vmid(), one))
            .flatMap(one -> WayBack.disks(one, guest).stream())
            .toList();
    for (ReplicationJob job : inventory.cluster().replicationOf(guest.vmid())) {
      ReplicationJob.Status status = job.status();
      if (status != null && lacksOne(disks, status, guest, inventory)) {
        return job.id();
      }
    }
    return null;
  }

  private static @Nullable String needing(ObservedGuest guest, Inventory inventory) {
    for (ReplicationJob job : inventory.cluster().replicationOf(guest.vmid())) {
      ReplicationJob.Status status = job.status();
      if (status != null
          && (isBehind(status, guest) || lacksOne(GuestDisk.of(guest), status, guest, inventory))) {
        return job.id();
      }
    }
    return keeping(guest, inventory);
  }

  private static boolean isBehind(ReplicationJob.Status status, ObservedGuest guest) {
    Instant synced = status.lastSync();
    // After a move, the job has no log that would name its volumes.
    return synced == null
        || status.lastRollback() != null
        || gainedVolumeAfter(status.volumes() == null ? Instant.EPOCH : synced, guest);
  }

  /** True if one of the disks is known to lack the job's snapshot. */
  private static boolean lacksOne(
      List<GuestDisk> disks,
      ReplicationJob.Status status,
      ObservedGuest guest,
      Inventory inventory) {
    Instant synced = status.lastSync();
    // A rollback only removes a job's snapshot that is newer than the one which it goes back to.
    boolean none =
        synced == null
            || (status.lastRollback() != null
                && snapshots(guest)
                    .anyMatch(one -> one.taken() == null || !one.taken().isAfter(synced)));
    Set<String> sent = status.volumes();
    return disks.stream()
        .filter(disk -> disk.belongsTo(guest.vmid()) && isReplicated(disk, inventory))
        .anyMatch(disk -> none || (sent != null && !sent.contains(disk.volume())));
  }

  private static Stream<Snapshot> snapshots(ObservedGuest guest) {
    return Objects.requireNonNullElse(guest.snapshots(), List.<Snapshot>of()).stream();
  }

  private static boolean isReplicated(GuestDisk disk, Inventory inventory) {
    return disk.isReplicableOn(inventory.storageOf(disk));
  }

  private static boolean gainedVolumeAfter(Instant synced, ObservedGuest guest) {
    List<String> now = GuestDisk.of(guest).stream().map(GuestDisk::volume).toList();
    return snapshots(guest)
        .filter(one -> one.taken() != null && !one.taken().isBefore(synced))
        .anyMatch(one -> !WayBack.volumes(one, guest).containsAll(now));
  }
}
