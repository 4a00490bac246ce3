package pivm.engine.manager.order;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.Work;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.run.history.History;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.run.history.RunChanges;
import pivm.proxmox.json.Json;

/**
 * Identifies the effect of an assistant's plan, and explains why that effect has changed since the
 * plan was made.
 */
final class PlanEffect {
  private static final int MOST_NAMED = 4;

  /** Tasks whose effect doesn't depend on the rest of a guest's configuration. */
  private static final Set<String> WITHOUT_CONFIG =
      Set.of("update", "start", "shut_down", "restart", "snapshot", "empty_node");

  /**
   * Returns a string that stays the same as long as the plan makes the same changes to the same
   * guests. Unlike the plan's id, the string isn't affected by guest changes that are irrelevant to
   * the task.
   */
  static String of(Json.Obj resolved, PlanningResult planned) {
    Plan plan = planned.plan();
    if (!WITHOUT_CONFIG.contains(resolved.text("task", ""))) {
      return plan.id();
    }
    var parts = new TreeSet<String>();
    plan.steps()
        .forEach(step -> parts.add(step.id() + step.after() + step.node() + approved(step)));
    // The fields include any pending changes that would take effect on a restart.
    plan.changes().stream()
        .filter(change -> change.vmid() != null)
        .forEach(change -> parts.add(change.subject() + change.fields()));
    for (PlanBasis basis : plan.basis().values()) {
      ObservedGuest guest = planned.inventory().guest(basis.vmid());
      parts.add(basis.vmid() + basis.power() + (guest == null ? "" : GuestIdentity.of(guest)));
    }
    return String.join("\n", parts);
  }

  /**
   * Uses the run history to explain why a plan is out of date.
   *
   * @param now the current plan for the same request
   */
  static String whyChanged(PlanRecord planRecord, Plan now, History history) {
    if (now.isEmpty()) {
      return "There is nothing left to do.";
    }
    List<String> causes = new ArrayList<>();
    for (Run run : history.latestFirst()) {
      JournalRecord.RunEnded end = run.ended();
      if (end != null && end.at().isBefore(planRecord.at())) {
        break;
      }
      RunChanges.of(run).guests().entrySet().stream()
          .filter(one -> now.basis().containsKey(one.getKey()))
          .forEach(one -> causes.add(one.getKey() + " (" + describe(one.getValue()) + ")"));
    }
    return causes.isEmpty()
        ? "The cluster or a manifest has changed since the plan was made; check for manual changes and commits."
        : "Since the plan was made, other runs have changed "
            + NameList.some(causes.stream().distinct().toList(), MOST_NAMED)
            + ".";
  }

  /**
   * Returns the text that an approval covers. For example, it omits the guests' target nodes, which
   * vary with the free memory.
   */
  private static String approved(Step step) {
    return step.operation() instanceof Work work ? work.approved() : step.operation().toString();
  }

  private static String describe(GuestRunChanges done) {
    return done.made()
        ? "created"
        : done.fields().isEmpty()
            ? "its state"
            : PrintableText.line(NameList.some(List.copyOf(done.fields().keySet()), MOST_NAMED));
  }

  private PlanEffect() {}
}
