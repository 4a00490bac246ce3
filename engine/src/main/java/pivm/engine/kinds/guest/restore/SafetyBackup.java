package pivm.engine.kinds.guest.restore;

import java.util.List;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.proxmox.config.GuestConfig;

/** Tells whether the user could return to the backup that is made before a guest is replaced. */
final class SafetyBackup {

  private SafetyBackup() {}

  /** Returns notes for the plan; empty if the backup is a complete way back. */
  static List<String> limits(ObservedGuest old, Inventory inventory) {
    GuestConfig config = old.config();
    if (config == null) {
      return List.of();
    }
    // The backup is needed most when the replacement has failed and the guest is gone.
    String problem = IntendedRestore.afterLoss(config, old.node(), old).check(inventory).problem();
    return problem == null
        ? List.of()
        : List.of("if the guest is lost, you can't restore its safety backup as it is: " + problem);
  }
}
