package pivm.engine.rails.backup;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.inventory.BackupSetup;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.FoldedSnapshots;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.space.StorageSpace;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * What a user has to know about a backup before agreeing to it.
 *
 * @param guest the guest as it is now
 */
public record BackupTerms(
    Operation.Backup backup, ObservedGuest guest, Inventory inventory, RailPolicy policy) {
  static final String SHUT_DOWN =
      "the guest is shut down for it, and started again if the backup fails";
  private static final String KEPT = ". This backup is never pruned";

  public static BackupTerms of(
      Operation.Backup backup, ObservedGuest guest, ReviewRequest request) {
    return new BackupTerms(backup, guest, request.inventory(), request.policy());
  }

  /** Names the storage. Another one than the job's may lack its encryption or its second copy. */
  String storage() {
    List<String> ofJobs =
        GuestJobs.of(inventory, guest).targets().keySet().stream()
            .filter(id -> !id.isEmpty())
            .toList();
    return backup.storage()
        + (policy.backupStorage() != null || ofJobs.isEmpty() || ofJobs.contains(backup.storage())
            ? ""
            : " (its job's storage " + ofJobs.getFirst() + " can't take it)");
  }

  public String size() {
    return BackupSize.of(backup, guest, inventory).text();
  }

  /** Returns a sentence that warns if the backup may not fit; otherwise empty. */
  String shortage() {
    Long free = new StorageSpace(inventory).free(backup.storage(), guest.node());
    return free == null || free >= BackupSize.of(backup, guest, inventory).need().most()
        ? ""
        : " It may not fit: " + SpelledNumbers.size(free) + " is free there.";
  }

  /** The effect on a guest that isn't shut down for the backup. */
  public String disturbance() {
    if (!guest.running()) {
      return "it is not running";
    }
    return backup.mode().equals("suspend") ? "it is suspended during the copy" : "it keeps running";
  }

  /** Returns a clause that names the paths which are left out; empty if there are none. */
  public String excludedPaths() {
    List<String> paths = JobOptions.excludedPaths(backup);
    return (paths.isEmpty()
            ? ""
            : "; like its job, the backup leaves out " + SpelledNumbers.list(paths))
        + excludedByNode();
  }

  /** Returns sentences on the paths that the node leaves out of every container's backup. */
  private String excludedByNode() {
    BackupSetup.NodeDefaults defaults = inventory.cluster().backups().nodes().get(guest.node());
    if (defaults == null || guest.type() != GuestType.LXC) {
      return "";
    }
    String file = "/etc/vzdump.conf on " + guest.node();
    List<String> paths = defaults.excludedPaths();
    if (paths == null) {
      return ". The backup lacks any paths that " + file + " excludes; that file couldn't be read";
    }
    return paths.isEmpty()
        ? ""
        : ". The backup leaves out "
            + SpelledNumbers.list(paths)
            + (BackupPurpose.of(backup).precedesLoss()
                ? ", so any files there are lost; to keep them, first remove exclude-path from "
                : ", because of exclude-path in ")
            + file;
  }

  private String shutdown() {
    StartCheck.Finding obstacle = StartCheck.obstacle(inventory, guest);
    return obstacle == null
        ? SHUT_DOWN
        : "the guest is shut down for it, and stays off if the backup fails, because "
            + obstacle.reason();
  }

  /** Describes the backup before a guest is destroyed or overwritten, as the words after "to". */
  public String beforeDestruction() {
    ObservedGuest stopped = guest.afterStop();
    List<String> lacking = lackingDisks(stopped);
    List<Snapshot> others =
        Objects.requireNonNullElse(guest.snapshots(), List.<Snapshot>of()).stream()
            .filter(one -> !OwnSnapshot.is(one))
            .toList();
    var folded = FoldedSnapshots.of(guest.vmid(), others);
    folded.named().forEach(one -> lacking.add("the snapshot " + one.name()));
    if (!folded.scheduled().isEmpty()) {
      lacking.add("its scheduled snapshots");
    }
    return storage()
        + ", "
        + BackupSize.of(backup, stopped, inventory).text()
        + "; "
        + (guest.running() ? shutdown() : disturbance())
        + KEPT
        + (lacking.isEmpty()
            ? ""
            : ". The backup doesn't contain "
                + SpelledNumbers.list(lacking)
                + ", which Proxmox leaves out")
        + excludedByNode()
        + (JobOptions.lacksTmpdir(backup, guest, inventory)
            ? ". Only root may use its job's tmpdir; if the backup fails without it, set it in /etc/vzdump.conf"
            : "");
  }

  /**
   * Like {@link #beforeDestruction}, but only names the storage, and the disks and paths that are
   * left out.
   */
  public String briefly() {
    List<String> lacking = lackingDisks(guest.afterStop());
    return storage()
        + (lacking.isEmpty() ? "" : ", without " + SpelledNumbers.list(lacking))
        + excludedByNode();
  }

  /** Describes the backup before a disk is deleted, as the words after "to". */
  String beforeDeletion() {
    return storage()
        + ", "
        + size()
        + "; "
        + (guest.running()
            ? "unless it is shut down, what it writes to that disk once the backup has begun is lost"
            : disturbance())
        + KEPT
        + excludedByNode();
  }

  /** Returns the guest's own disks that aren't in a backup after its shutdown. */
  private List<String> lackingDisks(ObservedGuest stopped) {
    Set<String> seen =
        GuestDisk.of(stopped).stream()
            .filter(GuestDisk::inBackup)
            .map(GuestDisk::volume)
            .collect(Collectors.toCollection(HashSet::new));
    List<String> lacking = new ArrayList<>();
    for (ObservedGuest state : List.of(guest, stopped)) {
      GuestConfig config = state.config();
      for (GuestDisk disk : config == null ? List.<GuestDisk>of() : GuestDisk.withUnused(config)) {
        if (disk.belongsTo(guest.vmid()) && seen.add(disk.volume())) {
          lacking.add(disk.key());
        }
      }
    }
    return lacking;
  }
}
