package pivm.engine.run;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.OwedStart;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.follow.CurrentGuestReader;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.SentCall;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.progress.StepResult;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;

/**
 * Waits until a guest runs again after a migration or a reboot. Proxmox moves a container's
 * configuration first and starts it last, and the task of a VM's reboot ends before the VM is
 * started.
 */
record RunningAgain(
    CurrentGuestReader guests, TaskFollower tasks, RunWaits waits, WaitLimits limits) {
  private static final List<String> STOPS =
      List.of("qmstop", "qmshutdown", "vzstop", "vzshutdown", "hastop");

  /**
   * @param before the guest as it was when the call was sent
   * @param spared is called if the call has failed, and the guest still runs
   */
  StepAttempt checked(
      StepAttempt attempt, Operation.Call call, @Nullable ObservedGuest before, Runnable spared) {
    if (!(call instanceof Operation.Migrate || call instanceof Operation.Reboot)
        || !(attempt instanceof StepAttempt.End end)
        || before == null
        || !before.running()) {
      return attempt;
    }
    if (end.status() != StepStatus.DONE) {
      PowerState power = end.status() == StepStatus.FAILED ? power(call.vmid()) : null;
      if (power == PowerState.RUNNING) {
        spared.run();
      }
      return power == PowerState.STOPPED
          ? StepAttempt.failed(
              "it was stopped" + StepResult.NOT_RUNNING + "again: " + end.message(), end.log())
          : attempt;
    }
    String done =
        call instanceof Operation.Migrate move
            ? "it was moved to " + move.target()
            : "it was shut down";
    String outcome =
        (call instanceof Operation.Migrate ? "there" : "again")
            + ". To see why: pivm guest start "
            + call.vmid();
    try {
      boolean up = comesUp(before);
      TaskEnd start =
          call instanceof Operation.Reboot && call.type() == GuestType.QEMU
              ? startAfterReboot(before)
              : null;
      if (start != null && !start.ok() && power(call.vmid()) != PowerState.RUNNING) {
        return StepAttempt.failed(
            done + StepResult.NOT_RUNNING + "again: " + start.exitStatus(), start.log());
      }
      return (up || (start != null && power(call.vmid()) == PowerState.RUNNING))
          ? attempt
          : StepAttempt.failed(done + StepResult.NOT_RUNNING + outcome, end.log());
    } catch (ProxmoxException unread) {
      return StepAttempt.failed(
          done + ", but PIVM can't tell whether it runs: " + unread.getMessage(), end.log());
    }
  }

  /**
   * Corrects the result of a killed run's call, if its guest is off and nobody has stopped it
   * since.
   *
   * @param found the result of the call's task
   */
  CallSettlement settled(CallSettlement found, SentCall sent) {
    Operation.Call call = sent.operation();
    if (!(found instanceof CallSettlement.Done)
        || !OwedStart.bringsUp(call)
        || call.startsGuest()) {
      return found;
    }
    try {
      ObservedGuest guest = guests.find(call.vmid());
      if (guest == null
          || guest.power() != PowerState.STOPPED
          || !tasks
              .begun(guest.node(), Integer.toString(guest.vmid()), STOPS, sent.sent())
              .isEmpty()
          || comesUp(guest)) {
        return found;
      }
    } catch (ProxmoxException.Forbidden hidden) {
      return found;
    } catch (ProxmoxException unread) {
      return new CallSettlement.OutOfReach(String.valueOf(unread.getMessage()));
    }
    String why = "it was stopped" + StepResult.NOT_RUNNING + "again";
    return new CallSettlement.Failed(why, why, List.of());
  }

  /**
   * Waits for root's task that starts a VM again (qemu-server, src/PVE/CLI/qm.pm {@code cleanup}).
   * The VM counts as running as soon as QEMU has a process, even if that then fails.
   *
   * @return null if this account sees no such task
   */
  private @Nullable TaskEnd startAfterReboot(ObservedGuest vm) {
    try {
      List<Upid> all =
          tasks
              .begun(
                  vm.node(),
                  Integer.toString(vm.vmid()),
                  List.of("qmreboot", "qmstart"),
                  waits.now().minus(Duration.ofHours(1)))
              .reversed();
      Instant reboot =
          all.stream()
              .filter(task -> task.type().equals("qmreboot"))
              .map(Upid::startTime)
              .findFirst()
              .orElse(Instant.MAX);
      return all.stream()
          .filter(task -> task.type().equals("qmstart") && !task.startTime().isBefore(reboot))
          .findFirst()
          .map(task -> tasks.follow(task, _ -> {}))
          .orElse(null);
    } catch (ProxmoxException.Forbidden hidden) {
      return null;
    }
  }

  /** HA starts a guest in one of its next cycles. */
  private boolean comesUp(ObservedGuest before) {
    Instant until = waits.now().plus(before.byHa() ? limits.settleWait() : limits.quiet());
    while (true) {
      boolean last = !waits.now().isBefore(until);
      try {
        ObservedGuest now = guests.find(before.vmid());
        if (now != null && now.running()) {
          return true;
        }
      } catch (ProxmoxException unread) {
        if (last) {
          throw unread;
        }
      }
      if (last) {
        return false;
      }
      waits.whileRunning(limits.lockPoll());
    }
  }

  private @Nullable PowerState power(int vmid) {
    try {
      ObservedGuest now = guests.find(vmid);
      return now == null ? null : now.power();
    } catch (ProxmoxException unread) {
      return null;
    }
  }
}
