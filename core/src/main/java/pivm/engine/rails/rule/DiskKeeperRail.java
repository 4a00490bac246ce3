package pivm.engine.rails.rule;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/**
 * Blocks changes to a guest whose re-creation or restore was interrupted, because its data disks
 * are still unused, or attached to another guest. Applying its manifest would create new, empty
 * disks and start the guest with them.
 */
public final class DiskKeeperRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    int vmid = step.vmid();
    ObservedGuest keeper = DiskKeeper.of(vmid, before.request().inventory());
    if (keeper == null || before.request().named().contains(vmid)) {
      return before.request().background().halfRestored().contains(vmid)
              && goesOnWithoutDisks(step, before)
          ? List.of(
              before
                  .blocked(Rail.DECISION, step, "was only partly restored, and still lacks disks")
                  .advising(toFinishRestore(before.request().inventory().guest(vmid))))
          : List.of();
    }
    boolean restore = DiskKeeper.isInRestore(keeper);
    return List.of(
        before
            .blocked(
                Rail.DECISION,
                step,
                "was only partly "
                    + (restore ? "restored" : "re-created")
                    + ", and its data disks are in "
                    + keeper.subject())
            .advising(
                restore
                    ? Advice.command(
                        "run pivm resume first, or restore it again", "pivm guest restore " + vmid)
                    : Advice.command(
                        "finish the re-creation first", "pivm guest recreate " + vmid)));
  }

  private static boolean goesOnWithoutDisks(Step step, ProjectedCluster before) {
    int vmid = step.vmid();
    ObservedGuest keeper = DiskKeeper.of(vmid, before.request().inventory());
    return (step.operation() instanceof Operation.Configure || step.starts(before.predicted(vmid)))
        && before.plan().steps().stream()
            .noneMatch(one ->
                (one.vmid() == vmid && one.operation().makesGuest())
                    || one.id().equals(vmid + "/" + Step.ATTACH)
                    || (keeper != null && one.vmid() == keeper.vmid()));
  }

  private static Advice toFinishRestore(@Nullable ObservedGuest guest) {
    return guest != null && guest.isRemnant()
        ? Advice.command(
            "restore it again, if need be with another --backup",
            "pivm guest restore " + guest.vmid())
        : Advice.command("restore it again, or finish that restore", "pivm resume");
  }
}
