package pivm.engine.orders;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.run.history.History;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;

/** Determines the result of stored plans whose process ended before it could store one. */
public record InterruptedPlans(ClusterSession manager) {
  /** The time since which each plan has been marked as running although no run was in progress. */
  private static final String IDLE = "scheduled-idle";

  /** After a reboot, an update waits up to 10 minutes for quorum before it continues. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** The actor that continues an update after PIVM's own node has restarted. */
  private static final String AT_BOOT = "timer:pivm-continue.service";

  /** Asks for all interrupted work, with these plans. */
  public static final Query<List<String>> ALL_WORK =
      (cluster, _) ->
          Stream.concat(
                  cluster.unfinished().stream(),
                  new InterruptedPlans(cluster).unfinished().stream())
              .toList();

  /** True if a run has ended because it is rebooting the node that PIVM runs on. */
  static boolean rebootsThisNode(ApplyOutcome outcome, ClusterSession manager) {
    var own = manager.connection().node();
    return own != null
        && outcome
            .steps(one -> one.is(StepStatus.UNSETTLED))
            .anyMatch(step ->
                (step.operation() instanceof HostOperation.Reboot update
                        && update.node().equals(own.node()))
                    || (step.operation() instanceof MaintenanceOperation.Reboot reboot
                        && reboot.node().equals(own.node())));
  }

  /** Returns the running plans that have further orders, which no other process would report. */
  private List<PlanRecord> withFurtherOrders() {
    return new PlanRecords(manager.context().store())
        .all().stream()
            .filter(plan ->
                plan.state() == State.RUNNING
                    && !plan.order().isScheduled()
                    && !plan.notBegun().isEmpty())
            .toList();
  }

  private static String sentence(PlanRecord plan) {
    return "Plan "
        + plan.id()
        + " was interrupted in its part "
        + plan.order().words()
        + ". "
        + plan.notBegun();
  }

  /** Names the plans whose process ended before their last order. */
  public List<String> unfinished() {
    List<String> lines =
        Stream.concat(
                withFurtherOrders().stream()
                    .map(plan -> sentence(plan) + " First run: pivm resume"),
                betweenOrders())
            .toList();
    return lines.isEmpty() || manager.context().store().holder() != null ? List.of() : lines;
  }

  private Stream<String> betweenOrders() {
    return new PlanRecords(manager.context().store())
        .all().stream()
            .filter(plan ->
                plan.state() == State.OPEN
                    && plan.approved()
                    && plan.progress().done() > 0
                    && plan.order().start() == null
                    && !plan.isExpired(manager.time().now()))
            .map(plan ->
                "Plan "
                    + plan.id()
                    + " has stopped before its part "
                    + plan.order().words()
                    + ". The assistant can apply the rest; to cancel it: pivm approve --withdraw "
                    + plan.id());
  }

  /** Ends and names the {@link #unfinished} plans. The caller must have the turn. */
  public List<String> endUnfinished() {
    var records = new PlanRecords(manager.context().store());
    return Stream.concat(
            betweenOrders(),
            withFurtherOrders().stream()
                .filter(plan ->
                    records.end(plan, State.FAILED, "", "Its process ended without a result."))
                .map(InterruptedPlans::sentence))
        .toList();
  }

  /**
   * Stores the result of each plan that nothing is working on any more, and returns those plans.
   */
  List<PlanRecord> end(List<PlanRecord> running, Instant now) {
    if (running.isEmpty()) {
      return List.of();
    }
    Store store = manager.context().store();
    var records = new PlanRecords(store);
    Map<String, Instant> before = RecordCodec.COMMON.map(Instant.class, store.read(IDLE));
    var idle = new LinkedHashMap<String, Instant>();
    List<PlanRecord> ended = new ArrayList<>();
    for (PlanRecord plan : manager.changing() == null ? running : List.<PlanRecord>of()) {
      Instant since = before.getOrDefault(plan.id(), now);
      RunWords words = continued(plan, store);
      if (words == null && now.isAfter(since.plus(TIMEOUT))) {
        words =
            new RunWords(
                State.FAILED,
                plan.run(),
                "The process that ran it ended without a result. To see how far it got: pivm status and pivm history",
                false);
      }
      if (words == null) {
        idle.put(plan.id(), since);
      } else if (records.end(plan, words.state(), words.run(), words.told())) {
        ended.add(records.current(plan));
      }
    }
    store.change(IDLE, _ -> RecordCodec.COMMON.json(idle));
    return List.copyOf(ended);
  }

  /**
   * Returns the result of the run that continued an update after a reboot; null if there is none.
   */
  private @Nullable RunWords continued(PlanRecord plan, Store store) {
    if (plan.run().isEmpty()) {
      return null;
    }
    Run next = null;
    for (Run run : new History(store).latestFirst()) {
      if (run.id().equals(plan.run())) {
        return next == null ? null : result(run, next);
      }
      JournalRecord.RunStarted start = run.started();
      if (start != null && start.actor().equals(AT_BOOT)) {
        next = run;
      }
    }
    return null;
  }

  private @Nullable RunWords result(Run first, Run run) {
    if (run.ended() == null) {
      return null;
    }
    List<String> failed =
        first.steps().stream().filter(Run.StepRecord::hasFailed).map(Run.StepRecord::step).toList();
    if (!failed.isEmpty()) {
      return new RunWords(
          State.FAILED,
          first.id(),
          "Before PIVM's node restarted, these steps failed: "
              + String.join(", ", failed)
              + ". To see what is left: pivm status",
          false);
    }
    boolean done =
        run.state() == RunState.DONE && manager.parts().updateAll().hosts().open().isEmpty();
    return new RunWords(
        done ? State.DONE : State.FAILED,
        run.id(),
        "The run continued after PIVM's node had restarted"
            + (done
                ? ", and has finished."
                : ", but didn't finish. To see what is left: pivm status"),
        false);
  }
}
