package pivm.engine.orders.apply;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.request.Request;

/** Finds the commit that causes a run. */
public final class CausingCommit {

  private CausingCommit() {}

  /**
   * Returns the latest commit that touched a field which the plan changes now; null if the request
   * doesn't come from commits, as for a reset.
   */
  public static @Nullable String of(PreparedPlan prepared) {
    if (!(prepared.request() instanceof Request.Reconcile request)) {
      return null;
    }
    List<Step> steps = prepared.planned().reviewed().runnable();
    Map<Integer, Change> changes = new HashMap<>();
    prepared.planned().plan().changes().forEach(change -> changes.put(change.vmid(), change));
    // If no commit touched a value, one of them has allowed the change, as "restart" does.
    for (BiPredicate<FieldSelection, Change> causes :
        List.<BiPredicate<FieldSelection, Change>>of(
            GuestValues::causes, (fields, _) -> !fields.isEmpty())) {
      for (RequestedFields.CommitPart part : request.requested().commits().reversed()) {
        for (Step step : steps) {
          Change change = step.onGuest() ? changes.get(step.vmid()) : null;
          if (change == null
              ? touches(part.fields(), step)
              : causes.test(part.fields().ofGuest(step.vmid()), change)) {
            return part.commit();
          }
        }
      }
    }
    return null;
  }

  private static boolean touches(RequestedFields fields, Step step) {
    return step.operation() instanceof ObjectOperation write
        ? !new RequestedObjects(ClusterCollections.get(write.kind().word()), fields)
            .asked(write.id())
            .isEmpty()
        : !step.onGuest() && step.operation() instanceof Work work && fields.has(work.kind());
  }
}
