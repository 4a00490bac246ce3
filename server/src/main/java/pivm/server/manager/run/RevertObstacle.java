package pivm.server.manager.run;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.UndoPlanner;
import pivm.engine.memory.RunChanges;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.report.GuestState;
import pivm.server.manager.GuestOverview;
import pivm.server.manager.cache.ClusterCache;

/** Says why a change of a single guest can't go back any more, without planning its revert. */
final class RevertObstacle {

  /** Returns the changes if they are all in one guest; otherwise null. */
  static @Nullable GuestRunChanges alone(RunChanges changes) {
    return changes.guests().size() == 1 && changes.objects().isEmpty() && changes.works().isEmpty()
        ? changes.guests().firstEntry().getValue()
        : null;
  }

  /**
   * Returns an empty text if something may go back.
   *
   * @param made when the change was complete; an earlier observation says nothing about it
   */
  static String of(@Nullable GuestRunChanges done, Instant made, GuestOverview overview) {
    ClusterCache.View view = overview.view();
    if (done == null || !view.dates().now().isAfter(made)) {
      return "";
    }
    Inventory seen = view.planned().inventory();
    ObservedGuest guest = seen.guest(done.vmid());
    if (guest == null) {
      return seen.wouldShow(done.vmid()) ? "the guest is gone" : "";
    }
    DesiredGuest entry = view.planned().desired().guest(done.vmid());
    boolean agrees = entry == null || overview.compared().state(done.vmid()) == GuestState.SYNC;
    return UndoPlanner.isOverwritten(done, guest, entry, agrees) ? "it has been changed since" : "";
  }

  private RevertObstacle() {}
}
