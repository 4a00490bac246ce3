package pivm.engine.procedures.guestupdate;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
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
    return SafetyCopies.among(
            SnapshotList.of(context.proxmox().call(ApiCall.get(guest.path() + "/snapshot"))))
        .latest();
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
   * change replaces it.
   */
  void note(PatchResult result) {
    try {
      ApiCall relabel = result.changedNothing() ? asEmpty() : null;
      if (relabel != null) {
        context.proxmox().call(relabel);
      }
    } catch (ProxmoxException refused) {
      context.log("its safety copy is kept like that of an update: " + refused.getMessage());
    }
  }

  private @Nullable ApiCall asEmpty() {
    CreatedBackup created = context.backupOf(guest.vmid());
    if (created != null && created.operation() instanceof Operation.Backup backup) {
      BackupNotes notes = BackupNotes.parse(backup.notes());
      String content = "/nodes/" + guest.node() + "/storage/" + backup.storage() + "/content/";
      return notes == null || created.named() == null
          ? null
          : ApiCall.put(content + created.named())
              .with("notes", notes.with(CopyPurpose.EMPTY_UPDATE).text());
    }
    SafetyCopy snapshot = latestSnapshot();
    return snapshot == null || !isFromThisRun(snapshot)
        ? null
        : ApiCall.put(guest.path() + "/snapshot/" + snapshot.id() + "/config")
            .with("description", snapshot.label().with(CopyPurpose.EMPTY_UPDATE).description());
  }
}
