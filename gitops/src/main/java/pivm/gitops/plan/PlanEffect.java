package pivm.gitops.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.DoneToGuest;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.run.history.History;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.run.history.RunChanges;
import pivm.proxmox.json.Json;

/** Identifies the effect of an assistant's plan, and explains why it has changed. */
final class PlanEffect {
  private static final int MOST_NAMED = 4;

  /** Tasks that do the same whatever else a guest's configuration contains. */
  private static final Set<String> WITHOUT_CONFIG =
      Set.of("update", "start", "shut_down", "restart", "snapshot");

  /**
   * Returns a text that stays the same as long as the plan does the same to the same guests. Unlike
   * the plan's id, it survives changes of a guest that don't matter for the task.
   */
  static String of(Json.Obj resolved, PlanningResult planned) {
    Plan plan = planned.plan();
    if (!WITHOUT_CONFIG.contains(resolved.text("task", ""))) {
      return plan.id();
    }
    var parts = new TreeSet<String>();
    plan.steps()
        .forEach(step -> parts.add(step.id() + step.after() + step.node() + step.operation()));
    // The fields include pending changes that a restart applies.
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
   * Explains why a plan is out of date, as far as the history tells.
   *
   * @param now the current plan for the same request
   */
  static String whyChanged(PlanRecord kept, Plan now, History history) {
    if (now.isEmpty()) {
      return "There is nothing left to do.";
    }
    List<String> causes = new ArrayList<>();
    for (Run run : history.latestFirst()) {
      JournalRecord.RunEnded end = run.ended();
      if (end != null && end.at().isBefore(kept.at())) {
        break;
      }
      RunChanges.of(run).guests().entrySet().stream()
          .filter(one -> now.basis().containsKey(one.getKey()))
          .forEach(one -> causes.add(one.getKey() + " (" + what(one.getValue()) + ")"));
    }
    return causes.isEmpty()
        ? "The cluster or a manifest has changed since the plan was made; check for manual changes and commits."
        : "Since the plan was made, other runs have changed "
            + NameList.some(causes.stream().distinct().toList(), MOST_NAMED)
            + ".";
  }

  private static String what(DoneToGuest done) {
    return done.made()
        ? "created"
        : done.fields().isEmpty()
            ? "its state"
            : PrintableText.line(NameList.some(List.copyOf(done.fields().keySet()), MOST_NAMED));
  }

  private PlanEffect() {}
}
