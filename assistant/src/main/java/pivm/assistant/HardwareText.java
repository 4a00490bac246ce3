package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.trouble.PhysicalDisk;
import pivm.engine.observe.trouble.SmartReadings;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.NodeHardware;
import pivm.proxmox.NodeService;
import pivm.proxmox.NodeStatus;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Describes a node's processor, services and pools, and the disks and devices that guests could be
 * given.
 */
record HardwareText(ToolContext context) {
  /** Bridges and the chipset's own parts, by the first byte of their PCI class. */
  private static final String BUILT_IN = "0x0[568].*|0x0c05.*|0x1[13].*";

  private static final String USB_HUB = "9";

  /**
   * @param id a node; empty for all
   */
  List<String> devices(String id, AccessRights reader) {
    List<String> lines = new ArrayList<>();
    for (String node : context.seen().nodes().keySet()) {
      if (!id.isEmpty() && !id.equalsIgnoreCase(node)) {
        continue;
      }
      lines.add(node + (context.seen().online(node) ? ":" : " is offline."));
      if (context.seen().online(node)) {
        var hardware = new NodeHardware(proxmox(), node);
        lines.add("  CPU" + processor(node, reader));
        SmartReadings.Disks smart = SmartReadings.last(context.store(), node);
        lines.addAll(
            list(
                "disk",
                () -> hardware.disks(false),
                "Sys.Audit",
                reader,
                one -> disk(one) + health(one, smart)));
        lines.addAll(
            list("ZFS pool", hardware::zfsPools, "Sys.Audit", reader, one -> pool(hardware, one)));
        lines.addAll(list("PCI", hardware::pci, "Sys.Audit", reader, HardwareText::pci));
        lines.addAll(list("USB", hardware::usb, "Sys.Modify", reader, HardwareText::usb));
      }
    }
    if (lines.isEmpty()) {
      throw new PivmException(ExitCode.FAILED, "There is no node " + UntrustedText.name(id) + ".");
    }
    lines.add("Failing and worn disks are in cluster_status, which reads SMART.");
    return lines;
  }

  /**
   * Lists the installed services that Proxmox itself watches.
   *
   * @param id a node; empty for all
   */
  List<String> services(String id, AccessRights reader) {
    List<String> lines = new ArrayList<>();
    for (String node : context.seen().nodes().keySet()) {
      if ((id.isEmpty() || id.equals(node)) && context.seen().online(node)) {
        lines.add("Proxmox watches on " + node + ":");
        lines.addAll(
            list(
                "service",
                () -> NodeService.read(proxmox(), node),
                "Sys.Audit",
                reader,
                one ->
                    one.installed() ? UntrustedText.value(one.name() + ": " + one.state()) : ""));
      }
    }
    return lines;
  }

  private String processor(String node, AccessRights reader) {
    String path = "/nodes/" + node;
    if (!reader.has(path, "Sys.Audit")) {
      return ": not known, since that requires Sys.Audit on " + path + ".";
    }
    try {
      NodeStatus.Cpu cpu = NodeStatus.read(proxmox(), node).cpu();
      return " "
          + UntrustedText.value(cpu.model().replaceAll("\\((R|TM)\\)", ""))
          + ", "
          + UntrustedText.value(cpu.threads())
          + " threads";
    } catch (ProxmoxException unread) {
      return ": not known, "
          + UntrustedText.sentence(String.valueOf(unread.getMessage()), context.seen());
    }
  }

  private String health(Json.Obj row, SmartReadings.@Nullable Disks smart) {
    if (smart == null) {
      return "";
    }
    PhysicalDisk listed = PhysicalDisk.of(row);
    return smart.all().stream()
        .filter(one -> one.path().equals(listed.path()) && one.serial().equals(listed.serial()))
        .findFirst()
        .map(one ->
            "; SMART on "
                + context.dates().moment(Objects.requireNonNullElse(one.lastAnswer(), smart.at()))
                + ": "
                + UntrustedText.value(one.health())
                + outlook(one))
        .orElse("");
  }

  private static String outlook(PhysicalDisk disk) {
    if (disk.failsSmart()) {
      return ", replace it";
    }
    return disk.lifeLeft() == null ? "" : ", " + disk.lifeLeft() + " % of its life left";
  }

  /**
   * The member scan is that line of {@code zpool status} (pve-storage, src/PVE/API2/Disks/ZFS.pm).
   */
  private String pool(NodeHardware hardware, Json.Obj pool) {
    String name = pool.text("name", "");
    String scan = hardware.zfsPool(name).text("scan", "no scrub is recorded");
    return "%s %s, %s of %s free before redundancy; %s"
        .formatted(
            UntrustedText.name(name),
            UntrustedText.value(pool.text("health", "?")),
            SpelledNumbers.size(pool.integer("free", 0)),
            SpelledNumbers.size(pool.integer("size", 0)),
            UntrustedText.sentence(scan, context.seen()));
  }

  /**
   * @param privilege what Proxmox requires on {@code /} (pve-manager, PVE/API2/Hardware)
   * @param words returns an empty text for a device that is of no interest
   */
  private <T> List<String> list(
      String noun,
      Supplier<List<T>> read,
      String privilege,
      AccessRights reader,
      Function<T, String> words) {
    String unknown = "  " + noun + ": not known, ";
    if (!reader.has("/", privilege) || !context.seen().rights().has("/", privilege)) {
      return List.of(
          unknown + "since that requires " + privilege + " on /. The user sees them in Proxmox.");
    }
    try {
      List<String> found =
          read.get().stream()
              .map(words)
              .filter(one -> !one.isEmpty())
              .map(one -> "  " + noun + " " + one)
              .toList();
      return found.isEmpty() ? List.of("  " + noun + ": none") : found;
    } catch (ProxmoxException unread) {
      return List.of(
          unknown + UntrustedText.sentence(String.valueOf(unread.getMessage()), context.seen()));
    }
  }

  private Proxmox proxmox() {
    return context.manager().connection().proxmox();
  }

  private static String disk(Json.Obj disk) {
    String link = disk.text("by_id_link", "");
    return UntrustedText.path(disk.text("devpath", ""))
        + " "
        + UntrustedText.name(disk.text("model", "?"))
        + ", "
        + SpelledNumbers.size(disk.integer("size", 0))
        + ", "
        + (disk.has("used") ? "used for " + UntrustedText.name(disk.text("used", "")) : "unused")
        + (link.isEmpty() ? "" : ", " + UntrustedText.value(link));
  }

  private static String pci(Json.Obj device) {
    long group = device.integer("iommugroup", -1);
    return device.text("class", "").matches(BUILT_IN)
        ? ""
        : UntrustedText.value(device.text("id", ""))
            + " "
            + UntrustedText.value(
                (device.text("vendor", "") + ":" + device.text("device", "")).replace("0x", ""))
            + " "
            + UntrustedText.value(device.text("device_name", "?"))
            + (group < 0 ? ", no IOMMU" : ", IOMMU group " + group);
  }

  /** A device names itself, so its name is cut like a guest's. */
  private static String usb(Json.Obj device) {
    return USB_HUB.equals(device.text("class"))
        ? ""
        : UntrustedText.value(device.text("vendid", "") + ":" + device.text("prodid", ""))
            + " "
            + UntrustedText.name(device.text("product", "?"))
            + " at "
            + UntrustedText.value(device.text("busnum", "") + "-" + device.text("usbpath", ""));
  }
}
