package pivm.engine.run.activity;

import java.util.Map;
import java.util.Set;

/** Describes Proxmox tasks by their type. */
final class TaskWords {
  /** Tasks that only read, or that carry out a part of another task. */
  private static final Set<String> NO_CHANGE =
      Set.of(
          "vncproxy",
          "vncshell",
          "spiceproxy",
          "spiceshell",
          "termproxy",
          "aptupdate",
          "pull_file",
          "qmtunnel",
          "vzmtunnel",
          "vzdump");

  /** Task types without their prefix, which is {@code qm} for VMs and {@code vz} for containers. */
  private static final Map<String, String> GUESTS =
      Map.ofEntries(
          Map.entry("create", "created"),
          Map.entry("restore", ActivityType.RESTORED.words()),
          Map.entry("clone", "copied"),
          Map.entry("config", ActivityType.CONFIGURED.words()),
          Map.entry("start", ActivityType.STARTED.words()),
          Map.entry("shutdown", ActivityType.SHUT_DOWN.words()),
          Map.entry("stop", ActivityType.POWERED_OFF.words()),
          Map.entry("reboot", ActivityType.RESTARTED.words()),
          Map.entry("reset", "reset"),
          Map.entry("suspend", ActivityType.SUSPENDED.words()),
          Map.entry("resume", ActivityType.RESUMED.words()),
          Map.entry("migrate", "moved to another node"),
          Map.entry("igrate", "moved to another node"),
          Map.entry("move", "disk moved"),
          Map.entry("snapshot", "snapshot taken"),
          Map.entry("delsnapshot", "snapshot removed"),
          Map.entry("rollback", ActivityType.ROLLED_BACK.words()),
          Map.entry("template", "made a template"),
          Map.entry("destroy", "destroyed"));

  private static final Map<String, String> OTHERS =
      Map.ofEntries(
          Map.entry("resize", "disk grown"),
          Map.entry("move_volume", "disk moved"),
          Map.entry("hastart", "start requested from HA"),
          Map.entry("hastop", "stop requested from HA"),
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
  static boolean onlyLooks(String type) {
    return NO_CHANGE.contains(type);
  }

  /** Returns a description of the task type, or the type itself if it is unknown. */
  static String of(String type) {
    String known = OTHERS.get(type);
    if (known == null && (type.startsWith("qm") || type.startsWith("vz"))) {
      known = GUESTS.get(type.substring(2));
    }
    return known == null ? "task " + type : known;
  }
}
