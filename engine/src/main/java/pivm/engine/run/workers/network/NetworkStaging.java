package pivm.engine.run.workers.network;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.InterfacesDiff;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.kinds.network.PendingDiff;
import pivm.engine.kinds.network.StagedState;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/** Writes interfaces as pending changes. If any write fails, the others are reverted. */
final class NetworkStaging {
  private final NodeNetworks networks;
  private final StagedStore store;

  NetworkStaging(NodeNetworks networks, StagedStore store) {
    this.networks = networks;
    this.store = store;
  }

  /** Thrown if the network is not in the expected state; the message contains the reason. */
  private static final class UnexpectedStateException extends Exception {
    UnexpectedStateException(String message) {
      super(message);
    }
  }

  WorkEnd work(NetworkOperation.Stage stage, WorkContext context) throws InterruptedException {
    String node = stage.node();
    try {
      NodeNetwork before = withoutOwnChanges(stage);
      if (stage.calls().isEmpty()) {
        return WorkEnd.done("PIVM's pending changes on " + node + " were reverted");
      }
      String diff = write(stage, before);
      PendingDiff.lines(diff).forEach(context::log);
      return WorkEnd.done("saved as pending on " + node + "; not active yet");
    } catch (UnexpectedStateException wrong) {
      return WorkEnd.refused(String.valueOf(wrong.getMessage()));
    }
  }

  /** Predicts the changes to the file without writing anything. */
  List<String> preview(NetworkOperation.Stage stage)
      throws NetworkPreview.UnavailableException, InterruptedException {
    String node = stage.node();
    NodeNetwork now = networks.read(node);
    StagedStore.Staged ours = store.of(node);
    boolean staged = ours != null && ours.is(now.pending());
    NodeNetwork inUse = staged && ours != null ? ours.before() : now;
    if (now.pending() != null && !staged) {
      throw new NetworkPreview.UnavailableException(foreign(node));
    }
    if (!inUse.fingerprint().equals(stage.basis())) {
      throw new NetworkPreview.UnavailableException(moved(node));
    }
    return InterfacesDiff.lines(
        inUse.interfaces(), StagedState.after(inUse, stage.calls(), all(stage)));
  }

  private static String foreign(String node) {
    return "someone else's changes are pending on "
        + node
        + "; apply or revert them on the node's Network page, then plan again";
  }

  private static String moved(String node) {
    return "the network of " + node + " has changed since the plan was made; plan again";
  }

  /**
   * Reverts any pending changes that PIVM made earlier, and returns the network configuration
   * without them.
   */
  private NodeNetwork withoutOwnChanges(NetworkOperation.Stage stage)
      throws UnexpectedStateException, InterruptedException {
    String node = stage.node();
    NodeNetwork now = networks.read(node);
    String pending = now.pending();
    if (pending != null) {
      StagedStore.Staged ours = store.of(node);
      if (ours == null || !ours.is(pending)) {
        throw new UnexpectedStateException(foreign(node));
      }
      networks.revert(node);
      now = networks.read(node);
    }
    store.forget(node);
    if (!now.fingerprint().equals(stage.basis())) {
      throw new UnexpectedStateException(moved(node));
    }
    return now;
  }

  private String write(NetworkOperation.Stage stage, NodeNetwork before)
      throws UnexpectedStateException, InterruptedException {
    String node = stage.node();
    store.keep(node, null, before);
    List<ApiCall> calls = stage.calls();
    for (int i = 0; i < calls.size(); i++) {
      try {
        networks.proxmox().call(calls.get(i));
      } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable away) {
        throw away;
      } catch (ProxmoxException refused) {
        String left = takeBack(stage, before, i);
        throw new UnexpectedStateException(
            "Proxmox refused to write "
                + calls.get(i).path()
                + ": "
                + refused.getMessage()
                + (left == null ? "; nothing is pending" : "; " + left));
      }
    }
    return checked(stage, before);
  }

  private String checked(NetworkOperation.Stage stage, NodeNetwork before)
      throws UnexpectedStateException, InterruptedException {
    String node = stage.node();
    NodeNetwork staged = networks.read(node);
    String diff = staged.pending();
    if (diff == null) {
      networks.revert(node);
      store.forget(node);
      throw new UnexpectedStateException(
          "Proxmox left the network of " + node + " unchanged; nothing is pending");
    }
    if (!staged.sameAs(StagedState.after(before, stage.calls(), all(stage)))) {
      store.forget(node);
      throw new UnexpectedStateException(
          "the pending changes on "
              + node
              + " were not made by PIVM: someone else may be editing the network; check the"
              + " node's Network page, revert the changes there, and plan again");
    }
    List<String> lost = StagedState.lostAddresses(diff, before);
    if (!lost.isEmpty()) {
      networks.revert(node);
      store.forget(node);
      throw new UnexpectedStateException(
          "writing the network of "
              + node
              + " would drop the address "
              + String.join(", ", lost)
              + ", because Proxmox's API doesn't support additional addresses in /etc/network/interfaces."
              + " No changes were left pending. Move the address to a file in /etc/network/interfaces.d, then plan again");
    }
    store.keep(node, diff, before);
    return diff;
  }

  private static int all(NetworkOperation.Stage stage) {
    return stage.calls().size();
  }

  /**
   * Reverts a partial write unless someone else has also made changes; returns null if nothing is
   * left pending.
   */
  private @Nullable String takeBack(NetworkOperation.Stage stage, NodeNetwork before, int done)
      throws InterruptedException {
    String node = stage.node();
    NodeNetwork now = networks.read(node);
    if (now.pending() != null && !now.sameAs(StagedState.after(before, stage.calls(), done))) {
      store.forget(node);
      return "someone else is also editing the network of "
          + node
          + ", so the node's pending changes were kept; check the node's Network page";
    }
    networks.revert(node);
    store.forget(node);
    return null;
  }

  /** After an interruption, reverts what was written, since a reboot would activate it. */
  CallSettlement settle(NetworkOperation.Stage stage) throws InterruptedException {
    String node = stage.node();
    NodeNetwork now = networks.read(node);
    StagedStore.Staged ours = store.of(node);
    String pending = now.pending();
    if (pending == null) {
      store.forget(node);
      return new CallSettlement.NotDone("nothing is pending on " + node);
    }
    if (ours == null) {
      return new CallSettlement.NotDone("PIVM has not changed anything on " + node);
    }
    for (int done = 0; done <= all(stage); done++) {
      if (now.sameAs(StagedState.after(ours.before(), stage.calls(), done))) {
        networks.revert(node);
        store.forget(node);
        return new CallSettlement.NotDone(
            done
                + " of "
                + CountedNouns.of(all(stage), "change")
                + " on "
                + node
                + " were pending and have been reverted");
      }
    }
    store.forget(node);
    return new CallSettlement.Unclear(
        "some pending changes on "
            + node
            + " were not made by PIVM; check the node's Network page and revert them there");
  }
}
