package pivm.engine.plan;

import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.guestupdate.PatchScope;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.request.Request;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;

/**
 * A combined update, which updates guests and nodes in one run. Guests are upgraded first, then the
 * nodes. Containers that weren't already restarted by a migration are restarted last.
 *
 * <p>Only the update's start time is stored, and whether it includes all VMs. The results recorded
 * for guests and nodes since that time show what remains to be done.
 */
public record UpdateAllRun(Store store, ContainerPatching patching, HostUpdate hosts) {
  private static final String DOCUMENT = "updates/all";
  private static final int NODES = ContainerPatching.LAST_RESTARTS - 1;
  private static final String SNAPSHOTS =
      "a guest that moves loses the snapshot from its update if its storage can't migrate snapshots";

  private record Start(@Nullable Instant began, @Nullable Boolean allVms) {}

  /**
   * Returns the time at which the last update of guests and nodes was started from this machine;
   * null if there was none.
   */
  public @Nullable Instant began() {
    return start().began();
  }

  private Start start() {
    return RecordCodec.COMMON.read(Start.class, store.read(DOCUMENT).asObject());
  }

  void begin(Request.UpdateAll request, Instant now) {
    store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(new Start(now, request.allVms())));
  }

  /**
   * Returns the guests to work on. A continued update skips what the last update has done.
   *
   * @param spare true to skip guests that another run has just patched
   * @throws PivmException if a continuation asks for more VMs than the update that it continues
   */
  public PatchScope scope(Request.UpdateAll request, boolean spare, Instant now) {
    Start start = request.goesOn() ? start() : new Start(null, request.allVms());
    if (request.allVms() != null && start.allVms() == null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "The last update didn't include all VMs, so its continuation can't either. Run it without --all-vms.");
    }
    Instant since = start.began();
    var earlier = new TreeMap<Integer, Boolean>();
    boolean reached = false;
    if (since != null) {
      for (GuestType type : GuestType.values()) {
        patching
            .last(type, since, now)
            .objects()
            .forEach(one -> earlier.put((int) one.integer("vmid", 0), one.flag("good")));
      }
      reached = !hosts.last(since, now).elements().isEmpty();
    }
    return new PatchScope(
        EnumSet.allOf(GuestType.class),
        new TreeSet<>(),
        spare,
        reached ? PatchScope.Stage.AFTER_NODES : PatchScope.Stage.BEFORE_NODES,
        earlier,
        start.allVms() != null);
  }

  /** Combines the plans. The nodes are updated even if a guest's update fails. */
  public static Plan together(Plan guests, Plan nodes) {
    Plan later = nodes.withSteps(nodes.steps().stream().map(step -> step.inStage(NODES)).toList());
    boolean drains =
        nodes.steps().stream().anyMatch(step -> step.operation() instanceof HostOperation.Drain);
    if (drains && !guests.steps().isEmpty()) {
      later =
          later.withChanges(
              later.changes().stream().map(change -> change.withMomentary(SNAPSHOTS)).toList());
    }
    return Planner.together(List.of(guests, later)).covering(guests.coverage());
  }
}
