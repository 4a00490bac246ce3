package pivm.engine.rails.rule;

import java.util.List;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FormerGuestRecord;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.GuestType;

/**
 * Keeps the entry of a guest that was lost with its cluster from taking over another guest with its
 * VMID.
 */
public final class ReusedVmidRail implements RailRule {
  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    int vmid = step.vmid();
    ObservedGuest present = before.request().inventory().guest(vmid);
    DesiredGuest entry = before.request().desired().guest(vmid);
    if (present == null
        || entry == null
        || !before
            .request()
            .background()
            .former()
            .getOrDefault(vmid, FormerGuestRecord.UNKNOWN)
            .lost()
        || before.plan().steps().stream().noneMatch(one -> one.vmid() == vmid && renames(one))) {
      return List.of();
    }
    String rename =
        present.type().command()
            + " set "
            + vmid
            + (present.type() == GuestType.LXC ? " --hostname " : " --name ")
            + entry.hostname();
    return List.of(
        Verdict.blocked(
                Rail.DECISION,
                step.id(),
                present.subject(),
                "has the VMID of " + entry.hostname() + ", which was lost with the former cluster")
            .advising(
                "delete that entry (pivm guest restore "
                    + vmid
                    + " --as next brings its backup back), or hand this guest over to it on its node: "
                    + rename));
  }

  public static boolean renames(Step step) {
    return step.operation() instanceof Operation.Configure change
        && (change.set().containsKey("name") || change.set().containsKey("hostname"));
  }
}
