package pivm.engine.plan;

import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.observe.KindObserver;
import pivm.engine.request.Request;
import pivm.engine.run.work.OperationWorker;

/**
 * The planner and worker for a kind of resource other than guests.
 *
 * @param worker carries out its operations
 */
record PlannedKind(ResourceKind<?> kind, Planning planning, OperationWorker worker) {

  /** Prepares the comparison of a kind with the cluster. */
  @FunctionalInterface
  interface Planning {
    /** Returns null if nothing has to be compared. */
    @Nullable KindObserver observer(Request.Reconcile request, DeclaredResources declared);
  }
}
