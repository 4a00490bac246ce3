package pivm.engine.model.inventory;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A volume as a user names it: {@code local-lvm:vm-100-disk-0}, or {@code
 * local-lvm:vm-100-disk-0@pve-1} for the one on a certain node.
 *
 * @param node empty if none is named
 */
public record VolumeName(String id, String node) {
  private static final Pattern TEXT =
      Pattern.compile("([A-Za-z][\\w.-]*:[^\\p{Cntrl}@]+)(?:@([A-Za-z0-9][A-Za-z0-9-]*))?");

  /**
   * A disk's file belongs to the guest of its folder (pve-storage, Plugin.pm {@code list_images}).
   */
  private static final Pattern FOLDER =
      Pattern.compile("[^:]+:(?:\\d+/[^/]+/)?(\\d{1,9})/(?:vm|subvol|base)-\\d+-[^/]+");

  private static final Pattern OWNER =
      Pattern.compile(
          "[^:]+:(?:backup/vzdump-(?:qemu|lxc|openvz)-|backup/(?:vm|ct)/|(?!(?:iso|vztmpl|import|snippets|backup)/)(?:.*/)?(?:vm|subvol|base|basevol)-)(\\d{1,9})[-/].*");

  private static final Pattern IN_FOLDER =
      Pattern.compile("[^:]+:(?:\\d+/[^/]+/)?(\\d{1,9})/[^/]+");
  private static final Pattern BASE = Pattern.compile("(?<=:)(?:\\d+/)?base(?:vol)?-\\d+-[^/]+/");
  private static final Pattern LUN = Pattern.compile("[^:]+:(?:\\d+\\.\\d+\\.\\d+\\.\\S+|lun\\d+)");
  private static final Pattern OF_PROXMOX =
      Pattern.compile("(?:vm|subvol|base|basevol)-\\d+-(?:disk-|state-|fleece-|cloudinit).*");

  /**
   * @throws IllegalArgumentException if the text doesn't name a volume
   */
  public static VolumeName parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches() || text.contains("../")) {
      throw new IllegalArgumentException(
          "a volume is named STORAGE:NAME, such as local-lvm:vm-100-disk-0");
    }
    return new VolumeName(parts.group(1), parts.group(2) == null ? "" : parts.group(2));
  }

  public String storage() {
    return id.substring(0, id.indexOf(':'));
  }

  public boolean isBackup() {
    return id.startsWith("backup/", id.indexOf(':') + 1);
  }

  /** Returns the VMID in the name of a disk or backup; 0 for any other volume. */
  public int owner() {
    Matcher name = (FOLDER.matcher(id).matches() ? FOLDER : OWNER).matcher(id);
    return name.matches() ? Integer.parseInt(name.group(1)) : 0;
  }

  /** Like {@link #owner}, but also for a file of any name in a guest's folder. */
  public int diskOwner() {
    Matcher folder = IN_FOLDER.matcher(id);
    return folder.matches() ? Integer.parseInt(folder.group(1)) : owner();
  }

  /** True for another VMID's disk and for an iSCSI LUN. Neither is destroyed with the guest. */
  public boolean isForeignTo(int vmid) {
    int owner = diskOwner();
    return owner == 0 ? LUN.matcher(id).matches() : owner != vmid;
  }

  /**
   * True for a disk that Proxmox didn't name, such as {@code vm-9999-pvc-1f}. The tool that made it
   * may attach it to any guest at any time.
   */
  public boolean isOfAnotherTool() {
    return !isBackup() && owner() != 0 && !OF_PROXMOX.matcher(file()).matches();
  }

  /**
   * Returns the name without storage and folders. A backup server's folders are part of the name.
   */
  public String file() {
    String name = id.substring(id.indexOf(':') + 1);
    return name.substring(isBackup() ? "backup/".length() : name.lastIndexOf('/') + 1);
  }

  @Override
  public String toString() {
    return node.isEmpty() ? id : id + "@" + node;
  }

  /** Returns the name that a base volume had before a template got it; options may follow it. */
  public static String beforeTemplate(String volume) {
    return volume
        .replaceFirst("(?<=[:/])basevol-(?=[^/,]*(,|$))", "subvol-")
        .replaceFirst("(?<=[:/])base-(?=[^/,]*(,|$))", "vm-");
  }

  /** Proxmox finds a linked clone's volume with or without the base that its name begins with. */
  public static String withoutBase(String volume) {
    return BASE.matcher(volume).replaceFirst("");
  }
}
