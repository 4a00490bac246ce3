package pivm.engine.run.settle;

import pivm.proxmox.GuestType;

/** Unlocks or destroys locked guests, which requires root access on a node. */
public interface GuestUnlocker {

  /**
   * Removes the lock ({@code qm unlock}, {@code pct unlock}).
   *
   * @return true if the guest is no longer locked
   */
  boolean unlock(String node, GuestType type, int vmid);

  /**
   * Destroys a VM despite its lock ({@code qm destroy --skiplock}). Removing the lock first could
   * leave an incomplete VM unlocked, and other users might mistake it for a usable VM. Proxmox
   * offers this for VMs only (pve-container, src/PVE/API2/LXC.pm {@code destroy_vm}).
   *
   * @return true if the VM is gone
   */
  boolean destroyLocked(String node, int vmid);

  /** An unlocker that does nothing. It is used if the connection has no shell on a node. */
  static GuestUnlocker none() {
    return new GuestUnlocker() {
      @Override
      public boolean unlock(String node, GuestType type, int vmid) {
        return false;
      }

      @Override
      public boolean destroyLocked(String node, int vmid) {
        return false;
      }
    };
  }
}
