package pivm.engine.rails.rule;

import java.util.List;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/** Blocks a start or restart that would fail, so that the guest isn't stopped or created for it. */
public final class StartRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    ObservedGuest guest = step.boots() ? before.predicted(step.vmid()) : null;
    if (guest == null || StartCheck.obstacle(before.inventory(), guest) == null) {
      return List.of();
    }
    // The plan itself may provide the bridge or the file.
    StartCheck.Finding obstacle = StartCheck.obstacle(before.outcome(), guest);
    ObservedGuest now = before.inventory().guest(step.vmid());
    // The storages of new disks are checked when their guest is planned.
    if (obstacle == null
        || (now == null
            && obstacle.cause() == GuestOutcome.Cause.STORAGE
            && GuestDisk.isDisk(guest.type(), obstacle.key()))) {
      return List.of();
    }
    return List.of(
        Verdict.blocked(
                Rail.PLAN,
                step.id(),
                before.subject(step),
                (now != null && now.running() ? "wouldn't start again: " : "can't start: ")
                    + obstacle.reason())
            .advising(obstacle.remedy()));
  }
}
