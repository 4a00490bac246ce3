package pivm.engine.kinds.filesystem;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.FileSystemGrowth;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.LoadReader;
import pivm.engine.observe.preflight.AgentShell;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.report.DiskGrowth;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.TimeSource;

/** Enlarges a file system through the guest agent, and checks that it has grown. */
public final class FileSystemWorker implements OperationWorker {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final int NOT_FOUND = 127;

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof FileSystemGrowth(int vmid, String disk))) {
      return WorkEnd.failed("not a file system");
    }
    ObservedGuest guest = context.observer().guest(vmid);
    FileSystemUse before = guest == null ? null : largest(guest, disk, context);
    if (guest == null || before == null) {
      return WorkEnd.failed(
          disk
              + " has grown, but the guest agent reports no ext4, XFS or Btrfs partition on"
              + " it; enlarge the file system in the VM");
    }
    String commands = before.growCommands();
    String left = disk + " has grown, but its file system has not: ";
    String next = "; run this in the VM: " + commands;
    try {
      context.log(commands);
      long exit =
          new AgentShell(context.proxmox(), TimeSource.system())
              .run(
                  new GuestLocation(guest.type(), vmid, guest.node()).path(),
                  before.growScript(),
                  TIMEOUT)
              .exitCode();
      if (exit != 0) {
        return WorkEnd.failed(
            left
                + (exit == NOT_FOUND
                    ? "a required program is missing (growpart is in the package cloud-guest-utils)"
                    : "exit code " + exit)
                + next);
      }
    } catch (IOException refused) {
      return WorkEnd.failed(
          disk + " has grown, but its file system may not have: " + refused.getMessage() + next);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.unsettled("interrupted while the file system was growing");
    }
    FileSystemUse after = largest(guest, disk, context);
    return after != null && after.total() > before.total()
        ? WorkEnd.done("the file system is now " + SpelledNumbers.size(after.total()))
        : WorkEnd.failed("the guest agent doesn't report a larger file system" + next);
  }

  /** Returns the largest resizable file system on a disk; null if none is known. */
  private static @Nullable FileSystemUse largest(
      ObservedGuest guest, String disk, WorkContext context) {
    return new LoadReader(context.proxmox())
        .fileSystems(guest, new ArrayList<>()).stream()
            .filter(one -> !one.growCommands().isEmpty())
            .filter(one -> DiskGrowth.of(guest, one).isOn(disk))
            .max(Comparator.comparingLong(FileSystemUse::total))
            .orElse(null);
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.Done(
        "if the commands were started, they keep running in the VM",
        List.of("to see the size of the file system, use pivm guest show"));
  }
}
