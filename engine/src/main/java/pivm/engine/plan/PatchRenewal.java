package pivm.engine.plan;

import java.util.SortedSet;
import java.util.function.Consumer;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.Observer;
import pivm.engine.plan.result.PlanRenewal;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.guestupdate.ContainerPatching.Prepared;

/**
 * Revises the plan if another run has changed some of its containers in the meantime. Packages that
 * are already updated are left out, and the other run's snapshot is kept.
 *
 * @param before the preparation that the plan was made from
 * @param onOvertaken receives the containers that another run has changed
 */
public record PatchRenewal(
    ContainerPatching patching,
    Observer observer,
    Prepared before,
    PatchRenewal.Planner planner,
    Consumer<SortedSet<Integer>> onOvertaken)
    implements PlanRenewal {

  /**
   * Plans and reviews the container updates from the prepared data, reusing the answers given for
   * the previous plan.
   */
  @FunctionalInterface
  public interface Planner {
    PlanningResult plan(Prepared prepared, PlanningResult approved) throws InterruptedException;
  }

  @Override
  public PlanningResult renew(PlanningResult approved) throws InterruptedException {
    SortedSet<Integer> planned = approved.plan().ofSteps(Step::onGuest, Step::vmid);
    Inventory now = observer.details(approved.inventory(), PlanningNeeds.snapshotsOf(planned));
    SortedSet<Integer> overtaken =
        ContainerPatching.overtaken(approved.plan(), approved.inventory(), now);
    if (overtaken.isEmpty()) {
      return approved;
    }
    onOvertaken.accept(overtaken);
    return planner.plan(patching.again(observer, before, planned, overtaken), approved);
  }
}
