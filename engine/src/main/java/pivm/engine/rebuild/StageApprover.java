package pivm.engine.rebuild;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.OwnLogin;
import pivm.engine.kinds.datacenter.access.PermissionId;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Answer;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;

/**
 * Answers a stage's questions for the person who has confirmed the rebuild. That confirmation
 * covers putting back what was lost. It doesn't cover removing anything, or touching other guests.
 *
 * @param own the guests that the rebuild brings back
 * @param taken the lost guests' VMIDs that other guests have now
 */
record StageApprover(ApplyClient person, Set<Integer> own, Set<Integer> taken, Runnable announce)
    implements ApplyClient {
  @Override
  public PlanDecision decide(PreparedPlan prepared) {
    PlanningResult planned = prepared.planned();
    var leftOut = new TreeSet<String>();
    planned.plan().steps().stream()
        .filter(step -> !isCovered(step))
        .forEach(step -> leftOut.add(step.id()));
    ReviewedPlan reviewed = planned.without(leftOut).reviewed();
    List<Answer> answers =
        Stream.concat(
                reviewed.singleConfirmations().stream(), reviewed.openConfirmations().stream())
            .distinct()
            .filter(question -> !question.takesName())
            .map(Answer::now)
            .toList();
    boolean nothing =
        !reviewed.plan().steps().isEmpty() && reviewed.runnable().isEmpty() && answers.isEmpty();
    return reviewed.stopped() || nothing
        ? new PlanDecision.Cancel()
        : new PlanDecision.Run(answers, leftOut);
  }

  private boolean isCovered(Step step) {
    Operation operation = step.operation();
    return switch (operation) {
      case RebuildOperation _ -> true;
      case ObjectOperation write ->
          (write.action() != ChangeAction.DESTROY || isOfSystem(write))
              && !taken.contains(guestOf(write));
      case Operation.Create create -> create.restores() && !create.overwrites();
      default ->
          !operation.makesGuest()
              && !operation.destroysGuest()
              && (!step.onGuest() || own.contains(step.vmid()));
    };
  }

  /** A reinstalled node has again what its entries once took out. */
  private static boolean isOfSystem(ObjectOperation write) {
    return SystemRows.ALL.stream().anyMatch(row -> row.kind().equals(write.kind()));
  }

  /** Returns 0 unless the object belongs to one guest. */
  private static int guestOf(ObjectOperation write) {
    if (write.kind().equals(PermissionRows.PERMISSIONS.kind())) {
      return AccessPaths.vmid(PermissionId.of(write.id()).target());
    }
    return write.kind().equals(HaRows.REPLICATION_JOBS.kind())
        ? ReplicationJob.guestOf(write.id())
        : 0;
  }

  @Override
  public void settled(List<RunResumer.Report> reports) {
    person.settled(reports);
  }

  @Override
  public @Nullable OwnLogin login(LoginNeed need) {
    return person.login(need);
  }

  @Override
  public void begins(PreparedPlan approved) {
    if (!approved.planned().plan().steps().isEmpty()) {
      announce.run();
    }
    person.begins(approved);
  }

  @Override
  public ProgressListener follow(StopSignal stop) {
    return person.follow(stop);
  }
}
