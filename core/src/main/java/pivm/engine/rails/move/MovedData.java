package pivm.engine.rails.move;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * How a guest's local disks get to another node: by a last run of its replication job, or as full
 * copies (qemu-server, src/PVE/QemuMigrate.pm {@code prepare} and {@code handle_replication};
 * pve-container, src/PVE/LXC/Migrate.pm {@code phase1}).
 */
public record MovedData(ObservedGuest guest, String target, Inventory inventory) {

  /** Errors of a job whose target was off or busy. They end when the target is back. */
  private static final Pattern PASSING =
      Pattern.compile(
          "(?i)prepare-local-job.*exit code 255|connect|no route|unreachable|time ?out|timed out|offline|not online|interrupt|\\block");

  /** Returns the job that replicates the guest to the target; null if there is none. */
  @Nullable ReplicationJob job() {
    return inventory.cluster().replicationTo(guest.vmid(), target);
  }

  /** True if a replication job sends this disk to the target. */
  boolean isReplicated(GuestDisk disk, Storage storage) {
    return job() != null && disk.isReplicableOn(storage);
  }

  /** Returns the volumes that the target doesn't hold yet, including unused ones. */
  public List<GuestDisk> copiedDisks() {
    ReplicationJob job = job();
    ReplicationJob.Status status = job == null ? null : job.status();
    boolean synced = status != null && status.lastSync() != null;
    GuestConfig config = guest.config();
    return config == null
        ? List.of()
        : GuestDisk.withUnused(config).stream()
            .filter(disk -> {
              Storage storage = inventory.storageOf(disk);
              return storage != null
                  && !storage.shared()
                  && !(synced && isReplicated(disk, storage));
            })
            .toList();
  }

  /** Returns the nominal size of the disks that are copied, in bytes by storage. */
  public SortedMap<String, Long> copied() {
    var copied = new TreeMap<String, Long>();
    for (GuestDisk disk : copiedDisks()) {
      Long size = disk.size();
      if (size != null) {
        copied.merge(String.valueOf(disk.storage()), size, Long::sum);
      }
    }
    return copied;
  }

  /** Finds what the guest's replication jobs have against the migration. */
  void check(boolean running, MoveFindings found) {
    boolean live = running && guest.type() == GuestType.QEMU;
    List<ReplicationJob> jobs = inventory.cluster().replicationOf(guest.vmid());
    ReplicationJob job = job();
    if (job == null) {
      // HA forces such a migration, after which all of the VM's jobs fail.
      if (live && !jobs.isEmpty()) {
        found.obstacle(
            "",
            "it is replicated to "
                + SpelledNumbers.list(jobs, ReplicationJob::target)
                + ", and a running VM can only move to a node with its replica",
            "add a replication job to " + target + ", or stop the VM first");
      }
      return;
    }
    ReplicationJob.Status status = job.status();
    String error = status == null || status.error() == null ? "" : status.error().strip();
    String name = "its replication job " + job.id();
    GuestConfig config = guest.config();
    List<GuestDisk> unfit =
        config == null || job.removing() ? List.of() : UnreplicableDisks.of(config, inventory);
    if (job.removing() && guest.type() == GuestType.QEMU) {
      found.obstacle("", name + " is being removed", "wait until it is gone");
    } else if (!unfit.isEmpty()) {
      unfit.forEach(disk ->
          found.obstacle(
              disk.key(),
              "the migration starts with a run of "
                  + name
                  + ", which can't replicate "
                  + disk.key(),
              UnreplicableDisks.remedy(disk)));
    } else if (job.failing() && !PASSING.matcher(error).find()) {
      found.obstacle(
          "",
          name + " is failing (" + error + "), and the migration starts with a run of that job",
          "repair the job, then run on " + guest.node() + ": pvesr run --id " + job.id());
    } else if (job.failing()) {
      found.doubt(name + " failed last time, and the migration fails if it does so again");
    } else if (!job.enabled() && status != null && status.lastSync() == null) {
      found.doubt(name + " has never run, so the migration may be slow, or meet an old replica");
    } else if (!job.enabled()) {
      found.doubt(name + " is disabled or being removed, so the migration may be slow");
    }
  }
}
