package pivm.engine.run.follow;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * Waits for HA to carry out a request. The request's own task ends immediately, even if HA fails
 * later (pve-ha-manager). For a migration, HA starts a second task on the guest's node.
 */
public final class HaWatch {

  private final Proxmox proxmox;
  private final CurrentGuestReader guests;
  private final TaskFollower tasks;
  private final RunWaits waits;
  private final WaitLimits limits;

  public HaWatch(
      Proxmox proxmox,
      CurrentGuestReader guests,
      TaskFollower tasks,
      RunWaits waits,
      WaitLimits limits) {
    this.proxmox = proxmox;
    this.guests = guests;
    this.tasks = tasks;
    this.waits = waits;
    this.limits = limits;
  }

  /**
   * Waits for the result.
   *
   * @param waiting receives descriptions of the state that is being waited for
   * @return the reason for a failure; null on success
   * @throws ProxmoxException if the cluster can't be reached
   */
  public @Nullable String await(SentCall flight, Consumer<String> log, Consumer<String> waiting) {
    Instant until = waits.now().plus(limits.haWait());
    while (true) {
      ObservedGuest guest = guests.find(flight.operation().vmid());
      if (Postcondition.holdsAlready(flight.operation(), guest) && unlocked(guest)) {
        return flight.operation() instanceof Operation.Migrate move
            ? awaitPartners(move, waiting)
            : null;
      }
      String failure = failure(flight, guest, log);
      if (failure != null) {
        return failure;
      }
      if (!waits.now().isBefore(until)) {
        return "HA did not finish within "
            + limits.haWait().toMinutes()
            + " minutes, but may still do so; check with: ha-manager status";
      }
      waiting.accept(
          "for HA to finish with "
              + service(flight)
              + ", until "
              + until.truncatedTo(ChronoUnit.SECONDS));
      waits.whileRunning(limits.lockPoll());
    }
  }

  /**
   * Waits until HA has noticed that a failed resource is disabled, since it refuses all else until
   * then.
   */
  public void awaitReset(SentCall flight, Consumer<String> waiting) {
    Instant until = waits.now().plus(limits.settleWait());
    while (flight.operation() instanceof Operation.SetHa set
        && "disabled".equals(set.ha().state())
        && inError(service(flight))
        && waits.now().isBefore(until)) {
      waiting.accept("for HA to leave its error state");
      waits.whileRunning(limits.lockPoll());
    }
  }

  /** Waits for the guests that HA moves along; returns the reason if one doesn't arrive. */
  private @Nullable String awaitPartners(Operation.Migrate move, Consumer<String> waiting) {
    for (String service : partners(move)) {
      Instant until = waits.now().plus(limits.haWait());
      int vmid = Integer.parseInt(service.substring(service.indexOf(':') + 1));
      for (ObservedGuest partner = guests.find(vmid);
          partner != null && !(partner.node().equals(move.target()) && unlocked(partner));
          partner = guests.find(vmid)) {
        if (inError(service) || !waits.now().isBefore(until)) {
          return "it was moved, but "
              + partner.subject()
              + ", which HA keeps together with it, has not followed; see: ha-manager status";
        }
        waiting.accept("for HA to move " + service + " too");
        waits.whileRunning(limits.lockPoll());
      }
    }
    return null;
  }

  private List<String> partners(Operation.Migrate move) {
    String path =
        "/nodes/" + move.target() + "/" + move.type().apiName() + "/" + move.vmid() + "/migrate";
    try {
      return proxmox.call(ApiCall.get(path)).asObject().list("dependent-ha-resources").stream()
          .map(one -> String.valueOf(one.asText()))
          .filter(service -> service.matches("\\w+:\\d{1,9}"))
          .toList();
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      return List.of();
    }
  }

  private static boolean unlocked(@Nullable ObservedGuest guest) {
    return guest == null || guest.lock() == null;
  }

  private static String service(SentCall flight) {
    return OperationCalls.serviceId(flight.operation().type(), flight.operation().vmid());
  }

  private @Nullable String failure(
      SentCall flight, @Nullable ObservedGuest guest, Consumer<String> log) {
    if (inError(service(flight))) {
      return "HA reports an error for "
          + service(flight)
          + (flight.operation() instanceof Operation.Start ? startError(flight, log) : "")
          + "; see: ha-manager status";
    }
    return flight.operation() instanceof Operation.Migrate
        ? failedMigration(flight, guest, log)
        : null;
  }

  /** A failed start alone isn't final, since HA tries again, also on another node. */
  private String startError(SentCall flight, Consumer<String> log) {
    List<String> types =
        flight.operation().facts().tasks().stream()
            .filter(type -> !TaskTypes.onlyAsksHa(type))
            .toList();
    List<Upid> begun =
        tasks.begun(flight.node(), TaskTypes.id(flight.operation()), types, flight.sent());
    TaskEnd end = begun.isEmpty() ? null : tasks.follow(begun.getLast(), log);
    return end == null || end.ok() ? "" : ": " + end.exitStatus();
  }

  private boolean inError(String service) {
    try {
      for (Json.Obj entry : proxmox.call(ApiCall.get("/cluster/ha/status/current")).objects()) {
        if (service.equals(entry.text("sid"))) {
          return "error".equals(entry.text("state"));
        }
      }
      return false;
    } catch (ProxmoxException.Forbidden notForUs) {
      return false;
    }
  }

  /** HA runs the migration as root, regardless of the user who requested it. */
  private @Nullable String failedMigration(
      SentCall flight, @Nullable ObservedGuest guest, Consumer<String> log) {
    List<String> type = List.of(TaskTypes.migration(flight.operation().type()));
    List<Upid> begun =
        tasks.begun(flight.node(), TaskTypes.id(flight.operation()), type, flight.sent());
    if (begun.isEmpty()) {
      return null;
    }
    TaskEnd end = tasks.follow(begun.getLast(), log);
    return end.ok() || guest == null || Postcondition.holdsAlready(flight.operation(), guest)
        ? null
        : "the migration by HA failed: " + end.exitStatus();
  }
}
