package pivm.engine.run.workers.network;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.NetworkRollback;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;

/**
 * Applies pending changes: arms the automatic rollback, reloads the network, opens a new connection
 * and confirms the change. If PIVM fails at any point, the node reverts the change on its own.
 */
final class NetworkApplier {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The maximum time that a node may need to reload its previous configuration. */
  private static final Duration RETURN = Duration.ofMinutes(2);

  private static final String ARMING = "arming ";
  private static final String ARMED = "armed";

  private final NodeNetworks networks;
  private final StagedStore store;
  private final NodeRollback back;
  private final ReachabilityCheck reach;
  private final NetworkConfirmation confirmation;

  NetworkApplier(
      NodeNetworks networks,
      StagedStore store,
      NodeRollback back,
      ReachabilityCheck reach,
      NetworkConfirmation confirmation) {
    this.networks = networks;
    this.store = store;
    this.back = back;
    this.reach = reach;
    this.confirmation = confirmation;
  }

  WorkEnd work(NetworkOperation.Apply apply, WorkContext context) throws InterruptedException {
    String node = apply.node();
    NodeNetwork staged = networks.read(node);
    StagedStore.Staged ours = store.of(node);
    if (ours == null || !ours.is(staged.pending())) {
      return WorkEnd.refused(
          "the pending changes on " + node + " were not made by PIVM; plan again");
    }
    String id = "pivm-" + context.now().getEpochSecond();
    context.mark(ARMING + id);
    try {
      back.arm(node, apply.seconds(), id);
    } catch (NodeRollback.CommandFailedException refused) {
      networks.revert(node);
      store.forget(node);
      return WorkEnd.failed(
          "the automatic revert could not be set up on "
              + node
              + ", so its network was not changed: "
              + refused.getMessage());
    }
    Instant until = context.now().plusSeconds(apply.seconds());
    context.mark(ARMED);
    context.log("automatic revert in " + apply.seconds() + " seconds");
    String failed = reload(node, context);
    if (failed != null) {
      return takenBack(node, failed, context);
    }
    return reached(apply, id, staged, until, context);
  }

  /** Returns why the reload failed; null if it succeeded or if the result is not known. */
  private @Nullable String reload(String node, WorkContext context) {
    try {
      Upid upid =
          Upid.parse(networks.proxmox().call(ApiCall.put(NodeNetworks.path(node))).asText());
      context.mark("applied");
      TaskEnd end = upid == null ? null : context.follow(upid);
      return end == null || end.ok() ? null : "the reload ended with: " + end.exitStatus();
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable away) {
      context.log("the connection was lost during the reload: " + away.getMessage());
      return null;
    } catch (ProxmoxException refused) {
      return "the reload failed: " + refused.getMessage();
    }
  }

  private WorkEnd takenBack(String node, String failed, WorkContext context)
      throws InterruptedException {
    try {
      back.back(node);
    } catch (NodeRollback.CommandFailedException unreachable) {
      context.log("it reverts automatically: " + unreachable.getMessage());
    }
    return WorkEnd.failed(
        failed + "; the network of " + node + " was restored" + discardPending(node));
  }

  /**
   * A refused reload or a stopped run leaves the changes pending, and a reboot would activate them
   * without the automatic revert.
   *
   * @return the end of a message; empty if nothing was pending
   */
  String discardPending(String node) throws InterruptedException {
    String remedy =
        ", and a reboot would activate them without the automatic revert; check with: pivm plan network";
    try {
      String pending = networks.read(node).pending();
      StagedStore.Staged ours = store.of(node);
      if (pending != null && (ours == null || !ours.is(pending))) {
        return "; someone else's changes are pending there" + remedy;
      }
      if (pending != null) {
        networks.revert(node);
      }
      store.forget(node);
      return pending == null ? "" : ", and the pending changes were discarded";
    } catch (ProxmoxException away) {
      return "; the changes may still be pending there" + remedy;
    }
  }

