package pivm.cli.nodes;

import java.io.IOException;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

/** {@code pivm images sync}: plans and applies images only. */
public final class ImagesSyncCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.flag("--dry-run", "only show the plan and the results of the safety rails");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    try (Manager manager = call.followed().manager()) {
      var flow = new ApplyFlow(call, manager, Request.Reconcile.of(ResourceKinds.IMAGES));
      if (flow.isDryRun()) {
        flow.show();
        return flow.shown();
      }
      return flow.apply();
    }
  }
}
