package pivm.engine.rails.backup;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/** Parses the volume names of backups. */
public final class BackupName {

  private static final Pattern OWNER =
      Pattern.compile("(?:vzdump-(?:qemu|lxc)-|:backup/(?:vm|ct)/)(\\d{3,9})[-/]");

  private BackupName() {}

  /** Returns the VMID in a backup's name; null if there is none. */
  public static @Nullable Integer owner(String volume) {
    Matcher found = OWNER.matcher(volume);
    return found.find() ? Integer.valueOf(found.group(1)) : null;
  }

  /**
   * True if the backup may belong to a guest of this type (pve-storage, src/PVE/Storage.pm {@code
   * archive_info}; src/PVE/Storage/PBSPlugin.pm {@code print_volid}).
   */
  public static boolean mayHold(GuestType type, String volume) {
    boolean vm = volume.contains("vzdump-qemu-") || volume.contains("backup/vm/");
    boolean container = volume.contains("vzdump-lxc-") || volume.contains("backup/ct/");
    return type == GuestType.QEMU ? !container : !vm;
  }

  /** Returns the type of the guest in a backup; a container if the name doesn't tell. */
  public static GuestType type(String volume) {
    return mayHold(GuestType.LXC, volume) ? GuestType.LXC : GuestType.QEMU;
  }
}
