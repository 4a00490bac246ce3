package pivm.server.manager.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.rails.WindowState;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.gitops.agent.AgentState;
import pivm.server.manager.cache.ClusterCache;

/**
 * The changes in the latest commit that are waiting for the maintenance window.
 *
 * @param guests the guests' VMIDs
 * @param opens the start of the window, in words
 */
public record ScheduledChanges(SortedSet<Integer> guests, String opens) {
  static final ScheduledChanges NOTHING = new ScheduledChanges(new TreeSet<>(), "");

  public static ScheduledChanges of(ClusterCache.View view) {
    WindowState window = view.planned().request().window();
    SortedSet<Integer> guests = view.records().ask(AgentState.stored()).scheduled();
    return window.open() || window.opens() == null || guests.isEmpty()
        ? NOTHING
        : new ScheduledChanges(guests, view.dates().next(window.opens()));
  }

  boolean isEmpty() {
    return guests.isEmpty();
  }

  public String title() {
    return "Scheduled for " + opens;
  }

  /** Moves the scheduled changes of a plan to a separate group. */
  List<PlanGroup> splitScheduled(List<PlanGroup> groups) {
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
