package pivm.cli.plan;

import java.util.ArrayList;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.Request;

/**
 * {@code pivm resume}: determines the results of an interrupted run, then finishes the restore that
 * it had begun, or applies the remaining changes.
 */
public final class ResumeCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    try (ClusterManager manager = call.manager()) {
      List<Integer> restores = manager.unfinishedRestores();
      if (restores.isEmpty()) {
        return new ApplyFlow(call, manager, Request.Reconcile.of(ResourceKinds.GUESTS)).apply();
      }
      List<ExitCode> ends = new ArrayList<>();
      for (int vmid : restores) {
        var flow = new ApplyFlow(call, manager, new Request.Resume(vmid));
        ExitCode exit = flow.apply();
        if (exit == ExitCode.DONE) {
          call.printProgress(
              "The interrupted work on guest " + vmid + " is finished. Next: pivm plan.");
        } else if (exit == ExitCode.UNCONFIRMED && new Prompt(call).present()) {
          manager.abandonRestore(vmid);
        }
        ends.add(exit);
      }
      return ExitCode.of(ends);
    }
  }
}
