package pivm.engine.kinds.guest.compare;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredGuest.Others;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.rails.prediction.CloneConfigForecast;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Finds config keys that a guest has but its entry doesn't declare. Keys that Proxmox or PIVM set
 * when the guest was created are ignored; only keys that were added later count.
 */
final class UndeclaredKeys {

  /**
   * Keys that aren't reported: secrets, Proxmox's internal markers, and keys that entries declare
   * in another field.
   */
  private static final Set<String> NOT_REPORTED =
      Set.of("name", "hostname", "template", "vmgenid", "cipassword", GuestConfig.RAW);

  /**
   * Keys that every new container gets (pve-container, src/PVE/API2/LXC.pm {@code create_vm},
   * src/PVE/LXC/Setup.pm).
   */
  private static final Set<String> OF_CONTAINERS =
      Set.of("arch", "ostype", "rootfs", "unprivileged");

  /**
   * Keys that a container gets from its OCI image (src/PVE/LXC/Create.pm {@code
   * restore_oci_archive}).
   */
  private static final Set<String> OF_OCI_IMAGES = Set.of("entrypoint", "cmode", "env");

  /**
   * Keys that are reported but never removed: without them the guest might not start, might lose
   * data, or would lose its protection.
   */
  private static final Set<String> NEVER_REMOVED =
      Set.of(
          "protection",
          "memory",
          "bios",
          "machine",
          "arch",
          "ostype",
          "scsihw",
          "boot",
          "bootdisk",
          "smbios1",
          "efidisk0",
          "tpmstate0");

  private final DesiredGuest desired;
  private final GuestConfig config;
  private final Inventory inventory;
  private final SortedMap<String, String> given = new TreeMap<>();

  UndeclaredKeys(DesiredGuest desired, GuestConfig config, Inventory inventory) {
    this.desired = desired;
    this.config = config;
    this.inventory = inventory;
    if (desired.others() != Others.IGNORE) {
      readInitialSettings();
    }
  }

  /** Reconstructs the guest's initial settings from its entry, as far as possible. */
  private void readInitialSettings() {
    if (desired.origin() instanceof Origin.Clone(int source, _)) {
      ObservedGuest template = inventory.guest(source);
      given.putAll(new CloneConfigForecast(desired.type(), null).of(template).values());
    } else if (!(desired.origin() instanceof Origin.Existing)) {
      given.putAll(Setting.values(NewGuestSettings.of(desired)));
    }
  }

  /**
   * Returns the undeclared keys in order. Each key maps to true if it is to be removed, or to false
   * if it is only reported.
   */
  SortedMap<String, Boolean> found() {
    var found = new TreeMap<String, Boolean>();
    if (desired.others() == Others.IGNORE) {
      return found;
    }
    GuestConfig own = ImageMark.without(config);
    SortedMap<String, String> next = own.nextValues();
    next.forEach((name, value) -> {
      if (isOther(name, value)) {
        // A name may have meant another source when the guest inherited its settings.
        boolean known = desired.named() == null || !desired.origin().mayBringSettings();
        found.put(name, desired.others() == Others.REMOVE && known && removable(name));
      }
    });
    return found;
  }

  private boolean isOther(String name, String value) {
    if (desired.settings().containsKey(name)
        || desired.ignored().contains(name)
        || ConfigFingerprint.isBookkeeping(name, value)
        || CloudInitDrive.unwanted(desired, config).contains(name)
        || NOT_REPORTED.contains(name)
        || name.startsWith("unused")) {
      return false;
    }
    GuestKey key = GuestKeys.of(desired.type()).find(name);
    return key == null
        || !(isInitialValue(key, name, value)
            || isSetByProxmox(name, value)
            || isUnreadable(key, name, value)
            || isLent(name, value));
  }

  /** True for a disk that comes and goes with a tool such as Kubernetes, and is no guest's. */
  private boolean isLent(String name, String value) {
    if (!GuestDisk.isDisk(desired.type(), name)) {
      return false;
    }
    GuestDisk disk = GuestDisk.read(desired.type(), name, value);
    return disk.isLentTo(desired.vmid())
        && inventory.guest(new VolumeName(disk.volume(), "").diskOwner()) == null;
  }

  /**
   * True for a disk that a manifest can't express. Such a disk was already reported when the guest
   * was imported.
   */
  private boolean isUnreadable(GuestKey key, String name, String value) {
    return key.holdsVolume()
        && ImportedDisk.of(desired.type(), desired.vmid(), name, value) == null;
  }

  private boolean isInitialValue(GuestKey key, String name, String value) {
    String start = given.get(name);
    if (start == null || key.holdsVolume()) {
      return start != null
          || (!key.numbered() && !key.holdsVolume() && sameAsInitial(key, null, value));
    }
    return sameAsInitial(key, start, value);
  }

  /** True if the value is equivalent to the guest's initial value or to the default. */
  private static boolean sameAsInitial(GuestKey key, @Nullable String start, String value) {
    return ValueComparison.same(key, start, value)
        || (!key.parts().isEmpty()
            && ValueComparison.explicitParts(key, value)
                .equals(ValueComparison.explicitParts(key, start == null ? "" : start)));
  }

  private boolean isSetByProxmox(String name, String value) {
    if (desired.type() == GuestType.LXC) {
      return OF_CONTAINERS.contains(name)
          || (name.equals("swap") && value.equals("512"))
          || (OF_OCI_IMAGES.contains(name)
              && (desired.origin() instanceof Origin.ContainerTemplate
                  || (desired.origin() instanceof Origin.Image
                      && ImageMark.imageOf(config) == null)));
    }
    return switch (name) {
      // Proxmox updates the boot order itself when devices are added or removed.
      case "boot" -> true;
      case "smbios1" -> value.startsWith("uuid=") && !value.contains(",");
      case "machine" -> OsType.isWindows(config.next("ostype")) && value.startsWith("pc-i440fx-");
      default -> desired.cloudInitDrive() && CloudInitDrive.is(name, value);
    };
  }

  private boolean removable(String name) {
    boolean disk = DiskSetting.isDisk(desired.type(), name);
    return GuestKeys.of(desired.type()).find(name) != null
        && !NEVER_REMOVED.contains(name)
        && !(disk && (isBootDisk(name) || BooleanText.isOn(config.value("protection"))));
  }

  /**
   * True if the VM will boot from this disk. If no boot order is set, the VM boots from the first
   * disk.
   */
  private boolean isBootDisk(String disk) {
    List<String> order =
        BootDevices.of(
            desired.settings().get("boot") instanceof Setting.Value(String declared)
                ? declared
                : config.next("boot"));
    return order.isEmpty()
        ? Set.of("scsi0", "virtio0", "sata0", "ide0").contains(disk)
            || disk.equals(config.next("bootdisk"))
        : order.contains(disk);
  }
}
