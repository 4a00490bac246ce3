package pivm.engine.run.follow;

import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;

/**
 * Knows the tasks that calls start, beyond their declared types. The facts come from {@code
 * fork_worker} in qemu-server {@code src/PVE/API2/Qemu.pm}, pve-container {@code
 * src/PVE/API2/LXC*.pm}, pve-manager {@code PVE/API2/VZDump.pm}.
 */
public final class TaskTypes {

  private TaskTypes() {}

  /**
   * Returns true if the call starts a task without returning its UPID, so that the work continues
   * after Proxmox has responded (pve-container, src/PVE/API2/LXC.pm {@code template}).
   */
  public static boolean unnamed(Operation.Call operation) {
    return operation instanceof Operation.ConvertToTemplate && operation.type() == GuestType.LXC;
  }

  /** Returns the type of migration tasks, including those started by HA. */
  static String migration(GuestType type) {
    return type == GuestType.QEMU ? "qmigrate" : "vzmigrate";
  }

  /**
   * Returns the ID in the task's UPID. A clone's task has the ID of its source, and the task for a
   * deleted file also names the storage (pve-storage, src/PVE/API2/Storage/Content.pm).
   */
  public static String id(Operation.Call operation) {
    return switch (operation) {
      case Operation.Clone clone -> Integer.toString(clone.source());
      case Operation.RemoveBackup remove -> remove.vmid() + "@" + remove.storage();
      case Operation.HandOver handOver ->
          handOver.vmid() + "-" + handOver.disk() + ">" + handOver.to() + "-" + handOver.disk();
      default -> Integer.toString(operation.vmid());
    };
  }

  /** Returns true if the task only sends a request to HA. */
  public static boolean onlyAsksHa(String type) {
    return type.equals("hastart") || type.equals("hastop") || type.equals("hamigrate");
  }
}
