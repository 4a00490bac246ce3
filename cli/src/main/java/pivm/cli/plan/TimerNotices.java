package pivm.cli.plan;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.answers.HealthNotices;
import pivm.engine.answers.PromiseReport;
import pivm.engine.connect.ClusterName;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Plan;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.run.display.RunSummary;
import pivm.engine.run.notice.Notice;
import pivm.engine.run.notice.NoticeSender;
import pivm.engine.run.notice.PlanNotices;
import pivm.engine.run.progress.RunResult;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.TimeSource;

/**
 * Sends notifications about what a timer found and changed, because people rarely read a timer's
 * output.
 */
final class TimerNotices {

  /**
   * @param summary the summary of the timer's run; null if nothing was run
   * @param failed true if a step has failed, in the run or in its revert
   */
  static void send(
      CommandCall call, ApplyOutcome outcome, @Nullable RunSummary summary, boolean failed)
      throws InterruptedException {
    NoticeSender notices = ClusterName.notices(call.workspace());
    RunResult run = outcome.run();
    Instant now = TimeSource.system().now();
    String pages = ManagedClusters.pages(call.workspace());
    notices.again(now);
    if (run != null && summary != null) {

      notices.sendOnce(PlanNotices.of(summary, failed, run.run()).on(pages), now);
      for (String broken : outcome.unreverted()) {
        notices.sendOnce(
            new Notice(Notice.Event.FAILED, broken + ".", List.of(), "pivm history " + run.run())
                .on(pages),
            now);
      }
      List<String> lacking = outcome.inside().lacking();
      if (!lacking.isEmpty()) {
        String title =
            CountedNouns.of(lacking.size(), "new value isn't", "new values aren't") + " in effect.";
        notices.sendOnce(
            new Notice(Notice.Event.FAILED, title, lacking, "pivm history " + run.run()).on(pages),
            now);
      }
      List<String> leftOut = outcome.leftOut();
      if (!failed && !leftOut.isEmpty()) {
        String title =
            CountedNouns.of(leftOut.size(), "planned step was", "planned steps were")
                + " left out.";
        notices.sendOnce(
            new Notice(Notice.Event.BLOCKED, title, leftOut, "pivm history").on(pages), now);
      }
    }
    unread(call, outcome.plan());
    for (Notice notice :
        PlanNotices.of(outcome.prepared().planned().report(), call.output().dates())) {
      notices.sendOnce(notice.on(pages), now);
    }
  }

  /** Reports what a plan couldn't compare. All timers use the same words, so it is sent once. */
  static void unread(CommandCall call, Plan plan) throws InterruptedException {
    unchecked(
        call,
        "object",
        plan.coverage().unseen().stream().map(one -> one.subject() + ": " + one.reason()).toList());
  }

  private static void unchecked(CommandCall call, String noun, List<String> lines)
      throws InterruptedException {
    if (!lines.isEmpty()) {
      String title = CountedNouns.of(lines.size(), noun) + " could not be checked.";
      ClusterName.notices(call.workspace())
          .sendOnce(
              new Notice(Notice.Event.FAILED, title, lines, "pivm doctor"),
              TimeSource.system().now());
    }
  }

  /** Records the latest changes, and reports what is broken, and gaps in the backups. */
  static void health(CommandCall call, Manager manager, Inventory seen)
      throws InterruptedException {
    manager.ask(
        HealthNotices.sent(
            seen, ClusterName.notices(call.workspace()), ManagedClusters.pages(call.workspace())));
  }

  static void promises(CommandCall call, PromiseReport promises) throws InterruptedException {
    unchecked(
        call,
        "promise",
        promises.problems().stream()
            .filter(one -> !one.isBroken())
            .map(one -> one.sentence())
            .toList());
    if (promises.isBroken()) {
      promises.notify(ClusterName.notices(call.workspace()), TimeSource.system().now());
    }
  }

  /** Reports manual changes. */
  static void drift(CommandCall call, String answer, List<String> fields)
      throws InterruptedException {
    ClusterName.notices(call.workspace())
        .sendOnce(
            new Notice(Notice.Event.DRIFT, answer, fields, "pivm drift")
                .on(ManagedClusters.pages(call.workspace())),
            TimeSource.system().now());
  }

  private TimerNotices() {}
}
