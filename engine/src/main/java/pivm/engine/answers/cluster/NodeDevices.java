package pivm.engine.answers.cluster;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.trouble.PhysicalDisk;
import pivm.engine.observe.trouble.SmartReadings;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.NodeHardware;
import pivm.proxmox.NodeService;
import pivm.proxmox.NodeStatus;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * What a node has, and what guests could be given. A part that the viewer may not see is unread,
 * and says which privilege it takes.
 */
public record NodeDevices(
    Reading<NodeStatus.Cpu> cpu,
    Reading<List<Disk>> disks,
    Reading<List<Pool>> pools,
    Reading<List<Json.Obj>> pci,
    Reading<List<Json.Obj>> usb) {
  /** Bridges and the chipset's own parts, by the first byte of their PCI class. */
  private static final String BUILT_IN = "0x0[568].*|0x0c05.*|0x1[13].*";

  private static final String USB_HUB = "9";

  /** A disk with its last SMART verdict, if it has one. Asking for a new one would wake it. */
  public record Disk(Json.Obj row, @Nullable PhysicalDisk smart, Instant smartAt) {}

  /**
   * @param scan that line of {@code zpool status} (pve-storage, src/PVE/API2/Disks/ZFS.pm)
   */
  public record Pool(Json.Obj row, String scan) {}

  /** The privileges are those of pve-manager, PVE/API2/Hardware. */
  public record Of(Inventory seen, String node) implements Query<NodeDevices> {
    @Override
    public NodeDevices answer(ClusterSession cluster, Visibility viewer) {
      Proxmox proxmox = cluster.connection().proxmox();
      var hardware = new NodeHardware(proxmox, node);
      SmartReadings.Disks smart = SmartReadings.last(cluster.context().store(), node);
      return new NodeDevices(
          viewer.rights().has("/nodes/" + node, "Sys.Audit")
              ? Reading.attempt(() -> NodeStatus.read(proxmox, node).cpu())
              : Reading.unreadable("since that requires Sys.Audit on /nodes/" + node + "."),
          read(
              seen,
              viewer,
              "Sys.Audit",
              () -> hardware.disks(false).stream().map(row -> disk(row, smart)).toList()),
          read(
              seen,
              viewer,
              "Sys.Audit",
              () ->
                  hardware.zfsPools().stream()
                      .map(row ->
                          new Pool(
                              row,
                              hardware
                                  .zfsPool(row.text("name", ""))
                                  .text("scan", "no scrub is recorded")))
                      .toList()),
          read(
              seen,
              viewer,
              "Sys.Audit",
              () ->
                  hardware.pci().stream()
                      .filter(row -> !row.text("class", "").matches(BUILT_IN))
                      .toList()),
          read(
              seen,
              viewer,
              "Sys.Modify",
              () ->
                  hardware.usb().stream()
                      .filter(row -> !USB_HUB.equals(row.text("class")))
                      .toList()));
    }
  }

  /** Asks for the installed services that Proxmox itself watches. */
  public static Query<Reading<List<NodeService>>> services(Inventory seen, String node) {
    return (cluster, viewer) ->
        read(
            seen,
            viewer,
            "Sys.Audit",
            () ->
                NodeService.read(cluster.connection().proxmox(), node).stream()
                    .filter(NodeService::installed)
                    .toList());
  }

  private static Disk disk(Json.Obj row, SmartReadings.@Nullable Disks smart) {
    PhysicalDisk listed = PhysicalDisk.of(row);
    for (PhysicalDisk one : smart == null ? List.<PhysicalDisk>of() : smart.all()) {
      if (smart != null
          && one.path().equals(listed.path())
          && one.serial().equals(listed.serial())) {
        return new Disk(row, one, Objects.requireNonNullElse(one.lastAnswer(), smart.at()));
      }
    }
    return new Disk(row, null, Instant.EPOCH);
  }

  private static <T> Reading<T> read(
      Inventory seen, Visibility viewer, String privilege, Supplier<T> read) {
    return viewer.rights().has("/", privilege) && seen.rights().has("/", privilege)
        ? Reading.attempt(read)
        : Reading.unreadable(
            "since that requires " + privilege + " on /. The user sees them in Proxmox.");
  }
}
