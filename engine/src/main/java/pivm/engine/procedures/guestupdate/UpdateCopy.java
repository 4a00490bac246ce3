package pivm.engine.procedures.guestupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.observe.SnapshotList;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.backup.BackupNotes;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.run.progress.CreatedBackup;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.script.GuestSession;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/**
 * The safety copy that a run made before it upgraded a guest.
 *
 * @param upgradeBegan a later snapshot belongs to another run
 */
record UpdateCopy(WorkContext context, GuestSession guest, Instant runBegan, Instant upgradeBegan) {

  /** Tolerance for clock differences between nodes. */
  static final Duration SKEW = Duration.ofMinutes(1);

  /** Reads the guest's latest safety snapshot, whichever run took it; null if there is none. */
  @Nullable SafetyCopy latestSnapshot() {
    return SafetyCopies.among(SnapshotList.read(context.proxmox(), guest.path())).latest();
  }

  /** Only the time tells for a snapshot of an early release, whose label names no run. */
  boolean isFromThisRun(SafetyCopy copy) {
    if (!copy.label().run().isEmpty()) {
      return copy.label().run().equals(context.runId());
    }
    Instant taken = copy.taken();
    return taken != null
        && !taken.isBefore(runBegan.minus(SKEW))
        && !taken.isAfter(upgradeBegan.plus(SKEW));
  }

  /**
   * Notes in the copy if no package was changed, so that a rollback passes over it and the next
   * change replaces it; or if the update has failed, so that the copy stays.
   */
  void note(PatchResult result) {
    try {
      ApiCall relabel =
          result.changedNothing()
              ? labelled(CopyPurpose.EMPTY_UPDATE)
              : result.good() ? null : labelled(CopyPurpose.FAILED_UPDATE);
      if (relabel != null) {
        context.proxmox().call(relabel);
      }
    } catch (ProxmoxException refused) {
      context.log("its safety copy is kept like that of an update: " + refused.getMessage());
    }
  }

  /** Returns the commands that end the message of a failure. Call {@link #note} first. */
  String next(PatchResult result) {
    int vmid = guest.vmid();
    if (result.outcome() == PatchResult.Outcome.NO_SPACE) {
      return "; free some space or enlarge the disk, then run: pivm update "
          + PatchOperation.kind(guest.type()).word()
          + " "
          + vmid;
    }
    if (result.good() || (result.changedNothing() && result.stillDown().isEmpty())) {
      return "";
    }
    SafetyCopies copies;
    try {
      copies = copies();
    } catch (ProxmoxException unread) {
      return "; its safety copies can't be read; to look for a way back: pivm rollback " + vmid;
    }
    SafetyCopy latest = copies.wayBack();
    boolean own =
        latest != null
            && !result.changedNothing()
            && (context.backupOf(vmid) != null
                || isFromThisRun(latest)
                || result.outcome() == PatchResult.Outcome.RESTARTED);
    SafetyCopy first = copies.beforeFailedUpdates();
    return (own ? "; to go back: pivm rollback " + vmid : "")
        + (first == null || (own && first.equals(latest))
            ? ""
            : "; to go back to %s: pivm rollback %d --to %s"
                .formatted(first.moment(), vmid, first.id()));
  }

  private SafetyCopies copies() {
    var vmids = new TreeSet<>(Set.of(guest.vmid()));
    Observer observer = context.observer();
    Inventory seen = observer.details(observer.observe(vmids), PlanningNeeds.snapshotsOf(vmids));
    if (context.backupOf(guest.vmid()) != null) {
      seen =
          observer.details(
              seen, PlanningNeeds.backupsOn(List.of(guest.node()), seen).ofGuests(vmids));
    }
    return SafetyCopies.of(guest.vmid(), seen);
  }

  private @Nullable ApiCall labelled(CopyPurpose purpose) {
    CreatedBackup created = context.backupOf(guest.vmid());
    if (created != null && created.operation() instanceof Operation.Backup backup) {
      BackupNotes notes = BackupNotes.parse(backup.notes());
      String content = "/nodes/" + guest.node() + "/storage/" + backup.storage() + "/content/";
      return notes == null || created.named() == null
          ? null
          : ApiCall.put(content + created.named()).with("notes", notes.with(purpose).text());
    }
    SafetyCopy snapshot = latestSnapshot();
    return snapshot == null || !isFromThisRun(snapshot)
        ? null
        : ApiCall.put(guest.path() + "/snapshot/" + snapshot.id() + "/config")
            .with("description", snapshot.label().with(purpose).description());
  }
}
