package pivm.engine.orders;

import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.network.NetworkRollback;
import pivm.engine.plan.NetworkParts;
import pivm.engine.run.workers.network.NodeRollback;

/**
 * Keeps or reverts the change of a node's network that waits for confirmation.
 *
 * @param dryRun true to only read the node's state
 */
public record SettleNetwork(String node, boolean keep, boolean dryRun)
    implements Instruction<SettleNetwork.Settled> {
  /**
   * @param revertsConfirmed true if going back takes a plan, since the last change was confirmed
   */
  public record Settled(
      NetworkRollback.Status status, boolean done, String sentence, boolean revertsConfirmed) {}

  @Override
  public Settled carryOut(ClusterManager manager) throws InterruptedException {
    if (!manager.context().shell().reaches(node)) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "This requires a root shell on " + node + ", which isn't available from here.",
          "Run it as root on a node of the cluster: pivm network "
              + (keep ? "confirm " : "rollback ")
              + node);
    }
    try {
      return settle(manager.parts().networks());
    } catch (NodeRollback.CommandFailedException refused) {
      throw new PivmException(
          ExitCode.FAILED,
          refused,
          "The network of "
              + node
              + " could not be "
              + (keep ? "kept: " : "reverted: ")
              + refused.getMessage()
              + ".",
          "Check on the node: cat /etc/network/interfaces");
    }
  }

  private Settled settle(NetworkParts parts)
      throws NodeRollback.CommandFailedException, InterruptedException {
    NetworkRollback.Status status = parts.back().status(node);
    String id = status.id();
    boolean confirmed = !keep && status.endsWithConfirmedChange();
    if (dryRun || confirmed || status.state() != NetworkRollback.State.ARMED || id == null) {
      return new Settled(status, false, over(status), confirmed);
    }
    if (keep) {
      requireReachable(parts);
      parts.back().confirm(node, id);
    } else {
      parts.back().back(node);
    }
    parts.store().forget(node);
    NetworkRollback.Status now = parts.back().status(node);
    return new Settled(
        now,
        keep || now.state() == NetworkRollback.State.REVERTED,
        keep
            ? "The new network of " + node + " is confirmed."
            : "The network of " + node + " is back to its state before the change.",
        false);
  }

  private void requireReachable(NetworkParts parts) throws InterruptedException {
    String problem = parts.reach().problem(node);
    if (problem != null) {
      throw new PivmException(
          ExitCode.FAILED,
          "The network of "
              + node
              + " was not confirmed, because the node can't be reached over a new connection: "
              + problem
              + ".",
          "The node reverts the change automatically when the time is up.");
    }
  }

  private String over(NetworkRollback.Status status) {
    return switch (status.state()) {
      case REVERTED -> "Nothing is pending on " + node + ": the last change was already reverted.";
      case REVERTING -> "Too late: the network of " + node + " is being reverted right now.";
      case CONFIRMED ->
          "Nothing is pending on " + node + ": the last change was already confirmed.";
      case NONE, ARMED -> "No network change is pending on " + node + ".";
    };
  }
}
