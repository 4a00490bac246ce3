package pivm.gitops.status;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.answers.RecordQuery;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.WindowState;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.gitops.agent.AgentState;

/**
 * The changes in the latest commit that are waiting for the maintenance window.
 *
 * @param guests the guests' VMIDs
 * @param opens the start of the window, in words
 */
public record ScheduledChanges(SortedSet<Integer> guests, String opens) {
  public static final ScheduledChanges NOTHING = new ScheduledChanges(new TreeSet<>(), "");

  public static RecordQuery<ScheduledChanges> of(PlanningResult planned, DateText dates) {
    WindowState window = planned.request().window();
    return (store, _) -> {
      Instant opens = window.open() ? null : window.opens();
      SortedSet<Integer> guests = AgentState.of(store).scheduled();
      return opens == null || guests.isEmpty()
          ? NOTHING
          : new ScheduledChanges(guests, dates.next(opens));
    };
  }

  public boolean isEmpty() {
    return guests.isEmpty();
  }

  public String title() {
    return "Scheduled for " + opens;
  }

  /** Moves the scheduled changes of a plan to a separate group. */
  public List<PlanGroup> splitScheduled(List<PlanGroup> groups) {
    List<PlanGroup> all = new ArrayList<>();
    for (PlanGroup group : groups) {
      boolean free = !isEmpty() && group.category() == Category.FREE;
      List<PlanGroup.Line> waits =
          group.lines().stream().filter(line -> free && has(line)).toList();
      List<PlanGroup.Line> rest =
          group.lines().stream().filter(line -> !waits.contains(line)).toList();
      if (!waits.isEmpty()) {
        all.add(new PlanGroup(Category.SCHEDULED, waits));
      }
      if (!rest.isEmpty()) {
        all.add(new PlanGroup(group.category(), rest));
      }
    }
    return all;
  }

  private boolean has(PlanGroup.Line line) {
    return !line.vmids().isEmpty() && guests.containsAll(line.vmids());
  }
}
