package pivm.engine.rails.rule;

import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/**
 * Keeps the work on a node from beginning if one of the guests that it moves, stops or starts has a
 * stale lock. The guest's own step would fail half-way through that work.
 */
public final class DrainLockRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    List<Step> steps = before.request().plan().steps();
    var stale = before.request().background().staleLocks();
    if (stale.isEmpty() || !begins(step, steps)) {
      return List.of();
    }
    // Guests that an update has moved away return as far as they can.
    boolean returns = step.operation() instanceof MaintenanceOperation.BringBack;
    return steps.stream()
        .flatMap(one ->
            one.operation() instanceof DrainOperation.OfGuest part
                    && part.node().equals(step.node())
                    && part.action().empties() != returns
                    && stale.contains(part.guest())
                ? Stream.ofNullable(before.inventory().guest(part.guest()))
                : Stream.<ObservedGuest>empty())
        .map(guest -> LockRail.blockedByStale(step, guest))
        .toList();
  }

  private static boolean begins(Step step, List<Step> steps) {
    // Only a few steps of each node search the plan, however many guests it has.
    return isOfNode(step)
        && steps.stream()
            .filter(one -> isOfNode(one) && one.node().equals(step.node()))
            .findFirst()
            .filter(first -> first.id().equals(step.id()))
            .isPresent();
  }

  private static boolean isOfNode(Step step) {
    return step.operation() instanceof MaintenanceOperation
        || step.operation() instanceof HostOperation;
  }
}
