package pivm.engine.run.workers.network;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.NetworkRollback;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * A network change that is still waiting for the user's decision.
 *
 * @param applied true if the change is active and will be reverted unless confirmed; false if it is
 *     only pending
 * @param left seconds until it is reverted; null if not known or not applied
 */
public record UnfinishedNetworkChange(String node, boolean applied, @Nullable Integer left) {

  /** Describes the change in one sentence. */
  public String words() {
    if (!applied) {
      return "network of "
          + node
          + ": PIVM's pending changes have not been applied yet, but a restart would activate them; run"
          + " pivm network apply";
    }
    return "network of "
        + node
        + " reverts "
        + (left == null ? "soon" : "in " + left + " s")
        + " unless you run: pivm network confirm "
        + node;
  }

  /**
   * Checks the local node and every node whose network was changed from this machine.
   *
   * @param local the node that PIVM runs on; null if it doesn't run on a node
   */
  public static List<UnfinishedNetworkChange> findAll(
      NodeNetworks networks,
      StagedStore store,
      NodeRollback back,
      NodeShell shell,
      @Nullable String local)
      throws InterruptedException {
    SortedSet<String> staged = store.nodes();
    var nodes = new TreeSet<>(staged);
    if (local != null) {
      nodes.add(local);
    }
    List<UnfinishedNetworkChange> waiting = new ArrayList<>();
    for (String node : nodes) {
      UnfinishedNetworkChange one = shell.reaches(node) ? armed(node, back) : null;
      if (one == null && staged.contains(node)) {
        one = pending(node, networks, store);
      }
      if (one != null) {
        waiting.add(one);
      }
    }
    return waiting;
  }

  private static @Nullable UnfinishedNetworkChange armed(String node, NodeRollback back)
      throws InterruptedException {
    try {
      NetworkRollback.Status status = back.status(node);
      return status.state() == NetworkRollback.State.ARMED
          ? new UnfinishedNetworkChange(node, true, status.left())
          : null;
    } catch (NodeRollback.CommandFailedException notKnown) {
      return null;
    }
  }

  private static @Nullable UnfinishedNetworkChange pending(
      String node, NodeNetworks networks, StagedStore store) throws InterruptedException {
    try {
      StagedStore.Staged ours = store.of(node);
      return ours != null && ours.is(networks.read(node).pending())
          ? new UnfinishedNetworkChange(node, false, null)
          : null;
    } catch (ProxmoxException cannotBeSeen) {
      return null;
    }
  }
}
