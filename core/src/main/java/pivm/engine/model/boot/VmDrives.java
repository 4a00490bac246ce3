package pivm.engine.model.boot;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.BootDevices;
import pivm.proxmox.GuestType;

/** A VM's disks and CD drives, and the order in which it should boot from them. */
public final class VmDrives {
  /** The last SCSI slot, which leaves the usual ones to disks. */
  public static final String CLOUD_INIT_SLOT = "scsi30";

  /**
   * The order in which Proxmox looks for a boot disk (qemu-server, src/PVE/QemuServer/Drive.pm).
   */
  private static final List<String> BUSES = List.of("ide", "scsi", "virtio", "sata");

  private final Map<String, String> values;
  private final Origin origin;
  private final List<GuestDisk> drives;

  public VmDrives(Map<String, String> values, Origin origin) {
    this.values = values;
    this.origin = origin;
    this.drives =
        values.entrySet().stream()
            .filter(one -> bus(one.getKey()) >= 0)
            .map(one -> GuestDisk.read(GuestType.QEMU, one.getKey(), one.getValue()))
            .sorted(
                Comparator.comparingInt((GuestDisk one) -> bus(one.key()))
                    .thenComparingInt(VmDrives::slot))
            .toList();
  }

  private static int bus(String key) {
    return BUSES.indexOf(key.replaceFirst("\\d+$", ""));
  }

  private static int slot(GuestDisk drive) {
    return Integer.parseInt(drive.key().replaceAll("\\D", ""));
  }

  Stream<GuestDisk> disks() {
    return drives.stream().filter(one -> !(one.setting() instanceof DiskSetting.CdRom));
  }

  private Stream<GuestDisk> cds(Class<? extends DiskSetting.CdRom.Medium> medium) {
    return drives.stream()
        .filter(
            one -> one.setting() instanceof DiskSetting.CdRom cd && medium.isInstance(cd.medium()));
  }

  Stream<GuestDisk> isos() {
    return cds(DiskSetting.CdRom.Image.class);
  }

  public Optional<GuestDisk> cloudInit() {
    return cds(DiskSetting.CdRom.CloudInit.class).findFirst();
  }

  /** Returns the disk that is meant for the system. A disk of the node usually holds data. */
  public Optional<GuestDisk> system() {
    return disks()
        .min(
            Comparator.comparing(GuestDisk::isPath)
                .thenComparing(one -> !one.key().equals("scsi0"))
                .thenComparingInt(VmDrives::slot));
  }

  /** True if no disk is in a first slot or in the boot order, where a system would be. */
  public boolean hasOnlyDataDisks() {
    List<String> order = BootDevices.of(values.getOrDefault(BootDevices.KEY, ""));
    return system().isPresent()
        && disks().noneMatch(one -> slot(one) == 0 || order.contains(one.key()));
  }

  /** Returns the CD from which a new VM gets its system. */
  public Optional<GuestDisk> installer() {
    return isos()
        .filter(one ->
            origin instanceof Origin.Iso(String volume)
                ? one.value().contains(volume)
                : origin instanceof Origin.Blank && !SystemImage.of(one.volume()).isDriverCd())
        .findFirst();
  }

  public SystemImage image() {
    return SystemImage.of(
        origin instanceof Origin.DiskImage(String volume)
            ? volume
            : installer().map(GuestDisk::volume).orElse(""));
  }

  /**
   * The order that the API gives a new VM (qemu-server, src/PVE/QemuServer.pm {@code
   * get_default_bootdevices}).
   */
  List<String> defaultOrder() {
    return order(disks().findFirst(), cds(DiskSetting.CdRom.Medium.class).findFirst());
  }

  /** An empty disk is skipped, so the installer only starts until there is a system. */
  public String rightOrder() {
    return BootDevices.order(order(system(), installer()));
  }

  public boolean isDefaultOrderRight() {
    return defaultOrder().containsAll(order(system(), installer()));
  }

  private List<String> order(Optional<GuestDisk> disk, Optional<GuestDisk> cd) {
    return Stream.concat(
            Stream.concat(disk.stream(), cd.stream()).map(GuestDisk::key),
            values.keySet().stream().filter(key -> key.matches("net\\d+")).sorted().limit(1))
        .toList();
  }
}
