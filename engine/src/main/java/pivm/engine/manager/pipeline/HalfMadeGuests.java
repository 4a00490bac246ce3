package pivm.engine.manager.pipeline;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.backup.SnapshotRail;
import pivm.engine.run.history.History;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Finds the guests that a run has created or cloned, but not finished. They have never run, so they
 * need no more protection than they would have had in that run.
 */
record HalfMadeGuests(History history, Proxmox proxmox, Instant now) {

  /** A token may not see the tasks of others, so an older guest counts as used. */
  private static final Duration NEW = Duration.ofDays(1);

  /** Returns the VMIDs of those that the steps change. */
  Set<Integer> among(List<Step> steps, Inventory inventory) {
    return steps.stream()
        .filter(step -> SnapshotRail.changes(step.operation()))
        .map(Step::vmid)
        .distinct()
        .filter(vmid -> isHalfMade(inventory.guest(vmid)))
        .collect(Collectors.toSet());
  }

  private boolean isHalfMade(@Nullable ObservedGuest guest) {
    Instant made = guest == null || guest.running() ? null : made(guest.vmid());
    return guest != null && made != null && !mayBeUsed(guest, made);
  }

  /** Returns when the guest was made; null unless all runs since have left it unfinished. */
  private @Nullable Instant made(int vmid) {
    for (Run run : history.runsAffecting(vmid)) {
      JournalRecord.RunStarted start = run.started();
      if (start == null || start.at().plus(NEW).isBefore(now)) {
        return null;
      }
      List<JournalRecord.Intent> done =
          run.steps().stream()
              .filter(
                  step -> step.vmid() == vmid && step.ended("done") && !step.intents().isEmpty())
              .map(step -> step.intents().getLast())
              .toList();
      if (done.size() >= start.steps().stream().filter(step -> step.vmid() == vmid).count()) {
        return null;
      }
      for (JournalRecord.Intent sent : done) {
        if (sent.operation().makesGuest()) {
          return sent.operation() instanceof Operation.Create create && create.restores()
              ? null
              : sent.at();
        }
      }
    }
    return null;
  }

  private boolean mayBeUsed(ObservedGuest guest, Instant made) {
    try {
      return proxmox
          .call(
              ApiCall.get("/nodes/" + guest.node() + "/tasks")
                  .with("source", "all")
                  .with("vmid", guest.vmid())
                  .with("since", made.getEpochSecond()))
          .objects()
          .stream()
          .anyMatch(task -> !task.text("type", "").matches("(qm|vz)(create|config)|resize"));
    } catch (ProxmoxException unread) {
      return true;
    }
  }
}
