package pivm.engine.kinds.guest.create;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.NewGuestSettings;
import pivm.engine.model.boot.VmDrives;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.manifest.schema.FieldNames;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.rails.space.Provisioning;
import pivm.engine.rails.space.StorageSpace;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.OsType;

/**
 * What a new VM's entry gets unless it says otherwise. The API's defaults are older than those of
 * Proxmox's wizard (pve-manager, www/manager6/qemu/OSDefaults.js and CreateWizard.js). The fields
 * are written into the entry, so that existing entries keep their meaning.
 */
public final class WizardFields {
  /** The size of the system disk in Proxmox's wizard. */
  public static final int DISK_GIB = 32;

  private final DesiredGuest entry;
  private final Map<String, String> declared;
  private final VmDrives drives;
  private final String os;
  private final boolean windows11;
  private final boolean uefi;
  private final List<String> fields = new ArrayList<>();

  private WizardFields(DesiredGuest entry) {
    this.entry = entry;
    declared = Setting.values(entry.settings());
    drives = new VmDrives(Setting.values(NewGuestSettings.of(entry)), entry.origin());
    os = declared.getOrDefault("ostype", drives.image().osType());
    windows11 = os.equals("win11") && drives.installer().isPresent();
    uefi =
        entry.settings().containsKey("bios")
            ? "ovmf".equals(declared.get("bios"))
            : windows11 || drives.image().needsUefi();
  }

  /** Without an image, an entry may describe a guest that exists. */
  private static Optional<WizardFields> forNewVm(DesiredGuest entry) {
    return Optional.of(entry)
        .filter(one -> one.type() == GuestType.QEMU)
        .map(WizardFields::new)
        .filter(one -> !one.drives.image().name().isEmpty());
  }

  /**
   * Returns fields such as {@code cpu=x86-64-v2-AES}; none for containers, clones and adopted VMs.
   */
  public static List<String> of(DesiredGuest entry) {
    return forNewVm(entry).map(WizardFields::all).orElse(List.of());
  }

  /** True if some fields can only be written once the entry names a {@link #storage}. */
  public static boolean needStorage(DesiredGuest entry) {
    return forNewVm(entry).filter(WizardFields::needsStorage).isPresent();
  }

  private boolean needsStorage() {
    return NewGuestSettings.choosesStorage(entry)
        ? uefi || needsScsiDrive() || needsDiskSize()
        : lacksSystemDisk();
  }

  /** A template stays small, because a clone's disk can only grow. */
  private boolean needsDiskSize() {
    return drives.installer().isPresent()
        || (isCloudImage()
            && drives.image().needsLargerDisk()
            && entry.power() != DesiredGuest.Power.TEMPLATE);
  }

  private boolean lacksSystemDisk() {
    return !entry.settings().containsKey("scsi0") && drives.hasOnlyDataDisks() && !importsImage();
  }

  private boolean importsImage() {
    return declared.values().stream().anyMatch(one -> one.contains("import-from="));
  }

  /** Returns the field for a system disk on a suitable storage; empty if none has room. */
  public static Optional<String> storage(DesiredGuest entry, Inventory inventory) {
    var wizard = new WizardFields(entry);
    return Optional.ofNullable(entry.defaultStorage())
        .or(() ->
            Optional.ofNullable(
                DefaultStorage.of(entry, NewGuestSettings.DEFAULT_GIB * Size.GIB, inventory)))
        .map(id ->
            "storage=" + (id.matches(".*:.+") ? id : wizard.disk(id.replace(":", ""), inventory)));
  }

  /** Returns the storage that a plan would choose for an entry that names none. */
  public static String storageId(DesiredGuest entry, Inventory inventory) {
    return Objects.requireNonNullElse(
        DefaultStorage.of(entry, NewGuestSettings.DEFAULT_GIB * Size.GIB, inventory),
        NewGuestSettings.DEFAULT_STORAGE);
  }

  /** A storage that reserves a disk's whole size may only have room for a small one. */
  private String disk(String id, Inventory inventory) {
    Storage storage = inventory.storage(id);
    long room =
        drives.installer().isEmpty()
                && storage != null
                && Provisioning.reserves(storage, GuestType.QEMU)
            ? StorageSpace.mostFree(storage).orElse(Long.MAX_VALUE) / Size.GIB * 3 / 4
            : diskGib();
    return id + ":" + Math.clamp(room, NewGuestSettings.DEFAULT_GIB, diskGib());
  }

  private int diskGib() {
    return windows11 ? 64 : DISK_GIB;
  }

  private List<String> all() {
    add("memory", windows11 ? "4096" : "2048");
    if (!"aarch64".equals(declared.get("arch"))) {
      add("cpu", drives.image().cpuType());
    }
    add("ostype", os);
    if (windows11) {
      add("cores", "2");
      add("machine", "q35");
    }
    if (uefi) {
      add("bios", "ovmf");
    }
    // Many cloud images need a serial port (pve-docs, qm-cloud-init.adoc).
    if (isCloudImage()) {
      add("serial0", "socket");
    }
    if (!drives.isDefaultOrderRight()) {
      add(BootDevices.KEY, drives.rightOrder());
    }
    if (!NewGuestSettings.choosesStorage(entry)) {
      drives.system().map(GuestDisk::storage).ifPresent(this::addDisks);
    }
    addImport();
    return fields;
  }

  /**
   * Only scsi0 gets the image without being told. An image's name doesn't say which file to write.
   */
  private void addImport() {
    GuestDisk system = drives.system().orElse(null);
    if (system != null
        && entry.named() == null
        && entry.origin() instanceof Origin.DiskImage(String image)
        && system.setting() instanceof DiskSetting.Allocate(String storage, Long bytes, var options)
        && !drives.hasOnlyDataDisks()
        && !importsImage()) {
      fields.add(
          FieldNames.assignment(
              system.key() + "=" + new DiskSetting.Import(storage, bytes, image, options).text()));
    }
  }

  private void addDisks(String storage) {
    if (needsDiskSize() && lacksSize(storage)) {
      fields.add("storage=" + storage + ":" + diskGib());
    }
    // The wizard always enrols the keys for Secure Boot, but many systems aren't signed.
    if (uefi) {
      add("efidisk0", storage + ":,efitype=4m,pre-enrolled-keys=" + (OsType.isWindows(os) ? 1 : 0));
    }
    if (windows11) {
      add("tpmstate0", storage + ":,version=v2.0");
    }
    if (needsScsiDrive()) {
      add(VmDrives.CLOUD_INIT_SLOT, storage + ":cloudinit");
    }
  }

  /** True if the entry or its defaults name only a storage for the system disk. */
  private boolean lacksSize(String storage) {
    String disk =
        drives.system().map(one -> declared.get(one.key())).orElse(entry.defaultStorage());
    return drives.system().filter(one -> one.key().equals("scsi0")).isPresent()
        && (storage.equals(disk) || (storage + ":").equals(disk));
  }

  private boolean isCloudImage() {
    return entry.origin() instanceof Origin.DiskImage
        && entry.cloudInitDrive()
        && !OsType.isWindows(os);
  }

  /** With UEFI or q35, cloud images often miss a cloud-init drive on IDE. */
  private boolean needsScsiDrive() {
    return isCloudImage()
        && CloudInitDrive.keys(declared).isEmpty()
        && (uefi || declared.getOrDefault("machine", "").contains("q35"));
  }

  private void add(String key, String value) {
    if (!entry.settings().containsKey(key)) {
      fields.add(FieldNames.assignment(key + "=" + value));
    }
  }
}
