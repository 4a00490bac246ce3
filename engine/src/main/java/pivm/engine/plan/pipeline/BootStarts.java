package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.node.StartAll;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * After a boot, a node starts its guests in their order, and waits in between (pve-manager,
 * PVE/API2/Nodes.pm {@code startall}). Only a person may start a guest ahead of its turn.
 */
final class BootStarts {
  private BootStarts() {}

  /** Defers the starts of stopped guests on the nodes that are still at it. */
  static List<Verdict> in(Plan plan, Inventory inventory, Actor actor, Proxmox proxmox) {
    if (!(actor instanceof Actor.Timer || actor instanceof Actor.Commit)) {
      return List.of();
    }
    Map<String, Boolean> starting = new HashMap<>();
    List<Verdict> deferred = new ArrayList<>();
    for (Step step : plan.steps()) {
      ObservedGuest guest = inventory.guest(step.vmid());
      if (step.operation() instanceof Operation.Start
          && guest != null
          && !guest.running()
          && starting.computeIfAbsent(guest.node(), node -> startsAll(node, proxmox))) {
        deferred.add(
            Rail.LOCK.blocks(
                step,
                guest.subject(),
                "is waiting for "
                    + guest.node()
                    + ", which is still starting its guests in their order"));
      }
    }
    return List.copyOf(deferred);
  }

  private static boolean startsAll(String node, Proxmox proxmox) {
    try {
      return StartAll.isUnfinished(proxmox, node);
    } catch (ProxmoxException unread) {
      // Such a node wouldn't start the guest either.
      return false;
    }
  }
}
