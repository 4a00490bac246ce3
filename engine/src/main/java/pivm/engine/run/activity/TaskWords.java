package pivm.engine.run.activity;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Describes Proxmox tasks by their type. */
final class TaskWords {
  /** Tasks that are read-only or are part of another task. */
  private static final Set<String> NO_CHANGE =
      Set.of(
          "vncproxy",
          "vncshell",
          "spiceproxy",
          "spiceshell",
          "termproxy",
          "aptupdate",
          "pull_file",
          "pbs-download",
          "qmtunnel",
          "vzmtunnel",
          "vzdump");

  /** Task types without their prefix, which is {@code qm} for VMs and {@code vz} for containers. */
  private static final Map<String, String> GUESTS =
      Map.ofEntries(
          Map.entry("create", "created"),
          Map.entry("clone", "copied"),
          Map.entry("reset", "reset"),
          Map.entry("move", "disk moved"),
          Map.entry("snapshot", "snapshot taken"),
          Map.entry("delsnapshot", "snapshot removed"),
          Map.entry("template", "made a template"),
          Map.entry("destroy", "destroyed"));

  /** The remaining guest task types, also without their prefix. */
  private static final Map<String, ActivityType> TYPES =
      Map.of(
          "restore",
          ActivityType.RESTORED,
          "config",
          ActivityType.CONFIGURED,
          "start",
          ActivityType.STARTED,
          "shutdown",
          ActivityType.SHUT_DOWN,
          "stop",
          ActivityType.POWERED_OFF,
          "reboot",
          ActivityType.RESTARTED,
          "suspend",
          ActivityType.SUSPENDED,
          "resume",
          ActivityType.RESUMED,
          "rollback",
          ActivityType.ROLLED_BACK);

  private static final Map<String, String> OTHERS =
      Map.ofEntries(
          Map.entry("resize", "disk grown"),
          Map.entry("move_volume", "disk moved"),
          Map.entry("hamigrate", "move requested from HA"),
          Map.entry("push_file", "file written into it"),
          Map.entry("imgdel", "volume deleted"),
          Map.entry("imgcopy", "file uploaded"),
          Map.entry("download", "file downloaded"),
          Map.entry("ociregistrypull", "image pulled"),
          Map.entry("prunebackups", "old backups deleted"),
          Map.entry("srvreload", "service reloaded"),
          Map.entry("srvrestart", "service restarted"),
          Map.entry("srvstart", "service started"),
          Map.entry("srvstop", "service stopped"),
          Map.entry("reloadnetworkall", "SDN applied"),
          Map.entry("startall", "all guests started"),
          Map.entry("stopall", "all guests shut down"),
          Map.entry("suspendall", "all guests suspended"),
          Map.entry("migrateall", "all guests moved away"));

  private TaskWords() {}

  /** Returns true if tasks of this type change nothing relevant. */
  static boolean isReadOnly(String type) {
    return NO_CHANGE.contains(type);
  }

  /** Returns a description of the task type, or the type itself if it is unknown. */
  static String of(String type) {
    ActivityType activity = activity(type);
    if (activity != null) {
      return activity.words();
    }
    String known = OTHERS.getOrDefault(type, GUESTS.get(ofGuest(type)));
    return known == null ? "task " + type : known;
  }

  /**
   * Returns the activity type for a task type; null if PIVM only displays such tasks and draws no
   * conclusions from them.
   */
  static @Nullable ActivityType activity(String type) {
    return switch (type) {
      case "qmigrate", "vzmigrate" -> ActivityType.MIGRATED;
      case "hastart" -> ActivityType.HA_START;
      case "hastop" -> ActivityType.HA_STOP;
      default -> TYPES.get(ofGuest(type));
    };
  }

  /** Removes the prefix from the type of a guest's task; empty for other tasks. */
  private static String ofGuest(String type) {
    return type.startsWith("qm") || type.startsWith("vz") ? type.substring(2) : "";
  }
}
