package pivm.engine.run.workers.filesystem;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.LoadReader;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.inside.GuestShell.Command;
import pivm.engine.report.plan.DiskGrowth;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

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
    List<FileSystemUse> resizable = guest == null ? List.of() : resizable(guest, disk, context);
    if (guest == null || resizable.isEmpty()) {
      return WorkEnd.failed(
          disk
              + " has grown, but the guest agent reports no ext4, XFS or Btrfs partition on"
              + " it; enlarge the file system in the VM");
    }
    FileSystemUse before = resizable.getFirst();
    String left = disk + " has grown, but its file system has not: ";
    String next = "; run this in the VM: " + before.growCommands();
    var shell = new GuestShell(context.proxmox(), NodeShell.none(), TimeSource.system());
    var vm = new GuestLocation(guest.type(), vmid, guest.node());
    try {
      LastPartition last =
          LastPartition.of(
              shell
                  .run(vm, Command.script("pivm-partitions", LastPartition.SCRIPT, TIMEOUT))
                  .output(),
              before.device());
      if (last != null) {
        before = on(last.device(), resizable);
        if (before == null) {
          return WorkEnd.failed(left + last.advice());
        }
      }
      next = "; run this in the VM: " + before.growCommands();
      context.log(before.growCommands());
      int exit =
          shell.run(vm, Command.script("pivm-grow", before.growScript(), TIMEOUT)).exitCode();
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
    FileSystemUse after = on(before.device(), resizable(guest, disk, context));
    return after != null && after.total() > before.total()
        ? WorkEnd.done("the file system is now " + SpelledNumbers.size(after.total()))
        : WorkEnd.failed("the guest agent doesn't report a larger file system" + next);
  }

  /** Returns the resizable file systems on a disk, the largest first. */
  private static List<FileSystemUse> resizable(
      ObservedGuest guest, String disk, WorkContext context) {
    return new LoadReader(context.proxmox())
        .fileSystems(guest, new ArrayList<>()).stream()
            .filter(one -> !one.growCommands().isEmpty())
            .filter(one -> DiskGrowth.of(guest, one).isOn(disk))
            .sorted(Comparator.comparingLong(FileSystemUse::total).reversed())
            .toList();
  }

  private static @Nullable FileSystemUse on(String device, List<FileSystemUse> all) {
    return all.stream().filter(one -> one.device().equals(device)).findFirst().orElse(null);
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.Done(
        "if the commands were started, they keep running in the VM",
        List.of("to see the size of the file system, use pivm guest show"));
  }
}
