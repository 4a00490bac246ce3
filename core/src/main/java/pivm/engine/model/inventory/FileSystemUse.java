package pivm.engine.model.inventory;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The usage of a file system in a guest.
 *
 * @param path where it is mounted
 * @param total the size in bytes, greater than 0
 * @param used the used space in bytes
 * @param type {@code ext4}; empty if not known
 * @param device the device in the guest, such as {@code /dev/sda1}; empty if it isn't on a single
 *     partition
 * @param disk the config key of its disk, such as {@code scsi0}; empty if not known
 */
public record FileSystemUse(
    String path, long total, long used, String type, String device, String disk) {
  /** The percentage from which a file system counts as full. */
  public static final int FULL = 90;

  private static final Pattern PARTITION =
      Pattern.compile("/dev/((?:[a-z]+|nvme\\d+n\\d+(?=p)))p?(\\d+)");

  private static final Pattern PLAIN_PATH = Pattern.compile("/[A-Za-z0-9._/-]*");

  public FileSystemUse(String path, long total, long used) {
    this(path, total, used, "", "", "");
  }

  public int percent() {
    return (int) Math.min(100, 100 * used / total);
  }

  /**
   * Returns the shell commands that enlarge the partition and the file system; empty if the
   * commands aren't known.
   */
  public String growCommands() {
    Matcher partition = PARTITION.matcher(device);
    if (!partition.matches() || !PLAIN_PATH.matcher(path).matches()) {
      return "";
    }
    String enlarge =
        switch (type) {
          case "ext2", "ext3", "ext4" -> "resize2fs " + device;
          case "xfs" -> "xfs_growfs " + path;
          case "btrfs" -> "btrfs filesystem resize max " + path;
          default -> "";
        };
    return enlarge.isEmpty()
        ? ""
        : "growpart /dev/" + partition.group(1) + " " + partition.group(2) + " && " + enlarge;
  }

  /**
   * Returns {@link #growCommands} as a script that also works when the disk is full, even though
   * growpart needs temporary files. The script first rescans the disks, because Linux may not have
   * noticed the new size yet.
   */
  public String growScript() {
    return "export TMPDIR=/run PATH=$PATH:/usr/sbin:/sbin\n"
        + "for one in /sys/class/block/*/device/rescan; do echo 1 >\"$one\"; done 2>/dev/null\n"
        + growCommands()
        + "\n";
  }

  /** True if usage is 90 % or more; the remaining space is often reserved for root. */
  public boolean full() {
    return percent() >= FULL;
  }
}
