package pivm.engine.orders;

import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.ScheduledMaintenance;

/**
 * Lets an approved maintenance wait for its window, in place of the one that waited for its node. A
 * timer or the web page's server then starts it.
 */
public record ScheduleMaintenance(ScheduledMaintenance scheduled)
    implements Instruction<PlanRecord> {
  @Override
  public PlanRecord carryOut(ClusterManager manager) {
    return manager.maintenance().schedule().put(scheduled);
  }

  /** Answers false if nothing was scheduled for the node. */
  public record Cancel(String node) implements Instruction<Boolean> {
    @Override
    public Boolean carryOut(ClusterManager manager) {
      return manager.maintenance().schedule().cancel(node);
    }
  }
}
