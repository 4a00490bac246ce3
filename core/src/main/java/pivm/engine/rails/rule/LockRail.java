package pivm.engine.rails.rule;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.CallFacts;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.text.SpelledTime;

/** Waits for a limited time if another operation has locked a guest. */
public final class LockRail implements RailRule {
  private final boolean waited;

  /**
   * @param waited true if the time limit has passed, so that a lock now blocks the step
   */
  public LockRail(boolean waited) {
    this.waited = waited;
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    List<Verdict> own = check(step, before.inventory().guest(step.vmid()), before);
    // Right before a step, only its own guest is read again, so the other's lock may be long gone.
    ObservedGuest second = waited ? null : before.inventory().guest(step.operation().secondGuest());
    return second == null
        ? own
        : Stream.concat(
                own.stream(),
                check(step, second, before).stream()
                    .map(one -> one.isBlocked() ? one : unawaited(step, second)))
            .toList();
  }

  private static Verdict unawaited(Step step, ObservedGuest second) {
    return Rail.LOCK.warns(
        step,
        second.subject(),
        "is locked ("
            + second.lock()
            + "); for how long is unknown, and Proxmox refuses this step until then");
  }

  /**
   * True for a request that HA refuses while it has given up on the guest (pve-ha-manager,
   * src/PVE/API2/HA/Resources.pm {@code check_service_state}). Moves have their own rail.
   */
  private static boolean asksHa(Step step, ProjectedCluster before) {
    boolean asks =
        switch (step.operation()) {
          case Operation.Migrate _ -> false;
          case Operation.SetHa set -> set.exists() && !"disabled".equals(set.ha().state());
          case Operation.Call call -> call.facts().has(CallFacts.Trait.ASKS_HA);
          default -> false;
        };
    ObservedGuest then = asks ? before.predicted(step.vmid()) : null;
    HaResource ha = then == null ? null : then.ha();
    return ha != null && !ha.state().equals("disabled");
  }

  private List<Verdict> check(Step step, @Nullable ObservedGuest guest, ProjectedCluster before) {
    HaManager manager = before.inventory().hosting().ha();
    if (guest != null && guest.byHa() && manager != null && asksHa(step, before)) {
      String service = OperationCalls.serviceId(guest.type(), guest.vmid());
      if (manager.failed().contains(service)) {
        return List.of(
            Rail.LOCK
                .blocks(
                    step,
                    guest.subject(),
                    "is in HA's error state, so Proxmox refuses "
                        + (step.operation() instanceof Operation.Start
                            ? "to start it"
                            : "this change"))
                .advising(
                    "remove the cause, then run on a node: ha-manager set "
                        + service
                        + " --state disabled"));
      }
    }
    String lock = guest == null ? null : guest.lock();
    if (guest != null
        && lock == null
        && guest.byHa()
        && !guest.running()
        && before.inventory().hosting().lacksHaState()
        && asksHa(step, before)) {
      return List.of(
          Rail.LOCK.warns(
              step, guest.subject(), "may be in HA's error state, which can't be read"));
    }
    // Proxmox itself runs commands in a locked guest.
    if (guest == null
        || lock == null
        || step.operation() instanceof RebuildOperation
        || step.isCommand()) {
      return List.of();
    }
    if (lock.equals("suspended")) {
      return step.operation() instanceof Operation.Start
          ? List.of()
          : List.of(
              Rail.LOCK
                  .blocks(step, guest.subject(), "is suspended to disk")
                  .advising("start it, then try again"));
    }
    if (step.operation() instanceof LockRemoval) {
      return waited || before.request().background().staleLocks().contains(guest.vmid())
          ? List.of()
          : List.of(
              Rail.LOCK
                  .blocks(
                      step,
                      guest.subject(),
                      "is locked (" + lock + "), and a task may still own the lock")
                  .advising("see pivm task list"));
    }
    if (!waited && before.request().background().staleLocks().contains(guest.vmid())) {
      return List.of(blockedByStale(step, guest));
    }
    String bound = SpelledTime.age(before.request().policy().lockWait());
    return List.of(
        waited
            ? Rail.LOCK
                .blocks(
                    step,
                    guest.subject(),
                    "is still locked (" + lock + ") after " + bound + " and was skipped")
                .advising("try again once it is unlocked; " + unlocking(guest))
            : Rail.LOCK.warns(
                step,
                guest.subject(),
                "is locked ("
                    + lock
                    + "); waiting for up to "
                    + bound
                    + (lock.matches("snapshot-delete|rollback") ? "; " + unlocking(guest) : "")));
  }

  static Verdict blockedByStale(Step step, ObservedGuest guest) {
    return Rail.LOCK.blocks(step, guest.subject(), stale(guest)).advising(unlock(guest));
  }

  /** Says how to remove a lock that a failed task has left. */
  public static String unlocking(ObservedGuest guest) {
    return "if no task is running for it, " + unlock(guest);
  }

  /** Describes a lock that nothing will remove, as the rest of a sentence about its guest. */
  public static String stale(ObservedGuest guest) {
    return "is locked (" + guest.lock() + "), but no task is running for it";
  }

  public static String unlock(ObservedGuest guest) {
    return "use pivm guest unlock " + guest.vmid() + ", or " + unlockOnNode(guest);
  }

  /** The advice for whoever has no root shell. */
  public static String unlockOnNode(ObservedGuest guest) {
    return "run as root on "
        + guest.node()
        + ": "
        + String.join(
            " ",
            new LockRemoval(guest.type(), guest.vmid(), String.valueOf(guest.lock())).command());
  }
}
