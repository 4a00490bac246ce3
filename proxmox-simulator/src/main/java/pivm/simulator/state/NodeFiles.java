package pivm.simulator.state;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.LxcLines;

/** The folders and devices that a node can give to its guests. */
public record NodeFiles(Cluster cluster, Node node) {
  private static final Pattern INSTALLED =
      Pattern.compile(
          "/(home|media|mnt|opt|root|run|srv|tmp|var/log|var/tmp)?|/(proc|sys|lib|usr)(/.*)?");

  /** The size of a disk that isn't among the node's {@link Disks}. */
  private static final long DISK_BYTES = 976_762_584L << 10;

  public NodeFiles(Cluster cluster, String node) {
    this(cluster, cluster.node(node));
  }

  public boolean has(String path) {
    return isFolder(path) || isDevice(path) || files().anyMatch(normal(path)::equals);
  }

  public boolean isDevice(String path) {
    return devices().anyMatch(normal(path)::equals);
  }

  public boolean isFolder(String path) {
    String name = normal(path);
    return !isHidden(name)
        && (INSTALLED.matcher(name).matches()
            || folders().anyMatch(one -> isWithin(one, name))
            || Stream.concat(devices(), files()).anyMatch(one -> one.startsWith(name + "/")));
  }

  /** Returns the names in a folder. */
  public List<String> names(String folder) {
    return Stream.concat(folders(), files())
        .filter(path -> path.startsWith(folder + "/") && !isHidden(path))
        .map(path -> path.substring(folder.length() + 1).split("/", 2)[0])
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the node's own disk that a path names; null for any other path. */
  public Disks.@Nullable Disk disk(String path) {
    return node.disks().all().stream()
        .filter(one -> one.path().equals(path) || one.link().equals(path))
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the bytes of a disk that is passed to a VM.
   *
   * @throws ApiError if the node lacks it
   */
  public long size(String path) {
    if (!has(path)) {
      throw ApiError.die("volume " + path + " does not exist");
    }
    Disks.Disk disk = disk(path);
    return disk == null ? DISK_BYTES : disk.size();
  }

  /**
   * Checks the source of a container's mount point (pve-container, src/PVE/LXC.pm).
   *
   * @throws ApiError if it is a path that the node lacks
   */
  public void checkMount(String value) {
    String path = Drive.parse(value).volume();
    if (path.startsWith("/") && !isFolder(path) && !isDevice(path)) {
      throw ApiError.die("directory '" + path + "' does not exist");
    }
  }

  /**
   * Checks the value of a container's {@code devN} (pve-container, src/PVE/LXC/Tools.pm).
   *
   * @throws ApiError if it names no device, or the node lacks it
   */
  public void checkDevice(String key, String value) {
    if (!value.contains("/dev/")) {
      throw ApiError.die("Path is not defined for passthrough device " + key);
    }
    String path = Hardware.devicePath(value);
    if (!isDevice(path)) {
      throw ApiError.die(
          has(path) ? path + " is not a device" : "Device " + path + " does not exist");
    }
  }

  /** Makes a folder, or plugs in a device if the path is in /dev. */
  public void make(String path) {
    String name = normal(path);
    node.host().hidden().removeIf(one -> isWithin(name, one));
    if (!has(name)) {
      (name.startsWith("/dev/") ? node.hardware().deviceFiles() : node.host().folders()).add(name);
    }
  }

  /** Takes a path away with all that is below it, until it is made again. */
  public void remove(String path) {
    node.host().hidden().add(normal(path));
  }

  /** Makes the paths that a guest's configuration names; shared ones on every node. */
  public void provide(GuestConfig config) {
    config
        .values()
        .forEach((key, value) -> {
          if (Keys.isDrive(config.kind(), key) && Drive.parse(value).volume().startsWith("/")) {
            var drive = Drive.parse(value);
            for (Node one : "1".equals(drive.option("shared")) ? cluster.nodes() : List.of(node)) {
              new NodeFiles(cluster, one).make(drive.volume());
            }
          }
        });
    LxcLines.mounts(config).forEach(mount -> make(mount.source()));
  }

  private Stream<String> devices() {
    return Stream.of(
            node.hardware().deviceFiles().stream(),
            node.disks().all().stream().flatMap(disk -> Stream.of(disk.path(), disk.link())),
            volumes().filter(path -> path.startsWith("/dev/")))
        .flatMap(paths -> paths)
        .filter(path -> !isHidden(path));
  }

  private Stream<String> files() {
    return Stream.concat(node.host().files().keySet().stream(), volumes())
        .filter(path -> !isHidden(path));
  }

  private Stream<String> volumes() {
    return storages()
        .flatMap(storage ->
            storage.space(node.name()).volumes().stream().map(one -> storage.pathOf(one.name())));
  }

  private Stream<String> folders() {
    return Stream.of(
            node.host().folders().stream(),
            node.host().mounts().mounted().keySet().stream(),
            node.disks().pools().keySet().stream().map("/"::concat),
            storages().filter(Storage::hasFiles).map(Storage::path),
            storages().filter(Storage::isShared).flatMap(this::foldersOn))
        .flatMap(paths -> paths);
  }

  /** Every node sees a folder that one of them has made on a share. */
  private Stream<String> foldersOn(Storage share) {
    return cluster.nodes().stream()
        .flatMap(one -> one.host().folders().stream())
        .filter(path -> isWithin(path, share.path()));
  }

  private Stream<Storage> storages() {
    return cluster.storages().all().stream().filter(one -> one.isActive(node.name()));
  }

  private boolean isHidden(String path) {
    return node.host().hidden().stream().anyMatch(one -> isWithin(path, one));
  }

  private static boolean isWithin(String path, String folder) {
    return (path + "/").startsWith(folder + "/");
  }

  private static String normal(String path) {
    return path.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
  }
}
