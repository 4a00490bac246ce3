package pivm.engine.run.workers.network;

import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.kinds.network.NetworkPlanner;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.kinds.network.ObservedNetwork;
import pivm.engine.kinds.network.PendingDiff;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;

/**
 * Restores the interfaces to their state before the last confirmed change. The restore is a network
 * change like any other.
 */
public final class NetworkRestore {
  private final NodeNetworks networks;
  private final StagedStore store;
  private final NodeRollback back;

  public NetworkRestore(NodeNetworks networks, StagedStore store, NodeRollback back) {
    this.networks = networks;
    this.store = store;
    this.back = back;
  }

  /**
   * Plans the restore. Read-only.
   *
   * @throws NodeRollback.CommandFailedException if there is no earlier state, or changes are
   *     pending
   * @throws pivm.proxmox.ProxmoxException if the node can't be read
   */
  public Plan plan(String node, NetworkKind kind, Inventory inventory, NetworkOptions options)
      throws NodeRollback.CommandFailedException, InterruptedException {
    ObservedNetwork now = kind.observeForReplacement(node, inventory);
    return NetworkPlanner.returning(
        node, now, back.earlier(node), options.with(NetworkPlanner.activeHa(inventory)));
  }

  WorkEnd work(NetworkOperation.Restage restage, WorkContext context) throws InterruptedException {
    String node = restage.node();
    NodeNetwork before = networks.read(node);
    if (before.pending() != null || !before.fingerprint().equals(restage.basis())) {
      return WorkEnd.refused(
          "the network of " + node + " has changed since the plan was made; plan again");
    }
    store.keep(node, null, before);
    try {
      back.restage(node);
    } catch (NodeRollback.CommandFailedException refused) {
      store.forget(node);
      return WorkEnd.refused(node + ": " + refused.getMessage());
    }
    String diff = networks.read(node).pending();
    if (diff == null) {
      store.forget(node);
      return WorkEnd.refused("the network of " + node + " is already in its previous state");
    }
    store.keep(node, diff, before);
    PendingDiff.lines(diff).forEach(context::log);
    return WorkEnd.done("saved as pending on " + node + "; not active yet");
  }

  CallSettlement settle(NetworkOperation.Restage restage) throws InterruptedException {
    String node = restage.node();
    try {
      back.unstage(node);
    } catch (NodeRollback.CommandFailedException away) {
      return new CallSettlement.OutOfReach(node + ": " + away.getMessage());
    }
    store.forget(node);
    return new CallSettlement.NotDone("no changes are pending on " + node);
  }
}
