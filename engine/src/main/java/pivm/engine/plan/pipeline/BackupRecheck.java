package pivm.engine.plan.pipeline;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepId;
import pivm.engine.observe.SavedConfig;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.proxmox.Proxmox;

/**
 * Opens the backup to restore again once its guest is off. The guest may serve or route to the
 * backup's storage, which nothing shows beforehand if its addresses are unknown.
 */
final class BackupRecheck {
  private BackupRecheck() {}

  /** Returns the refusal of a step that makes way for an unreadable backup; otherwise null. */
  static @Nullable Verdict before(Step step, Plan plan, Proxmox proxmox) {
    for (Step restore : plan.steps()) {
      if (restore.operation() instanceof Operation.Create create
          && create.vmid() == step.vmid()
          && create.restores()
          && makesWay(step, plan)) {
        String backup = Objects.requireNonNull(create.backup());
        // Disks that have gone to sleep may miss the first read.
        if (IntStream.range(0, 2)
            .allMatch(
                _ -> SavedConfig.in(proxmox, backup, create.type(), restore.node()) == null)) {
          return Rail.DESTRUCTIVE.blocks(
              step,
              backup
                  + " can't be read now that the guest is off; if its storage depends on the guest, restore it as a new guest with --as next, or from a backup elsewhere");
        }
      }
    }
    return null;
  }

  private static boolean makesWay(Step step, Plan plan) {
    List<StepId> ids = plan.steps().stream().map(Step::stepId).toList();
    // One look is enough, before the first step that can't be taken back.
    return RestartSteps.whileIntact(step.vmid(), ids).stream()
        .filter(one -> one.vmid() == step.vmid() && !one.is(Operation.Backup.class))
        .limit(1)
        .anyMatch(step.stepId()::equals);
  }
}
