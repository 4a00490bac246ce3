package pivm.cli.nodes;

import java.io.IOException;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;
import pivm.engine.request.ShutdownOptions;

/** {@code pivm cluster shutdown}: shuts down all guests in order, and then the nodes. */
final class ClusterShutdownCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--dry-run", "only show the order and the expected duration")
        .flag(
            "--unattended",
            "for UPS software: don't ask for approval, stop any other run, and continue even without quorum")
        .value(
            "--timeout",
            "SECONDS",
            "seconds to wait before a guest is powered off (default: the down value of its startup option, or 180)");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    boolean unattended = call.parsed().has("--unattended");
    if (unattended) {
      Actors.needPerson(call, "approve the shutdown of a cluster");
    }
    Integer timeout =
        call.parsed().has("--timeout")
            ? (Integer) call.parsed().number("--timeout", 0, 1, 86_400)
            : null;
    try (Manager manager = PowerManager.open(call)) {
      var flow =
          new ApplyFlow(
              call, manager, new Request.ShutDownCluster(new ShutdownOptions(timeout, unattended)));
      if (call.parsed().has("--dry-run")) {
        flow.show();
        return flow.shown() == ExitCode.UNCONFIRMED ? ExitCode.DONE : flow.shown();
      }
      return (unattended ? flow.unasked() : flow).apply();
    }
  }
}
