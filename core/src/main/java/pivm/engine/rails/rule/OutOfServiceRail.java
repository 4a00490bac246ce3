package pivm.engine.rails.rule;

import java.util.List;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/** Defers steps that would place or start a guest on a node that is out of service. */
public final class OutOfServiceRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    String node =
        step.operation() instanceof Operation.Migrate migrate
            ? migrate.target()
            : before.node(step);
    if (!before.inventory().cluster().isOutOfService(node) || !fills(step, before)) {
      return List.of();
    }
    return List.of(
        before.blocked(
            Rail.MAINTENANCE,
            step,
            "is waiting for "
                + node
                + ", which is out of service. To bring it back: pivm node maintenance "
                + node
                + " --end"));
  }

  private static boolean fills(Step step, ProjectedCluster before) {
    return switch (step.operation()) {
      case Operation.Create _, Operation.Clone _, Operation.Migrate _ -> true;
      case Operation.Start _ -> !restarts(step, before);
      case Operation.SetHa ha -> !ha.stops();
      // The maintenance switches "Start at boot" until its end.
      case Operation.Configure configure ->
          configure.set().containsKey("onboot") || configure.delete().contains("onboot");
      case Work work -> work.has(WorkDescription.Trait.STARTS_GUEST);
      default -> false;
    };
  }

  /**
   * True if this plan or an interrupted run has stopped a guest that was allowed to keep running.
   */
  private static boolean restarts(Step start, ProjectedCluster before) {
    return before.request().background().interruptedRestarts().contains(start.vmid())
        || before
            .plan()
            .stepsOf(start.vmid())
            .anyMatch(
                step -> step.operation().stopsGuest() || step.effect() == ChangeEffect.RESTART);
  }
}
