package pivm.engine.kinds.containerupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.containerupdate.PatchResult.Outcome;
import pivm.engine.kinds.script.GuestSession;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * Rolls a guest back to the snapshot that this run took before the upgrade. Older snapshots are
 * never used, because rolling back to one would discard the changes made after it was taken.
 */
final class PatchUndo {
  /** Tolerance for clock differences between nodes. */
  private static final Duration SKEW = Duration.ofMinutes(1);

  static final String MARK = "rolling back to the snapshot";

  private final WorkContext context;
  private final GuestSession guest;
  private final Instant from;
  private final Instant until;

  /**
   * @param runBegan start time of the run
   * @param upgradeBegan start time of the upgrade; a later snapshot belongs to another run
   */
  PatchUndo(WorkContext context, GuestSession guest, Instant runBegan, Instant upgradeBegan) {
    this.context = context;
    this.guest = guest;
    this.from = runBegan.minus(SKEW);
    this.until = upgradeBegan.plus(SKEW);
  }

  /** Rolls the guest back and returns a message about the result. */
  String run(boolean start) {
    try {
      String missing = missing();
      if (missing != null) {
        return "not rolled back: " + missing;
      }
      context.mark(MARK);
      String path = guest.path() + "/snapshot/" + OwnSnapshot.NAME + "/rollback";
      TaskEnd end = guest.task(ApiCall.post(path).with("start", start));
      return words(end);
    } catch (ProxmoxException refused) {
      return "the rollback failed: " + refused.getMessage();
    }
  }

  static String words(TaskEnd end) {
    return end.ok()
        ? "rolled back to " + OwnSnapshot.NAME + " from this run"
        : "the rollback failed: " + end.exitStatus();
  }

  /** Adds the outcome of the rollback to the result of a failed upgrade. */
  static PatchResult withRollback(PatchResult result, String rollbackMessage) {
    Outcome outcome = result.outcome() == Outcome.UPGRADED ? Outcome.UNHEALTHY : result.outcome();
    return result.with(outcome, result.message() + "; " + rollbackMessage);
  }

  /**
   * Returns the rollback task that was active when the run was interrupted; null if none had
   * started.
   */
  static @Nullable Upid begun(CutOff cutOff, GuestSession guest, WorkContext context) {
    // pve-container, src/PVE/API2/LXC/Snapshot.pm; qemu-server, src/PVE/API2/Qemu.pm
    String task = guest.type() == GuestType.LXC ? "vzrollback" : "qmrollback";
    Upid known = cutOff.task();
    if (known != null && known.type().equals(task)) {
      return known;
    }
    Instant since = context.clockOf(guest.node(), cutOff.begun()).minus(SKEW);
    return context
        .proxmox()
        .call(
            ApiCall.get("/nodes/" + guest.node() + "/tasks")
                .with("source", "all")
                .with("vmid", guest.vmid())
                .with("typefilter", task)
                .with("since", since.getEpochSecond()))
        .objects()
        .stream()
        .map(entry -> Upid.parse(entry.text("upid")))
        .filter(Objects::nonNull)
        .max(Comparator.comparing(Upid::startTime))
        .orElse(null);
  }

  private @Nullable String missing() {
    for (Json.Obj one : context.proxmox().call(ApiCall.get(guest.path() + "/snapshot")).objects()) {
      if (OwnSnapshot.NAME.equals(one.text("name"))) {
        boolean ours = one.text("description", "").startsWith(OwnSnapshot.MARK);
        Instant taken = Instant.ofEpochSecond(one.integer("snaptime", 0));
        return ours && !taken.isBefore(from) && !taken.isAfter(until)
            ? null
            : "its snapshot " + OwnSnapshot.NAME + " is not from this run";
      }
    }
    return "it has no snapshot from this run";
  }
}
