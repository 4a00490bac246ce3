package pivm.server.manager.plan;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.report.PendingRestart;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.PageRequest;
import pivm.server.service.RestartOffer;

/** Offers the restart of guests whose changes wait for one, wherever a page shows them. */
public final class PendingRestarts {

  private PendingRestarts() {}

  /** Returns the restarts that the user may request. */
  public static List<RestartOffer> of(ClusterCache.View view, AccessRights rights) {
    return view.report().waiting().stream()
        .map(Change::vmid)
        .filter(Objects::nonNull)
        .map(vmid -> of(view, vmid, rights))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Returns null if the user may not restart the guest. */
  public static @Nullable RestartOffer of(ClusterCache.View view, int vmid, AccessRights rights) {
    Inventory seen = view.planned().inventory();
    ObservedGuest guest = seen.guest(vmid);
    var restart = new PageRequest(Action.RESTART, vmid);
    if (guest == null || !PageRequests.may(restart, rights)) {
      return null;
    }
    return new RestartOffer(
        vmid,
        guest.nameOrVmid(),
        PendingRestart.isReboot(vmid, seen) ? restart : new PageRequest(Action.APPLY, vmid));
  }
}
