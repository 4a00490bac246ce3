package pivm.engine.run.workers.filesystem;

import java.util.Comparator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The partition at the end of a disk, which is the only one that can grow. Neither its number nor
 * its size identifies it: cloud images put the first partition last, and installers often end a
 * disk with LVM or swap.
 *
 * @param disk the disk's name in the VM, such as {@code sda}
 * @param name the partition's name, such as {@code sda3}
 * @param lvm true if it is a physical volume of LVM
 */
record LastPartition(String disk, String name, int number, boolean lvm) {

  /** Prints where each partition starts, and the device-mapper volumes on it. */
  static final String SCRIPT =
      "cd /sys/class/block && grep -H . */start */holders/*/dm/uuid 2>/dev/null\n";

  private static final String NAME = "([a-z]+|nvme\\d+n\\d+(?=p))p?(\\d{1,3})";
  private static final Pattern DEVICE = Pattern.compile("/dev/" + NAME);
  private static final Pattern START = Pattern.compile("(?m)^(" + NAME + ")/start:(\\d{1,18})$");

  /**
   * @param listing the output of {@link #SCRIPT}
   * @param device any partition of the disk, such as {@code /dev/sda1}
   * @return null if the listing doesn't show that disk
   */
  static @Nullable LastPartition of(String listing, String device) {
    var known = DEVICE.matcher(device);
    if (!known.matches()) {
      return null;
    }
    return START
        .matcher(listing)
        .results()
        .filter(line -> line.group(2).equals(known.group(1)))
        .max(Comparator.<MatchResult>comparingLong(line -> Long.parseLong(line.group(4))))
        .map(line ->
            new LastPartition(
                line.group(2),
                line.group(1),
                Integer.parseInt(line.group(3)),
                listing
                    .lines()
                    .anyMatch(one ->
                        one.startsWith(line.group(1) + "/holders/") && one.contains(":LVM-"))))
        .orElse(null);
  }

  String device() {
    return "/dev/" + name;
  }

  /** Says why PIVM can't enlarge what is on this partition, and what to do instead. */
  String advice() {
    return "the disk's last partition, "
        + device()
        + (lvm
            ? ", belongs to LVM; choose a logical volume, and run this in the VM: growpart /dev/"
                + disk
                + " "
                + number
                + " && pvresize "
                + device()
                + " && lvextend --resizefs -l +100%FREE GROUP/VOLUME"
            : ", has no mounted ext4, XFS or Btrfs file system; rearrange the partitions in the VM");
  }
}
