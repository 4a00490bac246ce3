package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.cluster.NodeDevices;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.trouble.PhysicalDisk;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.NodeStatus;
import pivm.proxmox.json.Json;

/**
 * Describes a node's processor, services and pools, and the disks and devices that guests could be
 * given.
 */
record HardwareText(ToolContext context) {

  /**
   * @param id a node; empty for all
   */
  List<String> devices(String id, AccessRights reader) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    for (String node : context.seen().nodes().keySet()) {
      if (!id.isEmpty() && !id.equalsIgnoreCase(node)) {
        continue;
      }
      lines.add(node + (context.seen().online(node) ? ":" : " is offline."));
      if (context.seen().online(node)) {
        NodeDevices has =
            context.manager().ask(new NodeDevices.Of(context.seen(), node), new Visibility(reader));
        lines.addAll(list("CPU", has.cpu().map(List::of), HardwareText::processor));
        lines.addAll(list("disk", has.disks(), one -> disk(one.row()) + health(one)));
        lines.addAll(list("ZFS pool", has.pools(), one -> pool(one.row(), one.scan())));
        lines.addAll(list("PCI", has.pci(), HardwareText::pci));
        lines.addAll(list("USB", has.usb(), HardwareText::usb));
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
  List<String> services(String id, AccessRights reader) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    for (String node : context.seen().nodes().keySet()) {
      if ((id.isEmpty() || id.equals(node)) && context.seen().online(node)) {
        lines.add("Proxmox watches on " + node + ":");
        lines.addAll(
            list(
                "service",
                context
                    .manager()
                    .ask(NodeDevices.services(context.seen(), node), new Visibility(reader)),
                one -> UntrustedText.value(one.name() + ": " + one.state())));
      }
    }
    return lines;
  }

  private static String processor(NodeStatus.Cpu cpu) {
    return UntrustedText.value(cpu.model().replaceAll("\\((R|TM)\\)", ""))
        + ", "
        + UntrustedText.value(cpu.threads())
        + " threads";
  }

  private String health(NodeDevices.Disk disk) {
    PhysicalDisk smart = disk.smart();
    return smart == null
        ? ""
        : "; SMART on "
            + context.dates().moment(disk.smartAt())
            + ": "
            + UntrustedText.value(smart.health())
            + outlook(smart);
  }

  private static String outlook(PhysicalDisk disk) {
    if (disk.failsSmart()) {
      return ", replace it";
    }
    return disk.lifeLeft() == null ? "" : ", " + disk.lifeLeft() + " % of its life left";
  }

  private String pool(Json.Obj pool, String scan) {
    return "%s %s, %s of %s free before redundancy; %s"
        .formatted(
            UntrustedText.name(pool.text("name", "")),
            UntrustedText.value(pool.text("health", "?")),
            SpelledNumbers.size(pool.integer("free", 0)),
            SpelledNumbers.size(pool.integer("size", 0)),
            UntrustedText.sentence(scan, context.seen()));
  }

  private <T> List<String> list(String noun, Reading<List<T>> read, Function<T, String> words) {
    String start = "  " + noun;
    return switch (read) {
      case Reading.Unreadable<List<T>>(String reason, _) ->
          List.of(start + ": not known, " + UntrustedText.sentence(reason, context.seen()));
      case Reading.Known<List<T>>(List<T> all) ->
          all.isEmpty()
              ? List.of(start + ": none")
              : all.stream().map(one -> start + " " + words.apply(one)).toList();
    };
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
    return UntrustedText.value(device.text("id", ""))
        + " "
        + UntrustedText.value(
            (device.text("vendor", "") + ":" + device.text("device", "")).replace("0x", ""))
        + " "
        + UntrustedText.value(device.text("device_name", "?"))
        + (group < 0 ? ", no IOMMU" : ", IOMMU group " + group);
  }

  /** A device names itself, so its name is cut like a guest's. */
  private static String usb(Json.Obj device) {
    return UntrustedText.value(device.text("vendid", "") + ":" + device.text("prodid", ""))
        + " "
        + UntrustedText.name(device.text("product", "?"))
        + " at "
        + UntrustedText.value(device.text("busnum", "") + "-" + device.text("usbpath", ""));
  }
}
