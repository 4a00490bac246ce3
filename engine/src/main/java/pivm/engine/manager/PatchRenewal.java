package pivm.engine.manager;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import pivm.engine.kinds.containerupdate.ContainerPatching;
import pivm.engine.kinds.containerupdate.ContainerPatching.Prepared;
import pivm.engine.manager.pipeline.PlanRenewal;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.Observer;

/**
 * Revises the plan if another run has changed some of its containers in the meantime. Packages that
 * are already updated are left out, and the other run's snapshot is kept.
 */
public final class PatchRenewal implements PlanRenewal {
  private final ContainerPatching patching;
  private final Observer observer;
  private final Prepared before;
  private final Planning planning;
  private final Consumer<SortedSet<Integer>> told;

  /**
   * Plans and reviews the container updates from the prepared data, reusing the answers given for
   * the previous plan.
   */
  @FunctionalInterface
  public interface Planning {
    PlanningResult plan(Prepared prepared, PlanningResult agreed) throws InterruptedException;
  }

  /**
   * @param before the preparation that the plan was made from
   * @param told receives the containers that another run has changed
   */
  public PatchRenewal(
      ContainerPatching patching,
      Observer observer,
      Prepared before,
      Planning planning,
      Consumer<SortedSet<Integer>> told) {
    this.patching = patching;
    this.observer = observer;
    this.before = before;
    this.planning = planning;
    this.told = told;
  }

  @Override
  public PlanningResult renew(PlanningResult agreed) throws InterruptedException {
    var planned = new TreeSet<Integer>();
    agreed.plan().steps().stream().filter(Step::onGuest).forEach(step -> planned.add(step.vmid()));
    Inventory now = observer.details(agreed.inventory(), PlanningNeeds.snapshotsOf(planned));
    SortedSet<Integer> overtaken =
        ContainerPatching.overtaken(agreed.plan(), agreed.inventory(), now);
    if (overtaken.isEmpty()) {
      return agreed;
    }
    told.accept(overtaken);
    return planning.plan(patching.again(observer, before, planned, overtaken), agreed);
  }
}
