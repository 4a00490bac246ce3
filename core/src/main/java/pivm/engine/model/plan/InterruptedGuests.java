package pivm.engine.model.plan;

import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;

/**
 * Determines whose services a step interrupts. A plan shows a pre-flight check for each of them.
 */
public final class InterruptedGuests {

  /** Returns the VMIDs of the guests that stop, restart or pause if they are running. */
  public static SortedSet<Integer> by(Collection<Step> steps) {
    var vmids = new TreeSet<Integer>();
    steps.forEach(step -> vmids.addAll(by(step)));
    return vmids;
  }

  private static List<Integer> by(Step step) {
    return switch (step.operation()) {
      case DrainOperation.OfGuest one -> one.interrupts() ? List.of(one.guest()) : List.of();
      // Nobody reads the plan of an unattended shutdown, and its battery is running out.
      case PowerOperation.BeginShutdown begin -> begin.unattended() ? List.of() : begin.guests();
      default -> stopsItsGuest(step) ? List.of(step.vmid()) : List.of();
    };
  }

  private static boolean stopsItsGuest(Step step) {
    return switch (step.operation()) {
      case Operation.Destroy _, Operation.Rollback _ -> true;
      case Operation.Create create -> create.overwrites();
      case Operation.SetHa ha -> ha.stops();
      case Work work -> work.has(WorkDescription.Trait.RESTARTS_GUEST);
      default -> step.operation().power().beginsDowntime() || step.effect() == ChangeEffect.PAUSE;
    };
  }

  private InterruptedGuests() {}
}
