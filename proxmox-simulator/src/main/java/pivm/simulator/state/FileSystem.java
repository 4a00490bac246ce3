package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;

/**
 * A file system in a guest.
 *
 * @param disk its key in the guest's configuration
 */
public record FileSystem(String path, String disk, long size, long used) {
  private static final Pattern MOUNTED_AT = Pattern.compile("(?:^|,)mp=/*([^,]*?)/*(?:,|$)");

  /** A path of the node has no size in the configuration. */
  private static final long NODES_OWN = 100 * Sizes.GIB;

  public static FileSystem root(Guest guest) {
    if (guest.kind() == Kind.LXC) {
      long size = guest.bootDiskSize();
      return new FileSystem(
          "/", "rootfs", size, guest.isFull() ? size : Math.max(size / 5, guest.filled()));
    }
    long size = (guest.bootDiskSize() - guest.unusedDisk()) * 95 / 100;
    return new FileSystem(
        "/", "", size, guest.isFull() ? size : Math.max(size / 4, guest.filled() * 95 / 100));
  }

  /** Returns a container's mount points, or the further disks that a VM has mounted. */
  public static List<FileSystem> further(Guest guest) {
    List<FileSystem> all = new ArrayList<>();
    guest
        .config()
        .values()
        .forEach((key, value) -> {
          Matcher path = MOUNTED_AT.matcher(value);
          if (key.matches("mp\\d+") && path.find()) {
            all.add(on(guest, key, "/" + path.group(1)));
          }
        });
    guest
        .system()
        .applications()
        .disks
        .forEach((path, key) -> {
          if (guest.config().has(key)) {
            all.add(on(guest, key, path));
          }
        });
    return all;
  }

  private static FileSystem on(Guest guest, String key, String path) {
    long size = Drive.parse(guest.config().get(key, "none")).size();
    size = size > 0 ? size : NODES_OWN;
    return new FileSystem(
        path,
        key,
        size,
        Math.min(size, guest.system().applications().used.getOrDefault(path, size / 5)));
  }
}
