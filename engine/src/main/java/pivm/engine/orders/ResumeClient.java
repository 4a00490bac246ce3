package pivm.engine.orders;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.request.Request;

/** The front end of a {@link Resumption}: it shows plans and asks their questions. */
public interface ResumeClient {
  /**
   * @param outcome null if there was no plan
   */
  record Applied(ExitCode exit, @Nullable ApplyOutcome outcome) {
    /** True if all that is left waits for a restart, which no resume would make. */
    boolean onlyWaits() {
      if (exit != ExitCode.PARTLY_DONE || outcome == null) {
        return false;
      }
      Plan plan = outcome.plan();
      return plan.isEmpty()
          && plan.coverage().completeForApply()
          && !plan.changes().isEmpty()
          && plan.changes().stream().allMatch(Change::waits);
    }
  }

  /**
   * Shows a request's plan, and applies it if the user agrees.
   *
   * @param check throws if the work is no longer wanted
   */
  Applied apply(Manager manager, Request request, Consumer<@Nullable PlanningResult> check)
      throws InterruptedException;

  /** Returns a client that shows the wait for another run. */
  ApplyClient watcher();

  /** Returns a client that shows what interrupted runs turn out to have done. */
  ApplyClient settling();

  /** Says that nothing is left, or that the last {@link #settling} couldn't tell. */
  ExitCode nothingLeft();

  /** True if a plan that isn't confirmed has been declined by a person. */
  boolean asksPerson();

  void inform(String sentence);

  void warn(String sentence);

  /** Says what became of the manifests. */
  void show(List<Finished> finished);
}
