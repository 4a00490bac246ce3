package pivm.engine.orders;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.memory.Run;
import pivm.engine.memory.RunChanges;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.Plan;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.run.history.History;

/** Uses the run history to explain why a plan is out of date. */
final class PlanChanges {

  private static final int MOST_NAMED = 4;

  private PlanChanges() {}

  /**
   * @param made when the plan was made
   * @param now the current plan for the same order
   */
  static String since(Instant made, Plan now, History history) {
    if (now.isEmpty()) {
      return "There is nothing left to do.";
    }
    List<String> causes = new ArrayList<>();
    for (Run run : history.activeSince(made)) {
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

  private static String describe(GuestRunChanges done) {
    return done.made()
        ? "created"
        : done.fields().isEmpty()
            ? "its state"
            : PrintableText.line(NameList.some(List.copyOf(done.fields().keySet()), MOST_NAMED));
  }
}
