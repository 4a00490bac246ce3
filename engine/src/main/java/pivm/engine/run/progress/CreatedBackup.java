package pivm.engine.run.progress;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.RestoreAdvice;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.backup.BackupPurpose;

/** Reads the log of a step's task to find the backup that the step created. */
public final class CreatedBackup {
  /**
   * Matches the line in vzdump's log that names the archive: a file path in any folder of the
   * storage, or the full name on a Proxmox Backup Server.
   */
  private static final Pattern ARCHIVE =
      Pattern.compile(
          "creating (?:vzdump archive '(?:.*/)?|Proxmox Backup Server archive ')([^']+)'");

  private final Operation operation;

  private @Nullable String volume;

  public CreatedBackup(Operation operation) {
    this.operation = operation;
  }

  /** Takes the next line of the task's log. */
  public void read(String line) {
    Matcher written = ARCHIVE.matcher(line);
    if (operation instanceof Operation.Backup backup && written.find()) {
      volume = backup.storage() + ":backup/" + written.group(1);
    }
  }

  public Operation operation() {
    return operation;
  }

  int vmid() {
    return operation.vmid();
  }

  /** Returns the backup's volume; null if the log hasn't named one. */
  public @Nullable String named() {
    return volume;
  }

  /** Returns how to restore the backup; empty if the log hasn't named one. */
  public String advice() {
    return volume == null ? "" : RestoreAdvice.command(operation.vmid(), volume);
  }

  /**
   * Returns a note about a backup that is kept until an administrator removes it. The note names
   * the volume and explains how to restore it.
   *
   * @return null for a backup that PIVM replaces automatically, or if the log hasn't named a backup
   */
  public @Nullable String remark() {
    BackupPurpose purpose = BackupPurpose.of(operation);
    return volume != null && purpose != BackupPurpose.OTHER
        ? (purpose.precedesLoss() ? "backed up first: " : "backed up: ")
            + volume
            + "; to restore it: "
            + advice()
        : null;
  }
}
