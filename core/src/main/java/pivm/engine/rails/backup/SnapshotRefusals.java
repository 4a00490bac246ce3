package pivm.engine.rails.backup;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds the cause and the way out to Proxmox's refusals of snapshot operations. */
public final class SnapshotRefusals {

  /** Only ZFS names the storage here (pve-storage, {@code volume_rollback_is_possible}). */
  private static final Pattern NOT_LATEST =
      Pattern.compile("is not most recent snapshot on '[^':]+:(?:[^'/]+/)?([^'/]+)'");

  private static final Pattern REPLICATION =
      Pattern.compile("needed by replication job '([\\d-]+)'");

  private SnapshotRefusals() {}

  /** Returns any other message unchanged. */
  public static String explained(String message) {
    Matcher later = NOT_LATEST.matcher(message);
    if (later.find()) {
      return message
          + "; a later ZFS snapshot is in the way, probably from a tool such as sanoid, which"
          + " Proxmox doesn't list. Find it on the node, destroy it and try again: zfs list -t"
          + " snapshot | grep "
          + later.group(1);
    }
    Matcher job = REPLICATION.matcher(message);
    return job.find() ? message + ": pvesr schedule-now " + job.group(1) : message;
  }
}
