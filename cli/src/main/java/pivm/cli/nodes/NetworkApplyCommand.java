package pivm.cli.nodes;

import java.util.List;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.NetworkDiff;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;

/** {@code pivm network apply}. */
final class NetworkApplyCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .flag(
            "--dry-run",
            "only show the plan, the changes to /etc/network/interfaces, and the results of the"
                + " safety rails")
        .flag(
            "--confirm-when-reachable",
            "confirm automatically once the node is reachable over a new connection")
        .value("--seconds", "N", "time limit for confirming the change, in seconds (default 90)");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    Request request = SelectedResources.of(call, List.of(ResourceKinds.NETWORK));
    try (Manager manager = call.manager()) {
      var flow = new ApplyFlow(call, manager, request);
      if (flow.isDryRun()) {
        diffs(call, manager, flow.show().planned());
        return flow.shown();
      }
      PlanningResult planned = manager.plan(request).planned();
      if (!planned.reviewed().blocked()) {
        diffs(call, manager, planned);
      }
      return flow.apply();
    }
  }

  /** Shows the changes to each node's interfaces file, without writing anything. */
  static void diffs(CommandCall call, Manager manager, PlanningResult planned)
      throws InterruptedException {
    for (NetworkDiff diff : manager.ask(NetworkDiff.of(planned.plan()))) {
      if (diff.problem() != null) {
        call.printProgress("warning: no diff for " + diff.node() + ": " + diff.problem());
      } else if (!call.output().json()) {
        call.output().line("");
        call.output().line("Changes to /etc/network/interfaces on " + diff.node());
        diff.lines()
            .forEach(line ->
                call.output().line("    " + PrintableText.line(line.replace("\t", "        "))));
      }
    }
  }
}
