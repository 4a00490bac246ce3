package pivm.engine.orders.inside;

import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.rails.Actor;

/** Decides who gets into a guest without a plan. */
final class InsideAccess {

  private InsideAccess() {}

  static void needPerson(ClusterSession cluster) {
    if (!(cluster.caller().actor() instanceof Actor.Human)) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          "Only a person can open a shell in a guest, or copy its files.",
          "To ask for one command: pivm guest exec GUEST -- COMMAND");
    }
  }

  static List<ObservedGuest> guests(SortedSet<Integer> vmids, Inventory seen) {
    return vmids.stream().map(vmid -> NamedGuest.in(seen, vmid)).toList();
  }

  /** A root shell on the node mustn't give anybody more than Proxmox would. */
  static @Nullable String lackingRight(ObservedGuest guest, Inventory seen, String privilege) {
    String path = "/vms/" + guest.vmid();
    return seen.rights().has(path, privilege) ? null : "this needs " + privilege + " on " + path;
  }

  /** Returns why the caller's commands can't run in the guest; null if they can. */
  static @Nullable String obstacle(ObservedGuest guest, Inventory seen) {
    String absence = seen.whyNotRunning(guest);
    return absence != null
        ? absence
        : lackingRight(guest, seen, CommandRun.privilege(guest.type()));
  }
}
