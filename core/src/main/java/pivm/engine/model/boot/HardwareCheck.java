package pivm.engine.model.boot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.outage.CpuTypes;
import pivm.proxmox.config.OsType;

/** Checks that a VM finds its system, and has the hardware that the system needs. */
record HardwareCheck(ResultingGuest vm, VmDrives drives, Consumer<String> problems) {
  /** The smallest disk that the installer of Windows 11 accepts. */
  private static final long WINDOWS_DISK = 52 * Size.GIB;

  void run() {
    bootOrder();
    if (vm.origin() instanceof Origin.DiskImage(String image)
        && !vm.has("scsi0")
        && Setting.values(vm.entries().getLast().settings()).values().stream()
            .noneMatch(one -> one.contains("import-from="))) {
      problems.accept(
          "none of its disks gets the image; declare storage, or add import-from="
              + image
              + " to its system disk");
    }
    if (drives.installer().isPresent()
        && drives.hasOnlyDataDisks()
        && drives.disks().allMatch(GuestDisk::isPath)) {
      problems.accept(
          "its installer can only install onto a disk of the node, and would erase that; declare storage for a system disk");
    }
    if (drives.installer().isPresent() && drives.image().isMisfiledDisk()) {
      problems.accept(
          "its image is a disk, which doesn't boot from a CD drive; add it to the images as .qcow2 or .raw, as qemu-img info shows");
    }
    String os = vm.has("ostype") ? vm.value("ostype") : drives.image().osType();
    if (!vm.value("arch").equals("aarch64")) {
      cpu(os);
    }
    if (drives.installer().isPresent() && OsType.isWindows(os)) {
      windowsDrivers();
      if (os.equals("win11") && !drives.image().isServer()) {
        windows11();
      }
    }
    if (drives.image().needsUefi()
        && (!hasUefi() || vm.value("efidisk0").contains("pre-enrolled-keys=1"))) {
      problems.accept(
          "its image only boots with UEFI and without Secure Boot; set bios=ovmf, and an efidisk0 with pre-enrolled-keys=0");
    }
  }

  /** A system is installed for one kind of firmware, and few boot with both. */
  void firmwareSince(ResultingGuest was) {
    if (hasUefi() != was.value("bios").equals("ovmf")
        && drives
            .disks()
            .anyMatch(one ->
                was.drives().system().map(GuestDisk::volume).equals(Optional.of(one.volume())))) {
      problems.accept(
          hasUefi()
              ? "a system that was installed without UEFI doesn't boot with it"
              : "a system that was installed with UEFI doesn't boot without it");
    }
  }

  private boolean hasUefi() {
    return vm.value("bios").equals("ovmf");
  }

  private void bootOrder() {
    boolean byDefault =
        vm.isNew() && !(vm.origin() instanceof Origin.Clone) && !vm.has(BootDevices.KEY);
    List<String> order =
        byDefault ? drives.defaultOrder() : BootDevices.of(vm.value(BootDevices.KEY));
    if (order.isEmpty()) {
      return;
    }
    boolean hasDisk = drives.disks().anyMatch(one -> order.contains(one.key()));
    // Whoever puts one of these first means to boot from it.
    boolean elsewhere =
        order.getFirst().matches("(net|usb|hostpci)\\d+")
            || drives.isos().anyMatch(one -> one.key().equals(order.getFirst()));
    List<String> missing = new ArrayList<>();
    drives
        .system()
        .map(GuestDisk::key)
        .filter(key -> byDefault ? !order.contains(key) : !hasDisk && !elsewhere)
        .ifPresent(key -> missing.add("the system disk " + key));
    drives
        .installer()
        .map(GuestDisk::key)
        .filter(key -> !order.contains(key))
        .ifPresent(key -> missing.add("the installer in " + key));
    if (!missing.isEmpty()) {
      problems.accept(
          "its boot order lacks "
              + String.join(" and ", missing)
              + "; set 'boot="
              + drives.rightOrder()
              + "'");
    }
  }

  private void cpu(String os) {
    SystemImage image = drives.image();
    String declared = CpuTypes.configured(vm.values());
    String type = declared.isEmpty() ? "kvm64" : declared;
    int level = type.matches("(kvm|qemu)(32|64)") ? 1 : type.startsWith("x86-64-v2") ? 2 : 3;
    String remedy = "; set cpu=" + image.cpuType();
    if (os.equals("win11") && level == 1) {
      problems.accept("current Windows doesn't boot on the CPU type " + type + remedy);
    } else if (level < image.cpuLevel()) {
      problems.accept("its image doesn't boot on the CPU type " + type + remedy);
    } else if (declared.isEmpty() && image.cpuLevel() == 0 && !image.name().isEmpty()) {
      problems.accept(
          "it gets the CPU type kvm64, on which some current systems don't boot" + remedy);
    }
  }

  private void windowsDrivers() {
    drives
        .system()
        .map(GuestDisk::key)
        .filter(key ->
            key.matches("(scsi|virtio)\\d+")
                && drives.isos().count() == 1
                && !drives.image().isDriverCd())
        .ifPresent(key ->
            problems.accept(
                "Windows' installer needs the VirtIO drivers to see "
                    + key
                    + "; add their CD, such as ide0=local:iso/virtio-win.iso,media=cdrom"));
  }

  private void windows11() {
    List<String> missing = new ArrayList<>();
    if (!hasUefi() || !vm.has("efidisk0")) {
      missing.add("bios=ovmf with an efidisk0");
    }
    if (!vm.value("tpmstate0").contains("v2.0")) {
      missing.add("a tpmstate0 with version=v2.0");
    }
    if (vm.value("cores").matches("1?") && vm.value("sockets").matches("1?")) {
      missing.add("cores=2");
    }
    String memory = vm.values().getOrDefault("memory", "512");
    if (memory.matches("\\d{1,4}") && Integer.parseInt(memory) < 4096) {
      missing.add("memory=4G");
    }
    if (drives.system().map(GuestDisk::size).orElse(WINDOWS_DISK) < WINDOWS_DISK) {
      missing.add("a disk of 64 GiB");
    }
    if (!missing.isEmpty()) {
      problems.accept("the installer of Windows 11 also needs " + String.join(", ", missing));
    }
  }
}
