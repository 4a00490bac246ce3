package pivm.proxmox.schema;

/**
 * Rules that decide whether a change to a running guest takes effect immediately or stays pending
 * until the guest is stopped. A stopped guest accepts every change immediately.
 *
 * <p>The rules are taken from {@code vmconfig_hotplug_pending} of qemu-server
 * (src/PVE/QemuServer.pm) and pve-container (src/PVE/LXC/Config.pm), and from measurements on
 * running guests.
 */
public enum ApplyRule {
  /** Immediately. */
  LIVE,
  /** Takes effect only after the guest has been stopped. */
  PENDING,
  /**
   * Changes the config immediately, but only affects the guest once its cloud-init drive has been
   * regenerated.
   */
  CLOUD_INIT,
  /** Stays pending, unless {@code fstrim_cloned_disks} is the only part that changes. */
  AGENT,
  /** Takes effect immediately, unless the balloon device is added or removed. */
  BALLOON,
  /**
   * Takes effect immediately, unless the old or new list of hotplug features contains {@code
   * memory} or {@code cpu}.
   */
  HOTPLUG,
  /** Takes effect immediately if hotplug is enabled for usb. */
  TABLET,
  /** Takes effect immediately if hotplug is enabled for cpu. */
  VCPUS,
  /** Takes effect immediately if hotplug is enabled for memory, which requires numa. */
  VM_MEMORY,
  /** For a VM's network card, the effect depends on which part changes. */
  VM_NET,
  /** For a disk on a bus that supports hotplug, the effect depends on which part changes. */
  DISK,
  /** For a disk on a bus that doesn't support hotplug, the effect depends on which part changes. */
  FIXED_DISK,
  /**
   * Takes effect immediately if hotplug is enabled for usb and the guest's operating system
   * supports it.
   */
  USB,
  /** Additions take effect immediately; changes and removals stay pending. */
  NEW_ONLY,
  /** Takes effect immediately, but the key can't be removed while the guest is running. */
  CT_MEMORY,
  /**
   * Changes to a container's network card take effect immediately, but only the first ten cards can
   * be removed while the container is running.
   */
  CT_NET,
  /** Removal immediately. */
  REMOVAL
}
