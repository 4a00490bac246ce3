package pivm.proxmox;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the reason why a backup failed. The task of a failed backup always ends with the same
 * generic exit status, so the reason has to be taken from its log (pve-manager, PVE/VZDump.pm,
 * exec_backup and exec_backup_task).
 */
public final class BackupErrors {
  private static final String END = "job errors";
  private static final Pattern FAILED =
      Pattern.compile("ERROR: Backup of VM \\d+ failed - (.+)", Pattern.DOTALL);

  /**
   * The archiver's error message only gives its exit code; the reason is in the preceding log
   * lines.
   */
  private static final Pattern ARCHIVER_FAILED =
      Pattern.compile("command '.*\\b(?:tar|proxmox-backup-client) .+' failed: .+", Pattern.DOTALL);

  private static final Pattern PROGRAM_MESSAGE = Pattern.compile("INFO: ([\\w./-]+: .+)");

  private BackupErrors() {}

  /**
   * Returns the reason why a backup failed.
   *
   * @param words the task's exit status
   * @param log the last lines of its log
   * @return the exit status unchanged if the log has no details
   */
  public static String reason(String words, List<String> log) {
    if (!words.strip().equals(END)) {
      return words;
    }
    @Nullable String message = null;
    for (String line : log) {
      Matcher program = PROGRAM_MESSAGE.matcher(line.strip());
      if (program.matches()) {
        message = program.group(1);
      }
      Matcher failed = FAILED.matcher(line.strip());
      if (failed.matches()) {
        String reason = failed.group(1);
        return message != null && ARCHIVER_FAILED.matcher(reason).matches() ? message : reason;
      }
    }
    return words;
  }
}
