package pivm.engine.model.boot;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.proxmox.config.OsType;

/**
 * Checks that a VM gets its login, name and address from cloud-init. A custom file replaces all
 * that Proxmox would write into that file (qemu-server, src/PVE/QemuServer/Cloudinit.pm).
 *
 * @param firstBoot true if the VM is made from a disk image or a template
 */
record CloudInitCheck(
    ResultingGuest vm, VmDrives drives, boolean firstBoot, Consumer<String> problems) {
  private static final Pattern KEY = Pattern.compile("AAAA[\\w+/]+");

  void run() {
    GuestDisk drive = drives.cloudInit().orElse(null);
    if (drive == null) {
      withoutDrive();
    } else if (!OsType.isWindows(vm.value("ostype")) && !drives.image().isAppliance()) {
      // Windows and appliances read the drive with other programs, in other formats.
      bus(drive);
      files();
      if (!vm.guest().template()) {
        login();
        network();
      }
    }
  }

  private void withoutDrive() {
    if (!vm.isNew() || vm.guest().template()) {
      return;
    }
    boolean turnedOff = vm.entries().getFirst().surplusDrive() == DesiredGuest.SurplusDrive.REMOVE;
    if (!turnedOff
        && Stream.of("sshkeys", "cipassword", "ciuser", "ipconfig0", FileRole.CLOUD_INIT_KEY)
            .anyMatch(vm::has)) {
      problems.accept(
          "its cloud-init settings have no effect without a drive; set cloud_init.enable=true");
    } else if (isCloudImage()) {
      problems.accept(Logins.NONE);
    }
  }

  private boolean isCloudImage() {
    return vm.origin() instanceof Origin.DiskImage && drives.image().needsCloudInit();
  }

  private void bus(GuestDisk drive) {
    boolean missed =
        vm.value("bios").equals("ovmf")
            || (vm.value("machine").contains("q35") && drives.image().lacksSata());
    if (firstBoot && drive.key().startsWith("ide") && missed) {
      problems.accept(
          "with UEFI or q35, cloud images often miss a cloud-init drive on IDE; set %s=null %s=%s:cloudinit%s"
              .formatted(
                  drive.key(),
                  VmDrives.CLOUD_INIT_SLOT,
                  drive.volume().replaceFirst(":.*", ""),
                  vm.has("scsihw") ? "" : " scsihw=virtio-scsi-single"));
    }
  }

  private void files() {
    for (FileRole role : List.of(FileRole.USER, FileRole.NETWORK, FileRole.META, FileRole.VENDOR)) {
      vm.file(role)
          .filter(file -> file.problem() != null)
          .ifPresent(
              file -> problems.accept("cloud-init ignores " + file.path() + ": " + file.problem()));
    }
  }

  private void login() {
    String snippet = vm.snippet(FileRole.USER);
    Optional<CloudInitFile> user = vm.file(FileRole.USER);
    boolean hasLogin = vm.has("sshkeys") || vm.has("cipassword");
    if (snippet != null
        && (hasLogin || vm.has("ciuser"))
        && user.filter(this::repeatsLogin).isEmpty()) {
      problems.accept(
          "%s replaces Proxmox's user data, so its user, SSH keys and password have no effect; pass the file as vendor data, or move them into it"
              .formatted(user.map(CloudInitFile::path).orElse(snippet)));
    } else if (firstBoot
        && !hasLogin
        && !mayAddLogin(FileRole.USER)
        && !mayAddLogin(FileRole.VENDOR)
        && vm.entries().stream().noneMatch(Logins::hasScript)) {
      problems.accept(
          user.map(file ->
                  file.path()
                      + " sets no password or SSH key, so it may have no login; add ssh_authorized_keys")
              .orElse(
                  isCloudImage()
                      ? Logins.NONE
                      : "cloud-init gets no password or SSH key, so only the logins on its disk work; set ssh_keys"));
    }
    if (vm.isNew() && !vm.entries().getFirst().files().roles().contains(FileRole.USER)) {
      user.ifPresent(file ->
          file.hostname()
              .ifPresent(_ ->
                  problems.accept(
                      "it takes its source's host name from "
                          + file.path()
                          + "; declare cloud_init.user_data for it, with {hostname} in the file")));
    }
  }

  /** True if the file has the user and the keys that it replaces. Passwords can't be compared. */
  private boolean repeatsLogin(CloudInitFile file) {
    String keys = vm.value("sshkeys").replaceAll("%2[Bb]", "+").replaceAll("%2[Ff]", "/");
    return file.mentions(vm.value("ciuser"))
        && (!vm.has("cipassword")
            || Stream.of("password:", " passwd:", "hashed_passwd:", "plain_text_passwd:")
                .anyMatch(file::mentions))
        && (!vm.has("sshkeys")
            || (KEY.matcher(keys).find()
                && KEY.matcher(keys).results().allMatch(key -> file.mentions(key.group()))));
  }

  private boolean mayAddLogin(FileRole role) {
    return vm.snippet(role) != null && vm.file(role).map(CloudInitFile::mayAddLogin).orElse(true);
  }

  private void network() {
    List<NetworkCard> cards = vm.connectedCards();
    if (vm.snippet(FileRole.NETWORK) != null) {
      if (cards.stream().anyMatch(card -> !card.networks().isEmpty())) {
        problems.accept(
            "its network file replaces Proxmox's network data, so the VM never sees its ipconfig; remove one of them");
      }
    } else if (firstBoot
        && !cards.isEmpty()
        && vm.values().keySet().stream().noneMatch(key -> key.startsWith("ipconfig"))) {
      problems.accept(
          "cloud-init gives it no address; set "
              + cards.getFirst().key().replace("net", "cloud_init.ipconfig")
              + "=ip=dhcp");
    }
  }
}
