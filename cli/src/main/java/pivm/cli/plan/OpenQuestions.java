package pivm.cli.plan;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.PivmException;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ProxmoxException;

/**
 * The questions that stay open while the rest of a plan runs. That run can change them or outlast
 * their ids, so the way to answer them is printed afterwards.
 *
 * @param shown the plan that was shown before the run
 */
record OpenQuestions(CommandCall call, Manager manager, Request request, PlanningResult shown) {

  /** Prints ids that are valid now, and each question that the plan didn't show in this form. */
  void printHint(ApplyOutcome outcome) throws InterruptedException {
    RunResult run = outcome.run();
    PreparedPlan now = run == null || run.interrupted() ? null : plannedAgain(outcome);
    List<Question> open = now == null || run == null ? List.of() : stillOpen(now, run);
    if (now == null || open.isEmpty()) {
      new Prompt(call).printApprovalHint(shown, manager, true);
      return;
    }
    PlanCommand.keep(call, manager, now);
    List<Question> changed = open.stream().filter(one -> !wasShown(one)).toList();
    if (!changed.isEmpty()) {
      call.printReason("\nThis run has changed what needs approval:");
      changed.forEach(one -> call.printReason("  " + PrintableText.line(one.question())));
    }
    new Prompt(call).printApprovalHint(now.planned(), open, manager, true);
  }

  /** Returns null if the request can't be planned now, which doesn't make the run a failure. */
  private @Nullable PreparedPlan plannedAgain(ApplyOutcome outcome) throws InterruptedException {
    PlanningResult left = outcome.left();
    try {
      return left == null ? manager.plan(request, List.of()) : outcome.prepared().with(left);
    } catch (PivmException | ProxmoxException | UncheckedIOException _) {
      return null;
    }
  }

  /**
   * An action would be planned again for the guests that have had it. But a step that has waited
   * may now have the id of one that is done, since an object's steps are numbered.
   */
  private List<Question> stillOpen(PreparedPlan now, RunResult run) {
    Set<String> done = run.done();
    List<Question> waited = shown.reviewed().openConfirmations();
    return now.planned().reviewed().openConfirmations().stream()
        .filter(one ->
            !done.containsAll(one.steps())
                || waited.stream().anyMatch(old -> old.about().equals(one.about())))
        .toList();
  }

  private boolean wasShown(Question question) {
    return shown.reviewed().openConfirmations().stream()
        .anyMatch(old ->
            old.sameQuestion(question)
                && Answer.byId(old).whyInvalid(question, old.issued()).isEmpty());
  }
}
