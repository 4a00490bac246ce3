package pivm.engine.orders.inside;

import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.GuestLocation;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.rails.Actor;
import pivm.proxmox.GuestType;

/** Decides who gets into a guest without a plan. */
final class InsideAccess {
  static final String CONSOLE = "VM.Console";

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

  /** Returns why nothing can run in the guest now; null if it can. */
  static @Nullable String absence(ObservedGuest guest, Inventory seen) {
    if (!seen.online(guest.node())) {
      return "its node " + guest.node() + " is offline";
    }
    return guest.running()
        ? null
        : guest.template() ? "it is a template" : "it is " + guest.power().word();
  }

  /** A root shell on the node mustn't give anybody more than Proxmox would. */
  static @Nullable String lackingRight(ObservedGuest guest, Inventory seen, String privilege) {
    String path = "/vms/" + guest.vmid();
    return seen.rights().has(path, privilege) ? null : "this needs " + privilege + " on " + path;
  }

  /** Returns why the caller's commands can't run in the guest; null if they can. */
  static @Nullable String obstacle(ObservedGuest guest, Inventory seen) {
    String absence = absence(guest, seen);
    return absence != null
        ? absence
        : lackingRight(
            guest, seen, guest.type() == GuestType.LXC ? CONSOLE : "VM.GuestAgent.Unrestricted");
  }

  static GuestLocation location(ObservedGuest guest) {
    return new GuestLocation(guest.type(), guest.vmid(), guest.node());
  }
}
