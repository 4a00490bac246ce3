package pivm.engine.run.progress;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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

  private CreatedBackup() {}

  /**
   * Returns the backup's volume.
   *
   * @return null if the log line doesn't name a backup
   */
  public static @Nullable String volume(Operation operation, String line) {
    Matcher written = ARCHIVE.matcher(line);
    return operation instanceof Operation.Backup backup && written.find()
        ? backup.storage() + ":backup/" + written.group(1)
        : null;
  }

  /**
   * Returns a note about a backup that is kept until an administrator removes it. The note names
   * the volume and explains how to restore it.
   *
   * @return null for a backup that PIVM replaces automatically, or if the log line doesn't name a
   *     backup
   */
  public static @Nullable String remark(Operation operation, String line) {
    String volume = volume(operation, line);
    BackupPurpose purpose = BackupPurpose.of(operation);
    return volume != null
            && operation instanceof Operation.Backup backup
            && purpose != BackupPurpose.OTHER
        ? (purpose.precedesLoss() ? "backed up first: " : "backed up: ")
            + volume
            + "; to restore it: pivm guest restore "
            + backup.vmid()
            + " --backup "
            + volume
        : null;
  }
}
