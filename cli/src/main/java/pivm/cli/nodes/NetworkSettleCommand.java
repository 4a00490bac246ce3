package pivm.cli.nodes;

import java.io.IOException;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.orders.Manager;
import pivm.engine.orders.SettleNetwork;
import pivm.engine.request.Request;
import pivm.proxmox.json.Json;

/** {@code pivm network confirm} and {@code pivm network rollback}. */
final class NetworkSettleCommand implements Command {
  private final boolean keep;

  /**
   * @param keep true to keep the change, false to roll it back immediately
   */
  NetworkSettleCommand(boolean keep) {
    this.keep = keep;
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("NODE", 1, 1, "the node with the changed network");
    if (keep) {
      options.dryRun().connection();
      return;
    }
    options
        .flag(
            "--confirm-when-reachable",
            "when reverting a confirmed change, confirm the revert automatically once the node is reachable")
        .value(
            "--seconds",
            "N",
            "when reverting a confirmed change: time limit for confirming the revert, in seconds");
    ApplyFlow.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    String node = call.parsed().parameters().getFirst();
    try (Manager manager = call.manager()) {
      var settled = manager.carryOut(new SettleNetwork(node, keep, call.isDryRun()));
      if (settled.revertsConfirmed()) {
        return goBackTo(call, manager, node);
      }
      call.stopIfDryRun(
          (keep ? "keep" : "revert") + " any unconfirmed change of the network of " + node);
      if (call.output().json()) {
        call.output()
            .json(
                Json.object()
                    .put("node", node)
                    .put("state", settled.status().state().word())
                    .putIfPresent("change", settled.status().id())
                    .build());
      } else {
        call.output().line(settled.sentence());
      }
      return settled.done() ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  /** Reverting a confirmed change counts as a new change, with its own automatic rollback. */
  private static ExitCode goBackTo(CommandCall call, Manager manager, String node)
      throws InterruptedException {
    var request = new Request.RevertNetwork(node, SelectedResources.network(call));
    ExitCode exit = new ApplyFlow(call, manager, request).apply();
    if (exit == ExitCode.DONE && !call.output().json()) {
      call.printProgress(
          "The manifest still declares the newer network configuration, so pivm network apply would"
              + " apply it again. Change "
              + ResourceKinds.NETWORK.path()
              + " first.");
    }
    return exit;
  }
}
