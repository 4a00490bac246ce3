package pivm.engine.rebuild;

import java.util.List;
import java.util.SortedSet;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.Observer;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;

/** Runs the requests of a rebuild, and keeps its record. */
final class Stages {
  private final ClusterManager manager;
  private final RebuildClient client;
  private RebuildRecord record;

  Stages(ClusterManager manager, RebuildClient client, RebuildRecord record) {
    this.manager = manager;
    this.client = client;
    this.record = record;
  }

  ClusterManager manager() {
    return manager;
  }

  RebuildRecord record() {
    return record;
  }

  void keep(RebuildRecord next) {
    next.write(manager.context().store());
    record = next;
  }

  void keep(List<LostGuest> changed) {
    keep(record.with(changed));
  }

  Inventory observe(SortedSet<Integer> vmids) {
    Observer observer = manager.context().observer();
    return observer.details(observer.observe(vmids), PlanningNeeds.power(vmids));
  }

  /** Waits for the tasks of a killed run, and removes the guests that they left half restored. */
  void settle() throws InterruptedException {
    manager.settle(client.following(manager, Request.Reconcile.usual()));
  }

  /**
   * @throws PivmException if the run was interrupted, or the result of a step is unknown
   */
  StageResult apply(String title, Request request) throws InterruptedException {
    var approver =
        new StageApprover(
            client.following(manager, request),
            record.vmids(one -> one.state() != LostGuest.State.KEPT),
            record.vmids(one -> one.state() == LostGuest.State.KEPT),
            () -> client.stage(title));
    ApplyOutcome outcome = manager.apply(request, List.of(), approver);
    RunResult run = outcome.run();
    if (run != null && (run.interrupted() || run.count(StepStatus.UNSETTLED) > 0)) {
      throw new PivmException(
          ExitCode.PARTLY_DONE,
          "The rebuild was interrupted. To continue: " + manager.workspace().command("rebuild"));
    }
    // What is left is the rebuild's to continue: on its own, the request would skip the order.
    manager.context().requests().endWork(outcome.plan().id());
    return new StageResult(outcome);
  }
}
