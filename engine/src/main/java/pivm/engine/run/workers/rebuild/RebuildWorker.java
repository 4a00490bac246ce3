package pivm.engine.run.workers.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;
import pivm.proxmox.command.NodeShell;

/** Carries out each {@link RebuildOperation}. */
public record RebuildWorker(NodeShell shell) implements OperationWorker {
  /**
   * Adds a whole file or none. The cluster file system refuses a second configuration for a VMID.
   */
  private static final String ADD =
      """
      set -eu
      cd /etc/pve
      [ -L local ]
      mkdir -p "${1%/*}"
      new=$1.tmp.$$
      trap 'rm -f "$new"' EXIT
      cat >"$new"
      [ "$(wc -c <"$new")" -eq "$2" ]
      mv -n "$new" "$1" || true
      [ ! -e "$new" ] || cmp "$new" "$1" >&2
      """;

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    try {
      return switch ((RebuildOperation) step.operation()) {
        case RebuildOperation.Register guest -> register(guest, step.node(), context);
        case RebuildOperation.Attach disks -> attach(disks, context);
        case RebuildOperation.ClearRemnant guest -> clear(guest, step.node(), context);
        case RebuildOperation.ProtectBackups protect -> {
          protect.calls(step.node()).forEach(context.proxmox()::call);
          yield WorkEnd.done("no job can prune them");
        }
      };
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.failed("interrupted");
    } catch (IOException failed) {
      return WorkEnd.failed(String.valueOf(failed.getMessage()));
    }
  }

  private static @Nullable ObservedGuest read(int vmid, WorkContext context) {
    return context.observer().observe(List.of(vmid)).guest(vmid);
  }

  private static WorkEnd attach(RebuildOperation.Attach disks, WorkContext context) {
    ObservedGuest guest = read(disks.vmid(), context);
    if (guest == null || guest.config() == null) {
      return WorkEnd.failed("it can't be read");
    }
    var missing = new TreeMap<>(disks.settings());
    for (GuestDisk present : GuestDisk.of(guest)) {
      String wanted = missing.remove(present.key());
      // A person may have replaced a node's device or folder.
      if (wanted != null
          && !wanted.startsWith("/")
          && !GuestDisk.read(guest.type(), present.key(), wanted)
              .volume()
              .equals(present.volume())) {
        return WorkEnd.failed(present.key() + " has another disk now; detach it");
      }
    }
    if (!missing.isEmpty()) {
      TaskEnd end =
          context.run(
              new RebuildOperation.Attach(disks.type(), disks.vmid(), missing).call(),
              guest.node());
      if (!end.ok()) {
        return WorkEnd.failed(end.exitStatus());
      }
    }
    return WorkEnd.done("its disks are attached");
  }

  private WorkEnd clear(RebuildOperation.ClearRemnant guest, String node, WorkContext context)
      throws IOException, InterruptedException {
    int vmid = guest.vmid();
    TaskQuery tasks = TaskQuery.active(node).guest(vmid);
    String busy =
        context.await(
            Wait.upTo(Duration.ofDays(1)).every(Duration.ofSeconds(3)).unlessStopped(),
            () -> tasks.running(context.proxmox()).isEmpty() ? null : "for its earlier restore");
    if (busy != null) {
      return WorkEnd.failed("a task is still working on it");
    }
    ObservedGuest now = read(vmid, context);
    if (now == null || !now.isRemnant()) {
      return WorkEnd.done("its restore has ended");
    }
    if (now.lock() != null) {
      shell.run(node, NodeShell.Task.of(guest.type().command(), "unlock", Integer.toString(vmid)));
    }
    // Other volumes with its VMID may be surviving disks.
    Upid task =
        Upid.parse(
            context
                .proxmox()
                .call(ApiCall.delete(now.path()).with("destroy-unreferenced-disks", false))
                .asText());
    String left =
        task == null
            ? null
            : context.await(
                Wait.upTo(Duration.ofMinutes(1)),
                () -> context.observer().locate(vmid) == null ? null : "for its removal");
    return left == null
        ? WorkEnd.done("its placeholder is removed")
        : WorkEnd.failed("its placeholder can't be removed");
  }

  private WorkEnd register(RebuildOperation.Register guest, String node, WorkContext context)
      throws IOException, InterruptedException {
    Path config = Path.of(guest.folder(), guest.vmid() + ".conf");
    Path rules = Path.of(guest.folder(), guest.vmid() + ".fw");
    // The rules come first, so that the guest never exists without them.
    if (Files.exists(rules) && context.observer().locate(guest.vmid()) == null) {
      add(node, rules, "firewall/" + guest.vmid() + ".fw");
    }
    add(node, config, guest.target(node));
    String pool = guest.pool();
    if (pool != null) {
      context.run(new Operation.SetPool(guest.type(), guest.vmid(), pool, null), node);
    }
    Files.deleteIfExists(rules);
    Files.delete(config);
    return WorkEnd.done("its disks are attached");
  }

  private void add(String node, Path file, String target) throws IOException, InterruptedException {
    List<String> command =
        List.of("sh", "-c", ADD, "pivm-register", target, Long.toString(Files.size(file)));
    NodeShell.Result result =
        shell.run(node, new NodeShell.Task(command, Files.readString(file), Duration.ofMinutes(1)));
    if (!result.ok()) {
      throw new IOException("/etc/pve/" + target + " can't be added: " + result.errors().strip());
    }
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.NotDone("the rebuild checks what is left to do");
  }
}
