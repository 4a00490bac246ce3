package pivm.engine.procedures.rehearsal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.OperationCalls;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/** Removes copies. This is the only rehearsal code that stops or destroys a guest. */
record CopyRemoval(WorkContext context, GuestUnlocker unlocker) {

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** A backup job that covers all guests may have started to back up the copy. */
  private static final Duration LOCK_WAIT = Duration.ofMinutes(10);

  /** Sends a call and waits for its task. */
  static TaskEnd send(
      WorkContext context, Operation.Call call, String node, @Nullable String digest) {
    var calls = new OperationCalls(SecretReference::locator);
    List<String> lines = Collections.synchronizedList(new ArrayList<>());
    try {
      Upid upid =
          Upid.parse(
              context.proxmox().answer(calls.of(call, node, digest), lines::add).data().asText());
      return upid == null ? new TaskEnd(true, "OK", List.of()) : context.follow(upid, _ -> {});
    } catch (ProxmoxException.Refused | ProxmoxException.TaskFailed failed) {
      // Proxmox's commands on a node wait for their task to finish, and fail if the task fails.
      return new TaskEnd(false, String.valueOf(failed.getMessage()), lines);
    }
  }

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
    return tasks(
            new GuestLocation(guest.type(), guest.vmid(), guest.node()), "all", restore.startTime())
        .stream()
        .allMatch(task -> restore.text().equals(task.text("upid")));
  }

  private List<Json.Obj> tasks(GuestLocation guest, String source, Instant since) {
    return context
        .proxmox()
        .call(
            ApiCall.get("/nodes/" + guest.node() + "/tasks")
                .with("source", source)
                .with("vmid", guest.vmid())
                .with("since", since.getEpochSecond()))
        .objects();
  }

  /**
   * Waits until no task is working on the guest, then reads the guest's state. A restore continues
   * even if PIVM is killed.
   */
  private @Nullable ObservedGuest idle(GuestLocation copy) {
    Instant until = context.now().plus(LOCK_WAIT);
    while (true) {
      boolean busy =
          tasks(copy, "active", Instant.EPOCH).stream()
              .anyMatch(task -> !task.has("endtime") && !task.text("type", "").endsWith("proxy"));
      ObservedGuest guest = context.observer().guest(copy);
      if (guest == null
          || !(busy || "backup".equals(guest.lock()))
          || (!context.now().isBefore(until) && !guest.isBeingCreated())) {
        return guest;
      }
      context.waiting("a task is running on " + guest.subject());
      context.pause(PAUSE);
    }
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
        TaskEnd end = send(context, call, guest.node(), null);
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
