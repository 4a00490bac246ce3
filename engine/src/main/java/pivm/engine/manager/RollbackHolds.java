package pivm.engine.manager;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanRenewal;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.Hold;
import pivm.engine.run.progress.RunResult;

/**
 * Puts guests on hold right before a rollback. Without the hold, the next apply would revert the
 * rollback if the run were interrupted. A guest that turns out not to be rolled back is released.
 */
final class RollbackHolds implements PlanRenewal {

  private final PipelineContext context;
  private final DesiredState entries;
  private final String snapshot;
  private final AnswerStore answers;
  private SortedMap<Integer, Hold> before = new TreeMap<>();
  private List<Step> rollbacks = List.of();

  /**
   * @param entries the entries of the guests to roll back
   */
  RollbackHolds(PipelineContext context, DesiredState entries, String snapshot) {
    this.context = context;
    this.entries = entries;
    this.snapshot = snapshot;
    this.answers = new AnswerStore(context.store());
  }

  @Override
  public PlanningResult renew(PlanningResult approved) {
    before = answers.holds();
    rollbacks =
        approved.reviewed().runnable().stream()
            .filter(step -> step.operation() instanceof Operation.Rollback)
            .toList();
    for (DesiredGuest entry : entries.guests()) {
      if (!of(entry).isEmpty()) {
        hold(entry, snapshot);
      }
    }
    return approved;
  }

  @Override
  public void ended(RunResult result) {
    for (DesiredGuest entry : entries.guests()) {
      List<Step> planned = of(entry);
      List<Step> made = planned.stream().filter(step -> mayHaveRun(step, result)).toList();
      Hold earlier = before.get(entry.vmid());
      if (made.size() == planned.size()) {
        continue;
      }
      if (!made.isEmpty() && made.getLast().operation() instanceof Operation.Rollback reached) {
        hold(entry, reached.name());
      } else if (earlier != null) {
        answers.hold(earlier);
      } else {
        answers.release(entry.vmid());
      }
    }
  }

  private List<Step> of(DesiredGuest entry) {
    return rollbacks.stream().filter(step -> step.vmid() == entry.vmid()).toList();
  }

  /** Proxmox restores the configuration last, so a failed rollback leaves nothing to revert. */
  private static boolean mayHaveRun(Step step, RunResult result) {
    return result.steps().stream()
        .anyMatch(one ->
            one.step().equals(step.id()) && (one.done() || one.status() == StepStatus.UNSETTLED));
  }

  private void hold(DesiredGuest entry, String reached) {
    String reason = "rolled back to " + reached + " by " + context.actor().label();
    answers.hold(
        new Hold(
            entry.vmid(), context.time().now(), Hold.Cause.ROLLED_BACK, reason, Hold.entry(entry)));
  }
}
