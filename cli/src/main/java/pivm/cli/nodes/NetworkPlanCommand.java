package pivm.cli.nodes;

import java.io.IOException;
import java.util.List;
import pivm.cli.plan.PlanCommand;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;

/**
 * {@code pivm network plan}: shows how the nodes' networks differ from the manifest, and checks the
 * changes against the safety rails. It can also show the changes to the interfaces file.
 */
final class NetworkPlanCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--diff", "also show changes to /etc/network/interfaces")
        .flag(
            "--detailed-exitcode",
            "exit with 2 if there are differences, 3 if a safety rail blocks the plan, 5 if something"
                + " can't be read")
        .flag("--commands", "also print the equivalent Proxmox commands")
        .value("--seconds", "N", "time limit for confirming the change, in seconds (default 90)")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    try (Manager manager = call.followed().manager()) {
      PreparedPlan prepared =
          manager.plan(SelectedResources.of(call, List.of(ResourceKinds.NETWORK)));
      PlanningResult planned = prepared.planned();
      PlanCommand.keep(call, manager, prepared);
      PlanPrinter.show(call, planned);
      if (call.parsed().has("--diff")) {
        NetworkApplyCommand.diffs(call, manager, planned);
      }
      if (staged(planned)) {
        call.printProgress("\nNothing was changed. Next: " + call.parsed().lineOf("network apply"));
      }
      return call.parsed().has("--detailed-exitcode") ? PlanPrinter.found(planned) : ExitCode.DONE;
    }
  }

  private static boolean staged(PlanningResult planned) {
    return planned.plan().steps().stream()
        .map(Step::operation)
        .anyMatch(NetworkOperation.class::isInstance);
  }
}
