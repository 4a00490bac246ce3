package pivm.engine.plan;

import java.util.SortedSet;
import java.util.TreeSet;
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
 */
public final class PatchRenewal implements PlanRenewal {
  private final ContainerPatching patching;
  private final Observer observer;
  private final Prepared before;
  private final Planner planner;
  private final Consumer<SortedSet<Integer>> onOvertaken;

  /**
   * Plans and reviews the container updates from the prepared data, reusing the answers given for
   * the previous plan.
   */
  @FunctionalInterface
  public interface Planner {
    PlanningResult plan(Prepared prepared, PlanningResult approved) throws InterruptedException;
  }

  /**
   * @param before the preparation that the plan was made from
   * @param onOvertaken receives the containers that another run has changed
   */
  public PatchRenewal(
      ContainerPatching patching,
      Observer observer,
      Prepared before,
      Planner planner,
      Consumer<SortedSet<Integer>> onOvertaken) {
    this.patching = patching;
    this.observer = observer;
    this.before = before;
    this.planner = planner;
    this.onOvertaken = onOvertaken;
  }

  @Override
  public PlanningResult renew(PlanningResult approved) throws InterruptedException {
    var planned = new TreeSet<Integer>();
    approved.plan().steps().stream()
        .filter(Step::onGuest)
        .forEach(step -> planned.add(step.vmid()));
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
