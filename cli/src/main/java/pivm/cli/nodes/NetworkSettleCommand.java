package pivm.cli.nodes;

import java.util.List;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkRollback;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.NetworkParts;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NodeRollback;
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
  public ExitCode run(CommandCall call) throws InterruptedException {
    String node = call.parsed().parameters().getFirst();
    try (ClusterManager manager = call.manager()) {
      if (!manager.context().shell().reaches(node)) {
        throw new PivmException(
            ExitCode.NOT_PERMITTED,
            List.of(
                "This requires a root shell on " + node + ", which isn't available from here.",
                "Run it as root on a node of the cluster: pivm network "
                    + (keep ? "confirm " : "rollback ")
                    + node),
            null);
      }
      NetworkRollback.Status status = status(node, manager.networks());
      if (!keep && status.endsWithConfirmedChange()) {
        return goBackTo(call, manager, node);
      }
      call.stopIfDryRun(
          (keep ? "keep" : "revert") + " any unconfirmed change of the network of " + node);
      return settle(call, node, status, manager.networks());
    }
  }

  /** Reverting a confirmed change counts as a new change, with its own automatic rollback. */
  private static ExitCode goBackTo(CommandCall call, ClusterManager manager, String node)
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

  private NetworkRollback.Status status(String node, NetworkParts parts)
      throws InterruptedException {
    try {
      return parts.back().status(node);
    } catch (NodeRollback.CommandFailedException refused) {
      throw failed(node, refused);
    }
  }

  private ExitCode settle(
      CommandCall call, String node, NetworkRollback.Status status, NetworkParts parts)
      throws InterruptedException {
    try {
      String id = status.id();
      if (status.state() != NetworkRollback.State.ARMED || id == null) {
        return printResult(call, node, status, over(node, status), ExitCode.FAILED);
      }
      return keep ? confirm(call, node, id, parts) : rollBack(call, node, parts);
    } catch (NodeRollback.CommandFailedException refused) {
      throw failed(node, refused);
    }
  }

  private PivmException failed(String node, NodeRollback.CommandFailedException refused) {
    return new PivmException(
        ExitCode.FAILED,
        List.of(
            "The network of "
                + node
                + " could not be "
                + (keep ? "kept: " : "reverted: ")
                + refused.getMessage()
                + ".",
            "Check on the node: cat /etc/network/interfaces"),
        refused);
  }

  private static ExitCode confirm(CommandCall call, String node, String id, NetworkParts parts)
      throws NodeRollback.CommandFailedException, InterruptedException {
    String problem = parts.reach().problem(node);
    if (problem != null) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "The network of "
                  + node
                  + " was not confirmed, because the node can't be reached over a new connection: "
                  + problem
                  + ".",
              "The node reverts the change automatically when the time is up."),
          null);
    }
    parts.back().confirm(node, id);
    parts.store().forget(node);
    NetworkRollback.Status now = parts.back().status(node);
    return printResult(
        call, node, now, "The new network of " + node + " is confirmed.", ExitCode.DONE);
  }

  private static ExitCode rollBack(CommandCall call, String node, NetworkParts parts)
      throws NodeRollback.CommandFailedException, InterruptedException {
    parts.back().back(node);
    parts.store().forget(node);
    NetworkRollback.Status now = parts.back().status(node);
    return printResult(
        call,
        node,
        now,
        "The network of " + node + " is back to its state before the change.",
        now.state() == NetworkRollback.State.REVERTED ? ExitCode.DONE : ExitCode.FAILED);
  }

  private static String over(String node, NetworkRollback.Status status) {
    return switch (status.state()) {
      case REVERTED -> "Nothing is pending on " + node + ": the last change was already reverted.";
      case REVERTING -> "Too late: the network of " + node + " is being reverted right now.";
      case CONFIRMED ->
          "Nothing is pending on " + node + ": the last change was already confirmed.";
      case NONE, ARMED -> "No network change is pending on " + node + ".";
    };
  }

  private static ExitCode printResult(
      CommandCall call,
      String node,
      NetworkRollback.Status status,
      String sentence,
      ExitCode exit) {
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("node", node)
                  .put("state", status.state().word())
                  .putIfPresent("change", status.id())
                  .build());
    } else {
      call.output().line(sentence);
    }
    return exit;
  }
}
