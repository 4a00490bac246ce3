package pivm.engine.workers.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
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
    if (step.operation() instanceof RebuildOperation.ProtectBackups protect) {
      protect.calls(step.node()).forEach(context.proxmox()::call);
      return WorkEnd.done("no job can prune them");
    }
    if (!(step.operation() instanceof RebuildOperation.Register guest)) {
      return WorkEnd.failed("not part of a rebuild");
    }
    Path config = Path.of(guest.folder(), guest.vmid() + ".conf");
    Path rules = Path.of(guest.folder(), guest.vmid() + ".fw");
    try {
      // The rules come first, so that the guest never exists without them.
      if (Files.exists(rules) && context.observer().locate(guest.vmid()) == null) {
        add(step.node(), rules, "firewall/" + guest.vmid() + ".fw");
      }
      add(step.node(), config, guest.target(step.node()));
      String pool = guest.pool();
      if (pool != null) {
        context.run(new Operation.SetPool(guest.type(), guest.vmid(), pool, null), step.node());
      }
      Files.deleteIfExists(rules);
      Files.delete(config);
      return WorkEnd.done("its disks are attached");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.failed("interrupted");
    } catch (IOException failed) {
      return WorkEnd.failed(String.valueOf(failed.getMessage()));
    }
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
