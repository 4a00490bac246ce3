package pivm.engine.run.workers.unlock;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.StaleLocks;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/** Removes a lock after checking once more that no task can own it. */
public record UnlockWorker(NodeShell shell) implements OperationWorker {
  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof LockRemoval removal)) {
      return WorkEnd.failed("not the removal of a lock");
    }
    Inventory seen = context.observer().observe(Set.of(removal.vmid()));
    ObservedGuest guest = seen.guest(removal.vmid());
    if (guest == null || guest.config() == null) {
      return WorkEnd.failed("it can't be read");
    }
    if (guest.lock() == null) {
      return WorkEnd.done("it is no longer locked");
    }
    if (!removal.lock().equals(guest.lock())
        || new StaleLocks(context.proxmox(), context.observer())
            .among(List.of(guest.vmid()), seen)
            .isEmpty()) {
      return WorkEnd.failed("a task may own its lock now");
    }
    try {
      // qm importovf holds this lock without a task (qemu-server, src/PVE/CLI/qm.pm).
      if (removal.type() == GuestType.QEMU
          && removal.lock().equals("create")
          && shell
                  .run(
                      guest.node(),
                      new NodeShell.Task(
                          List.of("pgrep", "-f", "qm [i]mportovf"),
                          null,
                          null,
                          Duration.ofMinutes(1),
                          null))
                  .exitCode()
              == 0) {
        return WorkEnd.failed("an OVF import is running, and may own its lock");
      }
      NodeShell.Result result =
          shell.run(
              guest.node(),
              new NodeShell.Task(
                  removal.command(), null, null, Duration.ofMinutes(2), WriteAccess.SYSTEM));
      return result.exitCode() == 0
          ? WorkEnd.done("unlocked")
          : WorkEnd.failed(result.errors().strip());
    } catch (IOException unreachable) {
      return WorkEnd.failed(String.valueOf(unreachable.getMessage()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.failed("interrupted");
    }
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.NotDone("the lock is checked again before it is removed");
  }
}
