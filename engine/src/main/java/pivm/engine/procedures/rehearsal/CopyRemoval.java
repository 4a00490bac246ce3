package pivm.engine.procedures.rehearsal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.Operation;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;

/** Removes copies. This is the only rehearsal code that stops or destroys a guest. */
record CopyRemoval(WorkContext context, GuestUnlocker unlocker) {

  /** A backup job that covers all guests may have started to back up the copy. */
  private static final Duration LOCK_WAIT = Duration.ofMinutes(10);

  /**
   * Removes a copy that this step has just restored, whatever network it is on.
   *
   * @return why the copy couldn't be removed; null if it is gone
   */
  @Nullable String own(GuestLocation copy) {
    ObservedGuest guest = idle(copy);
    return guest == null || !CopyMark.isOn(guest) ? null : remove(guest);
  }

  /**
   * Removes a copy left by an earlier run, unless someone has started using it.
   *
   * @param restore the last task that this run is known to have started; null if none is known
   * @return why the copy couldn't be removed; null if it is gone
   */
  @Nullable String left(GuestLocation copy, @Nullable Upid restore) {
    ObservedGuest guest = idle(copy);
    if (guest == null) {
      return null;
    }
    if (restore != null && isCutOff(guest, restore)) {
      return unlocker.unlock(guest.node(), guest.type(), guest.vmid())
          ? remove(guest)
          : guest.subject() + " is left over from an interrupted restore and can't be unlocked";
    }
    String reason = CopyMark.reasonToKeep(guest);
    return reason == null ? remove(guest) : guest.subject() + " is left alone, because " + reason;
  }

  /**
   * Proxmox doesn't write a copy's tags and description until the end of the restore. So if PIVM's
   * restore was aborted, a guest that is still locked is treated as PIVM's copy, unless another
   * task has used the VMID since then.
   */
  private boolean isCutOff(ObservedGuest guest, Upid restore) {
    if (!"create".equals(guest.lock())
        || !restore.type().endsWith("restore")
        || !restore.id().equals(Integer.toString(guest.vmid()))
        || !restore.node().equals(guest.node())) {
      return false;
    }
    TaskQuery later = TaskQuery.all(guest.node()).guest(guest.vmid()).since(restore.startTime());
    return later.read(context.proxmox()).stream().allMatch(task -> restore.equals(task.upid()));
  }

  /**
   * Waits until no task is working on the guest, then reads the guest's state. A restore continues
   * even if PIVM is killed.
   */
  private @Nullable ObservedGuest idle(GuestLocation copy) {
    @Nullable ObservedGuest[] guest = {null};
    context.await(
        Wait.upTo(LOCK_WAIT).extendedWhile(() -> guest[0] != null && guest[0].isBeingCreated()),
        () -> {
          boolean busy =
              TaskQuery.active(copy.node()).guest(copy.vmid()).running(context.proxmox()).stream()
                  .anyMatch(task -> !task.type().endsWith("proxy"));
          ObservedGuest now = context.observer().guest(copy);
          guest[0] = now;
          return now != null && (busy || "backup".equals(now.lock()))
              ? "a task is running on " + now.subject()
              : null;
        });
    return guest[0];
  }

  private @Nullable String remove(ObservedGuest guest) {
    List<Operation.Call> calls = new ArrayList<>();
    if (guest.power() != PowerState.STOPPED) {
      calls.add(new Operation.Stop(guest.type(), guest.vmid()));
    }
    calls.add(new Operation.Destroy(guest.type(), guest.vmid()));
    String problem = null;
    // The copy may already have stopped on its own, so only the result of the destroy call matters.
    for (Operation.Call call : calls) {
      try {
        TaskEnd end = context.run(call, guest.node());
        problem = end.ok() ? null : end.exitStatus();
      } catch (ProxmoxException refused) {
        if (refused.concernsAllCalls() || refused instanceof ProxmoxException.NodeUnreachable) {
          throw refused;
        }
        problem = refused.getMessage();
      }
    }
    return problem == null
        ? null
        : "the copy "
            + guest.vmid()
            + " can't be removed: "
            + problem
            + "; to retry: pivm rehearse --clean";
  }
}
