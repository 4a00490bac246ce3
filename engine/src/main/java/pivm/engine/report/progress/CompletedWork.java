package pivm.engine.report.progress;

import java.util.List;
import java.util.TreeSet;
import pivm.engine.model.plan.Operation;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.report.PastChanges;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;

/** Summarizes the results of a past run. The run may have skipped guests or failed. */
public final class CompletedWork {

  /**
   * Returns a short summary: {@code db-01 restarted; 2 not done}.
   *
   * @param planned the requested changes, as recorded in the run
   * @return empty if the run had no planned changes
   */
  public static String of(Run run, List<String> planned) {
    var touched = new TreeSet<Integer>();
    var unfinished = new TreeSet<Integer>();
    for (Run.StepRecord step : run.steps()) {
      JournalRecord.Outcome outcome = step.outcome();
      String result = outcome == null ? "" : outcome.result();
      if (protects(step)) {
        continue;
      }
      if (result.equals("done")) {
        touched.add(step.vmid());
      } else if (!result.equals("skipped") || step.step().endsWith("/destroy")) {
        // A restart may still be pending when everything else is done.
        unfinished.add(step.vmid());
      }
    }
    // If the run only got as far as shutting the guest down, the guest doesn't count as destroyed.
    // Objects other than guests can't be told apart here.
    unfinished.remove(0);
    touched.removeAll(unfinished);
    List<String> done =
        planned.stream().filter(change -> touched.contains(PastChanges.vmid(change))).toList();
    int left = planned.size() - done.size();
    String what = PastChanges.of(done);
    String rest = left == 0 ? "" : left + " not done";
    return what + (what.isEmpty() || rest.isEmpty() ? "" : "; ") + rest;
  }

  /**
   * True if a step only saves the current state before a change; the run may have ended before
   * making the change itself.
   */
  private static boolean protects(Run.StepRecord step) {
    boolean askedFor =
        step.intents().stream()
            .anyMatch(intent ->
                intent.operation() instanceof Operation.TakeSnapshot snapshot
                    && !OwnSnapshot.isName(snapshot.name()));
    return !askedFor && step.step().matches("\\d+/(?:snapshot|backup|interim).*");
  }

  private CompletedWork() {}
}
