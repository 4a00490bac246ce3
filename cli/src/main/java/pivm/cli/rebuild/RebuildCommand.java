package pivm.cli.rebuild;

import java.io.IOException;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.orders.Manager;

/** {@code pivm rebuild}: brings back a lost cluster, or predicts how that would go. */
public final class RebuildCommand implements Command {
  public static CommandEntry entry() {
    return CommandEntry.of(
        "rebuild",
        "bring back a lost cluster, or see what would come back",
        "The dry run only reads. It exits with 2 if something would stop a rebuild or would not come back, or with 5 if that is unknown.",
        RebuildCommand::new,
        "pivm rebuild --dry-run",
        "what would come back if the cluster were lost now",
        "pivm rebuild --dry-run --lost pve-2",
        "the same for one node, with the steps to replace it",
        "pivm rebuild --kit lab.kit --key offline.key",
        "bring everything back, as root on a newly installed node",
        "pivm rebuild --node pve-3=pve-1 --storage local-lvm=local-zfs",
        "rebuild from this manifest folder, with fewer nodes and another storage");
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--dry-run", "only show what would come back")
        .value("--lost", "NODE", "with --dry-run: only this node is lost")
        .connection()
        .manifest();
    RebuildOptions.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (!call.parsed().has("--dry-run")) {
      if (call.parsed().has("--lost")) {
        throw call.parsed().usage("--lost needs --dry-run");
      }
      return new RebuildFlow(call).run();
    }
    if (call.parsed().has("--kit")) {
      throw call.parsed()
          .usage(
              "the dry run is for a working cluster; without it, the rebuild shows what it would do, and asks");
    }
    try (Manager manager =
        Manager.openForManyReads(call.followed().actingWorkspace(), call.caller())) {
      return new DryRun(call).show(manager);
    }
  }
}
