package pivm.proxmox.config;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKey;

/**
 * The parts of a property string that Proxmox sets automatically, and the parts that describe a
 * volume's content and can't be removed. Omitting any of these parts from a manifest doesn't count
 * as a change.
 */
public final class ProxmoxWrittenParts {

  /** Proxmox sets the volume's name and size, and adds the format during a live migration. */
  private static final Set<String> DRIVE = Set.of("file", "size", "format", "media");

  /** QemuServer/Network.pm {@code parse_net}, QemuServer.pm, API2/Qemu.pm {@code clone_vm}. */
  private static final Map<String, Set<String>> VM =
      Map.of(
          "net",
          Set.of("macaddr"),
          "ide",
          DRIVE,
          "sata",
          DRIVE,
          "scsi",
          DRIVE,
          "virtio",
          DRIVE,
          // QemuServer/OVMF.pm records the enrolled certificates.
          "efidisk0",
          Set.of("file", "size", "format", "efitype", "pre-enrolled-keys", "ms-cert"),
          // API2/Qemu.pm prohibit_tpm_version_change
          "tpmstate0",
          Set.of("file", "size", "format", "version"),
          "smbios1",
          Set.of("uuid", "base64"));

  /** LXC/Config.pm {@code parse_lxc_network}, LXC.pm {@code update_disksize}. */
  private static final Map<String, Set<String>> CONTAINER =
      Map.of(
          "net", Set.of("hwaddr", "type", "host-managed"),
          "rootfs", Set.of("volume", "size"),
          "mp", Set.of("volume", "size"));

  private ProxmoxWrittenParts() {}

  /**
   * Returns the parts of a key's value that Proxmox sets automatically; empty if there are no such
   * parts.
   */
  public static Set<String> of(GuestKey key) {
    Map<String, Set<String>> table = key.guestType() == GuestType.QEMU ? VM : CONTAINER;
    return table.getOrDefault(key.base(), Set.of());
  }

  /**
   * Returns true if Proxmox sets this part of a guest's key. Proxmox adds the setting for a
   * host-managed network only to containers created from an OCI image (LXC/Create.pm {@code
   * restore_oci_archive}). Such containers have an {@code entrypoint}.
   */
  public static boolean holds(GuestKey key, String part, @Nullable String entrypoint) {
    return of(key).contains(part) && (!part.equals("host-managed") || entrypoint != null);
  }
}
