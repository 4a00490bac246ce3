package pivm.simulator.api.guest;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Digests;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;

/**
 * The content of a VM's cloud-init drive. The drive is written at each start and on request. If
 * hotplug is enabled for cloud-init, it is also written after each change (qemu-server,
 * src/PVE/QemuServer/Cloudinit.pm).
 */
public final class CloudInitDrive {
  private static final long LARGEST = 1 << 20;

  private CloudInitDrive() {}

  /**
   * Writes the drive if the VM has one.
   *
   * @throws ApiError if a file in {@code cicustom} can't be read
   */
  public static void write(Cluster cluster, Guest guest) {
    GuestConfig config = guest.config();
    if (guest.kind() != Kind.QEMU || !present(config)) {
      return;
    }
    var format =
        ApiTable.get().propertyStringOf("PUT", "/nodes/{node}/qemu/{vmid}/config", "cicustom");
    Map<String, String> files =
        config.has("cicustom") ? format.parse(config.get("cicustom", "")) : Map.of();
    String user = read(cluster, guest, files.get("user"));
    String network = read(cluster, guest, files.get("network"));
    String meta = read(cluster, guest, files.get("meta"));
    String vendor = read(cluster, guest, files.get("vendor"));
    if (user == null) {
      user = user(config, guest.vmid());
    }
    if (network == null) {
      network = network(config, cluster.node(guest.node()).dns());
    }
    allocateIfMissing(cluster, guest);
    guest.cloudInit(
        new Guest.CloudInit(
            meta == null ? meta(user, network) : meta, Objects.requireNonNullElse(vendor, "")));
  }

  /** Lets a seeded VM count as one that has booted with its settings. */
  public static void seed(Cluster cluster, Guest guest) {
    GuestConfig config = guest.config();
    if (guest.kind() == Kind.QEMU && present(config) && !config.has("cicustom")) {
      Map<String, String> dns = cluster.node(guest.node()).dns();
      guest.running().bootedAs(meta(user(config, guest.vmid()), network(config, dns)));
    }
  }

  /** A rollback can bring back a drive whose volume is gone ({@code commit_cloudinit_disk}). */
  private static void allocateIfMissing(Cluster cluster, Guest guest) {
    for (Map.Entry<String, String> entry : guest.config().values().entrySet()) {
      Drive drive = Keys.isDrive(Kind.QEMU, entry.getKey()) ? Drive.parse(entry.getValue()) : null;
      String id = drive == null ? null : drive.storage();
      if (drive != null
          && id != null
          && drive.isCloudInit()
          && cluster.storages().find(guest.node(), drive.volume()) == null) {
        cluster
            .storages()
            .put(
                cluster.storages().enabled(id, guest.node()),
                guest.node(),
                Kind.QEMU,
                guest.vmid(),
                "vm-" + guest.vmid() + "-cloudinit",
                drive.volume().endsWith(".qcow2") ? "qcow2" : "raw",
                4 * Sizes.MIB);
      }
    }
  }

  private static boolean present(GuestConfig config) {
    return config.values().entrySet().stream()
        .anyMatch(entry ->
            Keys.isDrive(Kind.QEMU, entry.getKey())
                && Drive.parse(entry.getValue()).volume().contains("cloudinit"));
  }

  private static @Nullable String read(Cluster cluster, Guest guest, @Nullable String volumeId) {
    if (volumeId == null) {
      return null;
    }
    if (!volumeId.contains(":snippets/")) {
      throw ApiError.die(volumeId + " is not in the snippets directory");
    }
    cluster.storages().enabled(volumeId.substring(0, volumeId.indexOf(':')), guest.node());
    var volume = cluster.storages().find(guest.node(), volumeId);
    if (volume == null) {
      throw ApiError.die("volume '" + volumeId + "' does not exist");
    }
    byte[] data = volume.data();
    if (volume.size() > LARGEST) {
      throw ApiError.die("input too long - aborting");
    }
    return data == null ? "" : new String(data, StandardCharsets.UTF_8);
  }

  /** Cloud-init uses the instance ID to detect whether it has already run. */
  public static String meta(String user, String network) {
    return "instance-id: " + Digests.sha1(user + network) + "\n";
  }

  public static String user(GuestConfig config, int vmid) {
    String host = config.get("name", "VM" + vmid);
    var out = new StringBuilder("#cloud-config\nhostname: " + host + "\nmanage_etc_hosts: true\n");
    String domain = config.has("searchdomain") ? "." + config.get("searchdomain") : "";
    out.append("fqdn: ").append(host).append(host.contains(".") ? "" : domain).append('\n');
    if (config.has("ciuser")) {
      out.append("user: ").append(config.get("ciuser")).append('\n');
    }
    if (config.has("cipassword")) {
      out.append("password: ").append(config.get("cipassword")).append('\n');
    }
    var keys = config.get("sshkeys");
    if (keys != null) {
      out.append("ssh_authorized_keys:\n");
      java.net.URLDecoder.decode(keys.replace("+", "%2B"), java.nio.charset.StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank())
          .forEach(line -> out.append("  - ").append(line).append('\n'));
    }
    out.append("chpasswd:\n  expire: False\nusers:\n  - default\n");
    if (!"0".equals(config.get("ciupgrade"))) {
      out.append("package_upgrade: true\n");
    }
    return out.toString();
  }

  public static String network(GuestConfig config, Map<String, String> dns) {
    var out = new StringBuilder("version: 1\nconfig:\n");
    for (int i = 0; i < 32; i++) {
      var net = config.get("net" + i);
      var ip = config.get("ipconfig" + i);
      if (net != null && ip != null) {
        String mac = Power.network(Kind.QEMU).parse(net).getOrDefault("macaddr", "");
        out.append("    - type: physical\n      name: eth").append(i);
        out.append("\n      mac_address: '").append(mac.toLowerCase(Locale.ROOT)).append("'\n");
        out.append("      subnets:\n");
        subnets(out, ip);
      }
    }
    out.append("    - type: nameserver\n      address:\n");
    out.append("      - '")
        .append(config.get("nameserver", dns.getOrDefault("dns1", "")))
        .append("'\n");
    out.append("      search:\n      - '");
    out.append(config.get("searchdomain", dns.getOrDefault("search", ""))).append("'\n");
    return out.toString();
  }

  private static void subnets(StringBuilder out, String ipConfig) {
    String gateway = null;
    String address = null;
    for (String part : ipConfig.split(",")) {
      String value = part.substring(part.indexOf('=') + 1);
      switch (part.substring(0, Math.max(0, part.indexOf('=')))) {
        case "ip" -> {
          if (value.equals("dhcp")) {
            out.append("      - type: dhcp4\n");
          } else {
            address = value;
          }
        }
        case "gw" -> gateway = value;
        case "ip6" -> out.append(six(value));
        default -> {}
      }
    }
    if (address != null) {
      out.append("      - type: static\n        address: '");
      out.append(address.replaceFirst("/.*", "")).append("'\n");
      if (gateway != null) {
        out.append("        gateway: '").append(gateway).append("'\n");
      }
    }
  }

  private static String six(String value) {
    return switch (value) {
      case "auto" -> "      - type: ipv6_slaac\n";
      case "dhcp" -> "      - type: dhcp6\n";
      default -> "      - type: static6\n        address: '" + value + "'\n";
    };
  }
}
