package pivm.engine.orders;

import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.snapshots.SnapshotRound;
import pivm.engine.request.Request;
import pivm.engine.run.follow.StopSignal;
import pivm.proxmox.ProxmoxException;

/**
 * One round of scheduled snapshots, by a timer, the server or the git agent. A failure is only a
 * warning, since the next round tries again, and a schedule that stays behind is a trouble. The
 * result is false if no entry has a schedule.
 *
 * @param seen a fresh inventory, which saves calls; null if there is none
 * @param ofCommit true if the manifests are the applied commit's. No others count on a cluster that
 *     follows git
 */
public record KeepSnapshots(@Nullable Inventory seen, boolean ofCommit, StopSignal stop)
    implements Instruction<Boolean> {

  /** Of the timers' applies, only that of all guests has a round. */
  public static Instruction<Boolean> after(Request request, ApplyOutcome outcome, StopSignal stop) {
    if (request instanceof Request.Reconcile all
        && all.resources().contains(ResourceKinds.GUESTS)
        && all.guests().isEmpty()) {
      return new KeepSnapshots(
          outcome.run() == null ? outcome.prepared().planned().inventory() : null, false, stop);
    }
    return _ -> false;
  }

  @Override
  public Boolean carryOut(ClusterManager manager) throws InterruptedException {
    try {
      DesiredState declared = manager.declared().guests();
      if (SnapshotRound.scheduled(declared).isEmpty()) {
        return false;
      }
      var round =
          new SnapshotRound(
              manager.context(), declared, manager.workspace().settings().healthLimits(), stop);
      if (round.findDue(seen) && (ofCommit || manager.source() == null)) {
        round.run();
      }
    } catch (PivmException | ProxmoxException | UncheckedIOException later) {
      manager
          .workspace()
          .remark("warning: scheduled snapshots have to wait: " + later.getMessage());
    }
    return true;
  }
}
