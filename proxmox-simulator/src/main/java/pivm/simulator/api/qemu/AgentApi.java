package pivm.simulator.api.qemu;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.guest.Power;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.FileSystem;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestFile;

/** {@code …/agent}: the functions of the QEMU guest agent. */
final class AgentApi {
  private static final Duration BOOT = Duration.ofSeconds(15);

  private AgentApi() {}

  static void register(Router router) {
    String agent = QemuApi.ONE + "/agent/";
    router.post(QemuApi.ONE + "/agent", c -> result(c, new Doc()));
    router.post(agent + "ping", c -> result(c, new Doc()));
    router.get(agent + "network-get-interfaces", c -> result(c, interfaces(QemuApi.guest(c))));
    router.get(agent + "get-fsinfo", c -> result(c, fileSystems(QemuApi.guest(c))));
    router.get(agent + "get-osinfo", c -> result(c, system(QemuApi.guest(c))));
    router.get(agent + "info", c -> result(c, Doc.of("version", "9.2.0")));
    router.get(
        agent + "get-host-name", c -> result(c, Doc.of("host-name", QemuApi.guest(c).name())));
    for (String list : List.of("memory-blocks", "users", "vcpus")) {
      router.get(agent + "get-" + list, c -> result(c, List.of()));
    }
    router.get(agent + "get-memory-block-info", c -> result(c, Doc.of("size", 128L * Sizes.MIB)));
    router.get(agent + "get-time", c -> result(c, c.cluster().time().millis() * 1_000_000));
    router.get(
        agent + "get-timezone", c -> result(c, new Doc().put("offset", 0).put("zone", "UTC")));
    router.get(agent + "file-read", AgentApi::readFile);
    router.post(agent + "exec", AgentExec::start);
    router.get(agent + "exec-status", AgentExec::status);
    router.post(agent + "fsfreeze-freeze", c -> freeze(c, true));
    router.post(agent + "fsfreeze-thaw", c -> freeze(c, false));
    router.post(
        agent + "fsfreeze-status",
        c -> result(c, QemuApi.guest(c).isFrozen() ? "frozen" : "thawed"));
    router.post(agent + "fstrim", c -> result(c, Doc.of("paths", List.of())));
  }

  private static Doc freeze(Call call, boolean frozen) {
    Doc answer = result(call, 1);
    QemuApi.guest(call).frozen(frozen);
    return answer;
  }

  private static Doc readFile(Call call) {
    reachable(call);
    GuestFile file = QemuApi.guest(call).system().files().get(call.need("file"));
    if (file != null) {
      return new Doc().put("content", file.content()).put("bytes-read", file.content().length());
    }
    throw ApiError.die(
        "Agent error: failed to open file '"
            + call.need("file")
            + "' (mode: 'rb'): No such file or directory");
  }

  private static Doc result(Call call, Object value) {
    reachable(call);
    return Doc.of("result", value);
  }

  static void reachable(Call call) {
    var guest = QemuApi.guest(call);
    if (!guest.config().get("agent", "0").matches("(enabled=)?1.*")) {
      throw ApiError.die("No QEMU guest agent configured");
    }
    if (!guest.isRunning()) {
      throw ApiError.die("VM " + guest.vmid() + " is not running");
    }
    boolean booted =
        guest.uptime(call.cluster().time().millis())
            >= call.cluster().tasks().paced(BOOT).toSeconds();
    if (!guest.isCooperative() || !booted || guest.isUnhealthy()) {
      throw ApiError.die("QEMU guest agent is not running");
    }
  }

  private static Doc system(Guest guest) {
    if (guest.config().get("ostype", "other").startsWith("w")) {
      return new Doc().put("id", "mswindows").put("name", "Microsoft Windows");
    }
    return new Doc()
        .put("id", "debian")
        .put("name", "Debian GNU/Linux")
        .put("pretty-name", "Debian GNU/Linux 13 (trixie)")
        .put("version", "13 (trixie)")
        .put("version-id", "13")
        .put("kernel-release", "6.12.0-1-amd64")
        .put("machine", "x86_64");
  }

  private static List<Doc> interfaces(Guest guest) {
    List<Doc> found = new ArrayList<>();
    found.add(
        new Doc()
            .put("name", "lo")
            .put("hardware-address", "00:00:00:00:00:00")
            .put("ip-addresses", List.of(address("127.0.0.1", 8))));
    int number = 0;
    for (var entry : guest.config().values().entrySet()) {
      if (pivm.simulator.config.Keys.isNet(entry.getKey())) {
        String mac = Power.network(Kind.QEMU).parse(entry.getValue()).getOrDefault("macaddr", "");
        String ip = "10.213." + (guest.vmid() / 250 % 250) + "." + (guest.vmid() % 250 + 2);
        found.add(
            new Doc()
                .put("name", "eth" + number++)
                .put("hardware-address", mac.toLowerCase(Locale.ROOT))
                .put("ip-addresses", List.of(address(ip, 24))));
      }
    }
    return found;
  }

  private static List<Doc> fileSystems(Guest guest) {
    List<Doc> all = new ArrayList<>(systemDisk(guest));
    for (FileSystem one : FileSystem.further(guest)) {
      String name = "sd" + (char) ('a' + all.size());
      var disk = new Doc().put("serial", "0QEMU_QEMU_HARDDISK_drive-" + one.disk());
      all.add(
          new Doc()
              .put("name", name)
              .put("mountpoint", one.path())
              .put("type", "ext4")
              .put("total-bytes", one.size())
              .put("used-bytes", one.used())
              .put("disk", List.of(disk.put("dev", "/dev/" + name))));
    }
    return all;
  }

  /**
   * Returns the root file system, plus a mounted image that always appears full, like the image of
   * a snap package.
   */
  private static List<Doc> systemDisk(Guest guest) {
    FileSystem use = FileSystem.root(guest);
    var root = new Doc().put("name", "sda1").put("mountpoint", "/").put("type", "ext4");
    root.put("total-bytes", use.size()).put("used-bytes", use.used());
    var image =
        new Doc().put("name", "loop0").put("mountpoint", "/snap/core").put("disk", List.of());
    image.put("type", "squashfs").put("total-bytes", 67_108_864).put("used-bytes", 67_108_864);
    if (!guest.system().isRootOnLvm()) {
      return List.of(root.put("disk", List.of(disk(guest, "sda1"))), image);
    }
    var boot = new Doc().put("name", "sda1").put("mountpoint", "/boot").put("type", "ext4");
    boot.put("total-bytes", Sizes.GIB).put("used-bytes", 200 * Sizes.MIB);
    return List.of(
        boot.put("disk", List.of(disk(guest, "sda1"))),
        root.put("name", "dm-0").put("disk", List.of(disk(guest, "sda2"))),
        image);
  }

  private static Doc disk(Guest guest, String partition) {
    var disk = new Doc().put("bus-type", "scsi").put("bus", 0).put("target", 0).put("unit", 0);
    if (guest.config().get("scsi0") != null) {
      disk.put("serial", "0QEMU_QEMU_HARDDISK_drive-scsi0");
    }
    return disk.put("dev", "/dev/" + partition);
  }

  private static Doc address(String ip, int prefix) {
    return new Doc().put("ip-address", ip).put("ip-address-type", "ipv4").put("prefix", prefix);
  }
}
