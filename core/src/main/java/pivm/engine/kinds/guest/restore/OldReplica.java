package pivm.engine.kinds.guest.restore;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation.RenewReplica;
import pivm.engine.model.operation.ReattachOperation.RenewReplica.Means;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/**
 * Decides what becomes of the replica of a guest that is replaced.
 *
 * @param unfinished what an interrupted attempt has left to do
 */
record OldReplica(
    ObservedGuest old,
    GuestAttachment job,
    Carryover.Successor next,
    List<Operation> unfinished,
    Inventory inventory) {

  /**
   * Returns the work that follows the replacement; null if there is none. A replica that endangers
   * a failover is removed even if the user lacks the privilege, so the rails block that plan.
   */
  @Nullable RenewReplica renewal(AccessRights rights) {
    if (!unreplicable().isEmpty()) {
      return null;
    }
    List<String> stale = volumes();
    boolean manages = rights.has("/vms/" + old.vmid(), ReplicationRun.PRIVILEGE);
    boolean deletes =
        stale.stream()
            .allMatch(id -> rights.has("/storage/" + id.split(":", 2)[0], "Datastore.Allocate"));
    Means means;
    if (deletes && (manages || next.overwrites())) {
      means = manages ? Means.VOLUMES_AND_START : Means.VOLUMES;
    } else if (manages || endangersFailover()) {
      means = Means.NEW_JOB;
    } else if (next.names() == VolumeNaming.NEW || target().equals(next.node())) {
      return null;
    } else {
      means = Means.BY_HAND;
    }
    return new RenewReplica(old.type(), old.vmid(), job, stale, means);
  }

  /** True if HA could start the guest from this replica with one disk in the place of another. */
  boolean endangersFailover() {
    return inventory.cluster().isRunByHa(old) && mayBeSwapped();
  }

  private boolean mayBeSwapped() {
    return next.names() == VolumeNaming.MIXED
        && !target().equals(next.node())
        && volumes().stream().filter(id -> id.contains("-disk-")).count() > 1;
  }

  /** Tells the user what a result of {@link #renewal} means. */
  String note(@Nullable RenewReplica renewal) {
    List<String> others = unreplicable();
    if (!others.isEmpty()) {
      return "its replication job %s %s, because Proxmox can't replicate %s, and %s"
          .formatted(
              job.id(),
              next.overwrites() ? "will fail" : "is lost",
              SpelledNumbers.list(others),
              leftBehind());
    }
    String replica = "its old replica on " + target() + " (" + String.join(", ", volumes()) + ")";
    String meanwhile =
        inventory.cluster().isRunByHa(old) ? "; until then, HA can't start it on " + target() : "";
    if (renewal == null && target().equals(next.node())) {
      return "its replication job %s still has its own node as the target, so check that job afterwards"
          .formatted(job.id());
    }
    if (renewal == null) {
      return replica + " is replaced at the next run of the job " + job.id() + meanwhile;
    }
    if (renewal.means() == Means.BY_HAND) {
      return "its replication job %s will fail until %s is deleted%s; PIVM renews the replica itself if you first grant it VM.Replicate on /vms/%d%s"
          .formatted(job.id(), replica, risk(), old.vmid(), removal());
    }
    return target().equals(next.node())
        ? replica + " stays until you delete it, and it replicates to " + old.node() + " instead"
        : replica + " is deleted, and the job " + job.id() + " copies its disks again" + meanwhile;
  }

  private String risk() {
    if (inventory.cluster().isRunByHa(old)) {
      return ", and if "
          + old.node()
          + " fails before that, HA tries to start it from that replica, whose data is outdated";
    }
    return mayBeSwapped() ? "; don't start it from that replica, whose disks may be swapped" : "";
  }

  /** Describes a replica that no job renews. */
  String leftBehind() {
    return "its old replica stays on " + target() + removal();
  }

  /** Says how to delete the replica; empty if the new guest may use volumes with these names. */
  private String removal() {
    List<String> commands = volumes().stream().map(id -> "pvesm free " + id).toList();
    return commands.isEmpty() || target().equals(next.node())
        ? ""
        : "; to delete it after the restore, run as root on "
            + target()
            + ": "
            + String.join("; ", commands);
  }

  private String target() {
    return job.field("target");
  }

  /** Returns the storages that keep the job from working. It skips disks on shared ones. */
  private List<String> unreplicable() {
    boolean hasWork = next.storages().stream().anyMatch(this::replicates);
    return next.storages().stream()
        .filter(id -> !replicates(id) && !(hasWork && isShared(id)))
        .toList();
  }

  private boolean isShared(String id) {
    Storage storage = inventory.storage(id);
    return storage != null && storage.shared();
  }

  /** Returns the volumes of which a replica may exist, including a cloud-init drive. */
  private List<String> volumes() {
    GuestConfig config = old.config();
    var volumes = new LinkedHashSet<String>();
    for (var entry : (config == null ? Map.<String, String>of() : config.values()).entrySet()) {
      if (DiskSetting.isDisk(old.type(), entry.getKey())) {
        String storage = GuestDisk.read(old.type(), entry.getKey(), entry.getValue()).storage();
        String volume = entry.getValue().replaceFirst("(?:.*\\b(?:file|volume)=)?([^,]*).*", "$1");
        if (storage != null
            && replicates(storage)
            && volume.matches(".*[:/](vm|subvol|base|basevol)-" + old.vmid() + "-[^/]*")
            && !entry.getValue().contains("replicate=0")) {
          volumes.add(volume);
        }
      }
    }
    // An interrupted attempt may have moved some of them to a keeper.
    for (Operation left : unfinished) {
      if (left instanceof RenewReplica renewal && renewal.job().id().equals(job.id())) {
        volumes.addAll(renewal.stale());
      }
    }
    return List.copyOf(volumes);
  }

  private boolean replicates(String id) {
    Storage storage = inventory.storage(id);
    return storage != null && !storage.shared() && storage.type().equals("zfspool");
  }
}
