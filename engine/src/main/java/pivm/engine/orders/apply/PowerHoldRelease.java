package pivm.engine.orders.apply;

import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredGuest.Power;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;

/**
 * Releases the hold on a guest that was started or stopped manually, once a user has reset it to
 * its declared state.
 *
 * @param leftOut guests that were requested but not selected
 */
record PowerHoldRelease(ClusterBooks books, PlanningResult planned, SortedSet<Integer> leftOut) {

  /**
   * @param result null if nothing had to be done
   */
  void after(Request request, @Nullable RunResult result) {
    Plan plan = planned.plan();
    boolean done =
        result == null ? plan.isEmpty() && plan.coverage().complete() : result.succeeded();
    if (!done || !(planned.request().actor() instanceof Actor.Human)) {
      return;
    }
    Predicate<Hold> ends = hold -> !leftOut.contains(hold.vmid()) && isBack(request, hold);
    if (planned.request().holds().values().stream().anyMatch(ends)) {
      books.releaseIf(ends);
    }
  }

  private boolean isBack(Request request, Hold hold) {
    int vmid = hold.vmid();
    DesiredGuest entry = planned.desired().guest(vmid);
    return switch (request) {
      case Request.Reconcile reconcile ->
          reconcile.reset() && hold.isManualChange() && reconcile.guests().contains(vmid);
      case Request.Act(var vmids, GuestActionPlanner action, _) when entry != null ->
          hold.keepsPower() && vmids.contains(vmid) && isDeclared(action, entry);
      // The hold keeps the state that the entry doesn't declare, so the other one is declared.
      case Request.Undo _ ->
          hold.keepsPower()
              && planned.plan().changes().stream()
                  .filter(change -> Objects.equals(change.vmid(), vmid))
                  .flatMap(Change::planned)
                  .anyMatch(field -> field.path().equals("power"));
      default -> false;
    };
  }

  /** If the entry lets HA control the power state, HA's state is used. */
  private static boolean isDeclared(GuestActionPlanner action, DesiredGuest entry) {
    HighAvailability ha = entry.ha();
    String managed = entry.power() == Power.UNMANAGED && ha != null ? ha.state() : null;
    return switch (action) {
      case GuestActionPlanner.Start _ ->
          entry.power() == Power.RUNNING || Objects.equals(managed, "started");
      case GuestActionPlanner.SwitchingOff _ ->
          entry.power() == Power.STOPPED || Objects.equals(managed, "stopped");
      default -> false;
    };
  }
}
