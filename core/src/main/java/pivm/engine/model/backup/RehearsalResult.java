package pivm.engine.model.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * The last rehearsal of a guest's backup.
 *
 * @param backup the backup's volume
 * @param restoring the time that the restore took
 * @param starting the time from the copy's start until its checks ended
 * @param reason a sentence fragment that says why the backup failed to pass; if the backup passed,
 *     the result of the changes tried on the copy, or an empty string
 * @param output the last lines of the failed task, or of the guest; untrusted text
 * @param proven when a backup of this guest last passed a rehearsal; null if none ever has
 * @param copy null if that wasn't recorded
 */
public record RehearsalResult(
    int vmid,
    Instant at,
    String backup,
    Outcome outcome,
    Duration restoring,
    Duration starting,
    String reason,
    List<String> output,
    @Nullable Instant proven,
    @Nullable RehearsedCopy copy) {

  /** The outcome of a rehearsal. */
  public enum Outcome {
    /** The copy passed the guest's health check. */
    CAME_BACK,
    /** The copy started, but either the guest has no health check or the check couldn't be run. */
    STARTED,
    /** The backup couldn't be restored, or the copy didn't start or isn't healthy. */
    FAILED
  }

  public RehearsalResult {
    output = List.copyOf(output);
  }

  /**
   * Returns the part of the result that belongs to this guest, rather than to an earlier guest with
   * the same VMID.
   *
   * @param createdAt when the guest was created; null if unknown
   * @return null if none of the result belongs to this guest
   */
  public @Nullable RehearsalResult of(ObservedGuest guest, @Nullable Instant createdAt) {
    if ((copy != null && !copy.isOf(guest)) || (createdAt != null && at.isBefore(createdAt))) {
      return null;
    }
    return createdAt != null && proven != null && proven.isBefore(createdAt) ? after(null) : this;
  }

  public boolean passed() {
    return outcome == Outcome.CAME_BACK;
  }

  public boolean failed() {
    return outcome == Outcome.FAILED;
  }

  /** Returns how long it took to restore and start the copy. */
  public Duration took() {
    return restoring.plus(starting);
  }

  /** Keeps the time of the last successful rehearsal if this rehearsal was not successful. */
  public RehearsalResult after(@Nullable RehearsalResult earlier) {
    Instant last =
        passed() ? at : earlier == null || !isOfSameGuest(earlier) ? null : earlier.proven();
    return new RehearsalResult(
        vmid, at, backup, outcome, restoring, starting, reason, output, last, copy);
  }

  private boolean isOfSameGuest(RehearsalResult other) {
    RehearsedCopy theirs = other.copy();
    return copy == null || theirs == null || copy.identity().equals(theirs.identity());
  }

  /** True if the user may see the rehearsed backup. */
  public boolean isListedFor(AccessRights rights) {
    return rights.has("/vms/" + vmid, "VM.Backup")
        && (backup.isEmpty() || rights.listsBackup(vmid, backup));
  }
}
