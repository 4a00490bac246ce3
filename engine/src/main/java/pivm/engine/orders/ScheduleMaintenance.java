package pivm.engine.orders;

import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.stored.MaintenanceSchedule;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.ScheduledMaintenance;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;

/**
 * Lets an approved maintenance wait for its window, in place of the one that waited for its node. A
 * timer or the web page's server then starts it.
 */
public record ScheduleMaintenance(ScheduledMaintenance scheduled)
    implements RecordChange<PlanRecord> {
  @Override
  public PlanRecord write(Store store, ClusterBooks books) {
    return new MaintenanceSchedule(store, TimeSource.system()).put(scheduled);
  }

  /** Answers false if nothing was scheduled for the node. */
  public record Cancel(String node) implements RecordChange<Boolean> {
    @Override
    public Boolean write(Store store, ClusterBooks books) {
      return new MaintenanceSchedule(store, TimeSource.system()).cancel(node);
    }
  }
}
