package pivm.engine.manager;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.rails.Verdict;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.store.Store;

/** Finds the people who approved a run. */
public final class RunApprovers {
  /** The form in which journals record an answer, at the end of its verdict. */
  private static final Pattern ANSWERED =
      Pattern.compile("; (?:approved by |confirmed by human:)(\\S+)$");

  /**
   * Returns who approved an assistant's plan, or answered a question of the run.
   *
   * @param vmid limits the questions to those about this guest; 0 for all
   */
  public static List<String> of(Store store, Run run, int vmid) {
    var people = new LinkedHashSet<String>();
    String approver = new PlanRecords(store).approvers().get(run.id());
    if (approver != null) {
      people.add(approver);
    }
    JournalRecord.RunStarted start = run.started();
    for (Verdict verdict : start == null ? List.<Verdict>of() : start.verdicts()) {
      Matcher answered = ANSWERED.matcher(verdict.message());
      boolean about = vmid == 0 || verdict.step() == null || verdict.step().startsWith(vmid + "/");
      if (about && answered.find()) {
        people.add(answered.group(1));
      }
    }
    return List.copyOf(people);
  }

  private RunApprovers() {}
}
