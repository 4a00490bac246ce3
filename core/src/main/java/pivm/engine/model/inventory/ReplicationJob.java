package pivm.engine.model.inventory;

import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.Digits;

/**
 * A storage replication job. It copies a guest's ZFS volumes from the guest's node to another node.
 *
 * @param id {@code 100-0}
 * @param enabled false if the job is disabled or marked for removal
 * @param removing true if it is marked for removal
 * @param status null if not read; only the guest's own node knows it
 */
public record ReplicationJob(
    String id,
    int vmid,
    String target,
    boolean enabled,
    boolean removing,
    @Nullable Status status) {

  /**
   * The result of a job's runs.
   *
   * @param lastSync the last successful run; null if there was none
   * @param failures the number of runs that have failed since then
   * @param error the reason why the last run failed; null if it didn't
   * @param lastRollback the end of the guest's last rollback; null if none is known since the last
   *     successful run
   * @param volumes the volumes of the last run; null if they aren't known
   */
  public record Status(
      @Nullable Instant lastSync,
      int failures,
      @Nullable String error,
      @Nullable Instant lastRollback,
      @Nullable Set<String> volumes) {
    public Status(@Nullable Instant lastSync, int failures, @Nullable String error) {
      this(lastSync, failures, error, null, null);
    }
  }

  /** Reads a job from its fields. Pass null for any field that isn't set. */
  public static ReplicationJob of(String id, Function<String, @Nullable String> fields) {

    return new ReplicationJob(
        id,
        guestOf(id),
        Objects.requireNonNullElse(fields.apply("target"), ""),
        !BooleanText.isOn(fields.apply("disable")) && fields.apply("remove_job") == null,
        fields.apply("remove_job") != null,
        null);
  }

  public ReplicationJob withStatus(@Nullable Status read) {
    return new ReplicationJob(id, vmid, target, enabled, removing, read);
  }

  /** True if the last run is known to have failed. */
  public boolean failing() {
    return status != null && status.failures() > 0;
  }

  /**
   * True if the target has a volume that the job can't update, such as the replica of an earlier
   * guest. Every run then fails (pve-guest-common, src/PVE/Replication.pm).
   */
  public boolean lacksBase() {
    String error = status == null ? null : status.error();
    return error != null && error.contains("No common base snapshot");
  }

  /** Returns the VMID in a job's id; 0 if there is none. */
  public static int guestOf(String id) {
    String vmid = id.split("-", 2)[0];
    return Digits.only(vmid, 9) ? Integer.parseInt(vmid) : 0;
  }
}
