package pivm.engine.plan.pipeline;

import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.plan.PlanningNeeds;

/**
 * New guests that are not in Proxmox's statistics yet. For about ten seconds after a guest was
 * created, the cluster's resource list contains neither its power state nor its memory.
 */
final class UnreportedGuests {
  private UnreportedGuests() {}

  /**
   * Returns the guests on the given nodes that are still missing from Proxmox's statistics. They
   * are read individually, because the memory rail has to count them.
   */
  static PlanningNeeds on(SortedSet<String> nodes, Inventory inventory) {
    var vmids = new TreeSet<Integer>();
    for (ObservedGuest guest : inventory.guests().values()) {
      if (nodes.contains(guest.node())
          && inventory.online(guest.node())
          && guest.power() == PowerState.UNKNOWN) {
        vmids.add(guest.vmid());
      }
    }
    return PlanningNeeds.power(vmids);
  }
}
