package pivm.engine.plan.stored;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.rails.Answer;
import pivm.engine.request.Request;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;

/**
 * The scheduled plans that empty a node or bring it back in the maintenance window, at most one per
 * node.
 */
public record MaintenanceSchedule(Store store, TimeSource time) {

  private Stream<PlanRecord> plans() {
    return new PlanRecords(store)
        .all().stream()
            .filter(plan -> ScheduledMaintenance.of(plan) != null && !plan.isExpired(time.now()));
  }

  /** Returns the maintenance that is waiting, and the maintenance that didn't start. */
  public List<ScheduledMaintenance> all() {
    return plans().map(ScheduledMaintenance::of).filter(Objects::nonNull).toList();
  }

  /** Returns null if nothing is scheduled for the node. */
  public @Nullable ScheduledMaintenance of(String node) {
    return all().stream().filter(one -> one.request().node().equals(node)).findFirst().orElse(null);
  }

  /** Schedules maintenance for a node, replacing any that was scheduled for that node before. */
  public PlanRecord put(ScheduledMaintenance scheduled) {
    remove(scheduled.request().node());
    return new PlanRecords(store).keep(scheduled.plan(time.now()));
  }

  private boolean remove(String node) {
    return plans()
            .filter(plan ->
                plan.asked().request() instanceof Request.Maintenance one
                    && one.node().equals(node))
            .filter(new PlanRecords(store)::remove)
            .count()
        > 0;
  }

  /**
   * Removes a node's scheduled maintenance and its approval; returns false if nothing is scheduled
   * for the node.
   */
  public boolean cancel(String node) {
    if (!remove(node)) {
      return false;
    }
    var answers = new AnswerStore(store);
    List<String> steps =
        List.of(MaintenanceOperation.stepId(node, false), MaintenanceOperation.stepId(node, true));
    answers.forget(
        answers.approvals().stream()
            .map(Answer::question)
            .filter(question -> !Collections.disjoint(question.steps(), steps))
            .toList());
    return true;
  }
}
