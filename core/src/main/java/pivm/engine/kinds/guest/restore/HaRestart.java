package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;

/**
 * Starts a guest that is off although HA is told to run it. HA only leaves its error state if the
 * resource is disabled (pve-ha-manager, src/PVE/HA/Manager.pm {@code next_state_error}).
 */
public final class HaRestart {
  private HaRestart() {}

  private static boolean hasFailed(ObservedGuest guest, Inventory inventory) {
    HaManager manager = inventory.hosting().ha();
    return manager != null
        && manager.failed().contains(OperationCalls.serviceId(guest.type(), guest.vmid()));
  }

  /**
   * Starts the guest after its other steps. A failed resource is disabled before them.
   *
   * @param former the guest as the plan leaves it
   */
  public static Plan in(Plan plan, ObservedGuest former, Inventory inventory) {
    int vmid = former.vmid();
    ObservedGuest now = Objects.requireNonNull(inventory.guest(vmid));
    if (plan.obstacles().stream().anyMatch(one -> Objects.equals(one.vmid(), vmid))) {
      return plan;
    }
    Plan whole =
        plan.hasStep(step -> step.vmid() == vmid)
            ? plan
            : Planner.together(List.of(plan, new GuestActionPlanner.Start().plan(now, inventory)));
    var disabled = new HighAvailability("disabled", null, null, null, List.of());
    Step reset =
        step("ha-reset", new Operation.SetHa(now.type(), vmid, disabled, true), now.node(), 0);
    List<Step> steps = new ArrayList<>(whole.steps());
    boolean failed = hasFailed(now, inventory);
    if (failed) {
      steps.replaceAll(step -> step.vmid() == vmid ? step.requiring(List.of(reset.id())) : step);
      steps.addFirst(reset);
    }
    List<Step> own = steps.stream().filter(step -> step.vmid() == vmid).toList();
    // A change of HA's state is only a request, while a start waits for the result.
    if (own.stream().noneMatch(step -> step.operation() instanceof Operation.Start)) {
      steps.add(
          step("start", new Operation.Start(now.type(), vmid), former.node(), now.maxMemory())
              .requiring(own.stream().map(Step::id).toList()));
    }
    return Planner.revised(
        whole,
        whole.changes().stream()
            .map(one -> Objects.equals(one.vmid(), vmid) ? starting(one, failed) : one)
            .toList(),
        steps);
  }

  private static Step step(String name, Operation.Call call, String node, long memory) {
    return new Step(call.vmid() + "/" + name, List.of(), call, node).withMemory(memory);
  }

  private static Change starting(Change change, boolean failed) {
    Change whole =
        change.fields().stream().anyMatch(field -> field.path().equals(GuestValues.POWER))
            ? change
            : change.with(new FieldChange(GuestValues.POWER, "stopped", "running"));
    return whole.withMomentary(
        failed ? "HA has given up on it, so its HA resource is disabled first" : null);
  }
}