  private WorkEnd reached(
      NetworkOperation.Apply apply,
      String id,
      NodeNetwork staged,
      Instant until,
      WorkContext context)
      throws InterruptedException {
    String node = apply.node();
    String problem =
        context.await(
            Wait.upTo(Duration.between(context.now(), until)).every(PAUSE),
            () -> reach.problem(node),
            found -> found == null ? null : "a new connection to " + node + ": " + found);
    if (problem != null) {
      return awaitRevert(apply, id, problem, context);
    }
    if (!context.now().isBefore(until) && isReverted(node)) {
      forgetUnlessPending(node);
      return WorkEnd.failed(
          node
              + " was unreachable with its new network and reverted automatically; it is"
              + " reachable again");
    }
    context.mark("reached");
    context.log(node + " is reachable over a new connection");
    NodeNetwork now = networks.read(node);
    if (now.pending() != null || !now.sameAs(staged.interfaces())) {
      return takenBack(
          node, "the active network configuration is not the one that PIVM applied", context);
    }
    return apply.keep() ? confirmed(node, id) : awaitConfirmation(apply, id, context);
  }

  /** True if the change was already reverted and can no longer be confirmed. */
  private boolean isReverted(String node) throws InterruptedException {
    try {
      NetworkRollback.State state = back.status(node).state();
      return state == NetworkRollback.State.REVERTED || state == NetworkRollback.State.REVERTING;
    } catch (NodeRollback.CommandFailedException notKnown) {
      return false;
    }
  }

  private WorkEnd confirmed(String node, String id) throws InterruptedException {
    try {
      back.confirm(node, id);
    } catch (NodeRollback.CommandFailedException refused) {
      forgetUnlessPending(node);
      return WorkEnd.failed("the network of " + node + " was not kept: " + refused.getMessage());
    }
    store.forget(node);
    return WorkEnd.done("active and confirmed: " + node + " is reachable over a new connection");
  }

  /** Waits for a user to confirm the change, either on this machine or on another one. */
  private WorkEnd awaitConfirmation(NetworkOperation.Apply apply, String id, WorkContext context)
      throws InterruptedException {
    String node = apply.node();
    Instant end = context.now().plusSeconds(apply.seconds()).plus(RETURN);
    NetworkRollback.Status status = null;
    while (true) {
      try {
        status = back.status(node);
      } catch (NodeRollback.CommandFailedException notNow) {
        context.log(
            "the automatic revert on " + node + " can't be checked: " + notNow.getMessage());
      }
      boolean open =
          status == null
              || status.state() == NetworkRollback.State.ARMED
              || status.state() == NetworkRollback.State.REVERTING;
      if (!open) {
        break;
      }
      if (context.stopping() || context.now().isAfter(end)) {
        return WorkEnd.unsettled(
            "the new network of "
                + node
                + " is active and will revert unless you run: pivm network confirm "
                + node);
      }
      WorkEnd outcome = applyAnswer(node, id, context);
      if (outcome != null) {
        return outcome;
      }
      Integer left = status == null ? null : status.left();
      context.waiting(
          NetworkConfirmation.TO_KEEP
              + confirmation.offer(node)
              + "pivm network confirm "
              + node
              + (left == null ? "" : " (" + left + " s left)"));
      context.pause(PAUSE);
    }
    forgetUnlessPending(node);
    return isConfirmed(Objects.requireNonNull(status), id)
        ? WorkEnd.done("active and confirmed")
        : WorkEnd.failed(
            "it was not confirmed within "
                + apply.seconds()
                + " seconds, so the network of "
                + node
                + " reverted automatically");
  }

  /**
   * Applies the answer given at the terminal; returns null if there is no answer yet or the node
   * doesn't respond.
   */
  private @Nullable WorkEnd applyAnswer(String node, String id, WorkContext context)
      throws InterruptedException {
    NetworkConfirmation.Decision decision = confirmation.decision(node);
    if (decision == null) {
      return null;
    }
    if (decision == NetworkConfirmation.Decision.TAKE_BACK) {
      return takenBack(node, "it was declined", context);
    }
    String problem = reach.problem(node);
    if (problem != null) {
      context.log("not kept: " + node + " can't be reached over a new connection: " + problem);
      return null;
    }
    return confirmed(node, id);
  }

