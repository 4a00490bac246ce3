package pivm.proxmox.schema;

/**
 * The permission needed to set a key. It is either a fixed privilege on {@code /vms/VMID}, or a
 * rule that depends on the value.
 *
 * <p>The rules are taken from {@code check_vm_modify_config_perm} of qemu-server
 * (src/PVE/API2/Qemu.pm) and {@code check_ct_modify_config_perm} of pve-container (src/PVE/LXC.pm).
 */
public enum KeyAuthority {
  CPU("VM.Config.CPU"),
  MEMORY("VM.Config.Memory"),
  HARDWARE("VM.Config.HWType"),
  OPTIONS("VM.Config.Options"),
  POWER("VM.PowerMgmt"),
  DISK("VM.Config.Disk"),
  NETWORK("VM.Config.Network"),
  /** Either VM.Config.Cloudinit or VM.Config.Network. */
  CLOUD_INIT("VM.Config.Cloudinit"),
  /** Requires VM.Config.Options, plus Sys.Modify on {@code /}. */
  STARTUP("VM.Config.Options"),
  /** Requires VM.Config.Options, subject to the datacenter's tag settings. */
  TAGS("VM.Config.Options"),
  /** A drive; the privilege depends on whether it is a disk, a CD-ROM or a cloud-init drive. */
  DRIVE("VM.Config.Disk"),
  /** Requires VM.Config.HWType for a socket, or root access for a physical device. */
  SERIAL("VM.Config.HWType"),
  /**
   * Requires VM.Config.HWType for Spice; a mapping also requires Mapping.Use. A physical device
   * requires root.
   */
  USB("VM.Config.HWType"),
  /**
   * Requires VM.Config.HWType and Mapping.Use for a mapping, or root access for a physical device.
   */
  PCI("VM.Config.HWType"),
  /**
   * Requires VM.Config.HWType, plus Mapping.Use on {@code /mapping/hwrng} for the host's random
   * number generator.
   */
  RNG("VM.Config.HWType"),
  /** Requires VM.Config.Disk, plus Mapping.Use on the directory mapping. */
  DIRECTORY("VM.Config.Disk"),
  /** Requires VM.Config.Disk for a volume, or root for a bind mount or a device. */
  MOUNT("VM.Config.Disk"),
  /**
   * Requires VM.Allocate for nesting in an unprivileged container, and root for all other features.
   */
  FEATURES("VM.Allocate"),
  /** VM.Config.Disk and VM.PowerMgmt. */
  VM_STATE("VM.Config.Disk"),
  /** Only root@pam itself may set the key; its tokens may not. */
  ROOT_ONLY("");

  private final String privilege;

  KeyAuthority(String privilege) {
    this.privilege = privilege;
  }

  /** The privilege needed in the usual case; empty if only root may set the key. */
  public String privilege() {
    return privilege;
  }
}
