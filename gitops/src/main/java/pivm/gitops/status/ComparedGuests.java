package pivm.gitops.status;

import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.DateText;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.GuestState;
import pivm.engine.report.GuestStates;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.request.Request;

/**
 * How each guest compares with its entry. The plans may name any guest, so only the states are for
 * viewers who don't see everything.
 *
 * @param planned compares everything with the manifests
 * @param states by VMID, including templates and guests that are yet to be created
 */
public record ComparedGuests(
    PlanningResult planned,
    PlanReport report,
    NextChanges next,
    ScheduledChanges scheduled,
    DeclaredIn source,
    DateText dates,
    SortedMap<Integer, GuestState> states) {

  /**
   * Plans the guests, and what the applied commit has left to do.
   *
   * @param vmids the only guests to read and compare; empty for all
   */
  public record Of(Set<Integer> vmids) implements Query<ComparedGuests> {
    public static final Of ALL = new Of(Set.of());

    @Override
    public ComparedGuests answer(ClusterSession cluster, Visibility viewer)
        throws InterruptedException {
      PlanningResult planned =
          cluster
              .plan(Request.Reconcile.of(ResourceKinds.GUESTS).on(new TreeSet<>(vmids)))
              .planned();
      PlanReport report = planned.report();
      boolean ofCommit = cluster.workspace().settings().text(GitKeys.URL) != null;
      var dates = new DateText(ZoneId.systemDefault(), cluster.time().now(), false);
      return of(
              planned,
              report,
              ofCommit
                  ? NextChanges.of(planned, report, vmids).answer(cluster, viewer)
                  : NextChanges.whole(planned, report),
              ScheduledChanges.of(planned, dates).answer(cluster, viewer),
              ofCommit ? DeclaredIn.GIT : DeclaredIn.FOLDER,
              dates)
          .seenBy(viewer);
    }
  }

  /** Derives the states from plans that have been made already. */
  public static ComparedGuests of(
      PlanningResult planned,
      PlanReport report,
      NextChanges next,
      ScheduledChanges scheduled,
      DeclaredIn source,
      DateText dates) {
    var states = new TreeMap<>(GuestStates.of(next.report(), dates));
    if (!next.manual().isEmpty()) {
      // No commit asks for these changes, so nobody is asked about them.
      GuestStates.of(report, dates)
          .forEach((vmid, state) -> {
            if (next.manual().contains(vmid)) {
              boolean asked = state == GuestState.APPROVAL || state == GuestState.DECLINED;
              states.put(vmid, asked ? GuestState.DIFFERS : state);
            }
          });
    }
    for (int vmid : scheduled.guests()) {
      states.replace(vmid, GuestState.DIFFERS, GuestState.SCHEDULED);
      states.replace(vmid, GuestState.PENDING, GuestState.SCHEDULED);
    }
    Inventory seen = planned.inventory();
    for (ObservedGuest guest : seen.guests().values()) {
      int vmid = guest.vmid();
      GuestState state =
          states.getOrDefault(
              vmid, planned.desired().guest(vmid) == null ? GuestState.FOREIGN : GuestState.SYNC);
      if ((state == GuestState.SYNC || state == GuestState.FOREIGN)
          && planned.request().activeHold(vmid) != null) {
        state = GuestState.HELD;
      }
      boolean known =
          seen.online(guest.node()) || state == GuestState.APPROVAL || state == GuestState.FOREIGN;
      states.put(vmid, known ? state : GuestState.UNKNOWN);
    }
    return new ComparedGuests(planned, report, next, scheduled, source, dates, states);
  }

  public Inventory seen() {
    return planned.inventory();
  }

  /** A guest that wasn't compared has an unknown state. */
  public GuestState state(int vmid) {
    return states.getOrDefault(vmid, GuestState.UNKNOWN);
  }

  /** Returns the guests in one state. */
  public List<Integer> in(GuestState state) {
    return states.entrySet().stream()
        .filter(one -> one.getValue() == state)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns their names, without the undeclared guests that are PIVM's own. */
  public List<String> names(GuestState state) {
    return (state == GuestState.FOREIGN
            ? report.foreign().stream().filter(one -> state(one.address().vmid()) == state)
            : in(state).stream().map(planned.request()::asSubject))
        .map(Subject::name)
        .toList();
  }

  /**
   * Counts guests as scheduled while a newer commit is applied to them.
   *
   * @param running false once the run has ended, so that guests that are in sync stay so
   */
  public ComparedGuests changing(Set<Integer> vmids, boolean running) {
    var changed = new TreeMap<>(states);
    changed.replaceAll((vmid, state) ->
        vmids.contains(vmid)
                && (state == GuestState.DIFFERS
                    || state == GuestState.BLOCKED
                    || (state == GuestState.SYNC && running))
            ? GuestState.SCHEDULED
            : state);
    return new ComparedGuests(planned, report, next, scheduled, source, dates, changed);
  }

  ComparedGuests seenBy(Visibility viewer) {
    if (viewer.seesAllGuests()) {
      return this;
    }
    var visible = new TreeMap<>(states);
    visible.keySet().removeIf(vmid -> !viewer.seesGuest(vmid));
    return new ComparedGuests(planned, report, next, scheduled, source, dates, visible);
  }
}