  private static boolean isConfirmed(NetworkRollback.Status status, String id) {
    return status.state() == NetworkRollback.State.CONFIRMED && id.equals(status.id());
  }

  /** Waits until an unreachable node has reverted the change. */
  private WorkEnd awaitRevert(
      NetworkOperation.Apply apply, String id, String problem, WorkContext context)
      throws InterruptedException {
    String node = apply.node();
    String since =
        context.await(
            Wait.upTo(RETURN).every(PAUSE),
            () -> reach.problem(node),
            found -> found == null ? null : node + " to revert its network");
    if (since != null) {
      return WorkEnd.unsettled(
          node
              + " can't be reached ("
              + since
              + "), so PIVM can't tell whether its network has been reverted");
    }
    try {
      if (isConfirmed(back.status(node), id)) {
        return WorkEnd.done("active and confirmed");
      }
    } catch (NodeRollback.CommandFailedException notKnown) {
      context.log(
          "the automatic revert on " + node + " can't be checked: " + notKnown.getMessage());
    }
    forgetUnlessPending(node);
    return WorkEnd.failed(
        node
            + " could not be reached with its new network ("
            + problem
            + "); it reverted automatically and is reachable again");
  }

  private void forgetUnlessPending(String node) throws InterruptedException {
    try {
      if (networks.read(node).pending() == null) {
        store.forget(node);
      }
    } catch (ProxmoxException away) {
      // The next read will show whether PIVM's changes are still pending.
    }
  }

  CallSettlement settle(NetworkOperation.Apply apply, CutOff cutOff, WorkContext context)
      throws InterruptedException {
    String node = apply.node();
    String id =
        cutOff.marks().stream()
            .filter(mark -> mark.startsWith(ARMING))
            .map(mark -> mark.substring(ARMING.length()))
            .findFirst()
            .orElse("");
    boolean armed = cutOff.marks().contains(ARMED);
    Instant end = context.now().plusSeconds(apply.seconds()).plus(RETURN);
    while (true) {
      String why;
      try {
        NetworkRollback.Status status = back.status(node);
        if (!armed) {
          return notApplied(node, id, status);
        }
        CallSettlement settled = outcome(node, id, status);
        if (settled
            instanceof CallSettlement.Failed(String message, String cause, List<String> log)) {
          // The run may have ended before the reload.
          return new CallSettlement.Failed(message + discardPending(node), cause, log);
        }
        if (settled != null) {
          forgetUnlessPending(node);
          return settled;
        }
        why = "a network change on " + node + " needs confirmation: pivm network confirm " + node;
      } catch (NodeRollback.CommandFailedException away) {
        why = "the automatic revert on " + node + " can't be checked: " + away.getMessage();
      }
      if (context.stopping() || !context.now().isBefore(end)) {
        return new CallSettlement.OutOfReach(why);
      }
      context.waiting(why);
      context.pause(PAUSE);
    }
  }

  /** The run was interrupted before the rollback was armed, so nothing was applied. */
  private CallSettlement notApplied(String node, String id, NetworkRollback.Status status)
      throws NodeRollback.CommandFailedException, InterruptedException {
    if (status.state() == NetworkRollback.State.ARMED && id.equals(status.id())) {
      back.back(node);
    }
    return new CallSettlement.NotDone(
        "the network of " + node + " had not been applied" + discardPending(node));
  }

  /** Returns null while the change is still waiting for confirmation. */
  private static @Nullable CallSettlement outcome(
      String node, String id, NetworkRollback.Status status) {
    if (isConfirmed(status, id)) {
      return new CallSettlement.Done(
          "the network of " + node + " is active and confirmed", List.of());
    }
    return switch (status.state()) {
      case ARMED, REVERTING -> null;
      case REVERTED ->
          new CallSettlement.Failed(
              "the network of " + node + " reverted automatically", "not confirmed", List.of());
      case NONE, CONFIRMED ->
          new CallSettlement.Unclear(
              "the state of the change on " + node + " is unknown; plan again");
    };
  }
}
