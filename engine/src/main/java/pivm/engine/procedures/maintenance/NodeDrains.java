package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;

/** Connects the steps of a node's drain or return with the step that has opened it. Thread-safe. */
public final class NodeDrains {
  private final Map<String, NodeDrain> drains = new ConcurrentHashMap<>();
  private final Map<String, NodeReturn> returns = new ConcurrentHashMap<>();

  /**
   * @param drain null if the node needn't be emptied
   */
  public void open(String node, @Nullable NodeDrain drain) {
    drains.compute(node, (_, _) -> drain);
  }

  /**
   * @param back null if there is nothing to bring back
   */
  public void openReturn(String node, @Nullable NodeReturn back) {
    returns.compute(node, (_, _) -> back);
  }

  /** Returns the guests that may still run when a node is rebooted. */
  Set<Integer> leftToNode(String node) {
    NodeDrain drain = drains.get(node);
    return drain == null ? Set.of() : drain.leftToNode();
  }

  /** The worker's own ends of a drain and of a return. */
  public interface Ends {
    WorkEnd emptied(NodeSession node, NodeDrain drain) throws IOException, InterruptedException;

    WorkEnd returned(NodeSession node, NodeReturn back) throws IOException, InterruptedException;
  }

  public WorkEnd work(NodeSession node, DrainOperation operation, Ends ends)
      throws IOException, InterruptedException {
    NodeDrain drain = drains.get(node.name());
    NodeReturn back = returns.get(node.name());
    WorkEnd needless = WorkEnd.done("there is nothing to do");
    return switch (operation) {
      case DrainOperation.OfGuest one when one.action().empties() ->
          drain == null ? needless : drain.work(node, one);
      case DrainOperation.OfGuest one -> back == null ? needless : back.work(node, one);
      case DrainOperation.OfNode one ->
          switch (one.stage()) {
            case HA_MAINTENANCE -> drain == null ? needless : drain.leaveToHa(node);
            case EMPTIED -> drain == null ? needless : ends.emptied(node, drain);
            case RETURNED -> back == null ? needless : ends.returned(node, back);
          };
    };
  }

  /**
   * Determines the result of an interrupted step, whose last call has ended by now.
   *
   * @param again how to continue, as a sentence
   */
  public static CallSettlement settle(DrainOperation operation, WorkContext context, String again) {
    ObservedGuest guest =
        operation instanceof DrainOperation.OfGuest one
            ? context.observer().guest(one.guest())
            : null;
    if (guest != null && operation instanceof DrainOperation.OfGuest one) {
      boolean here = guest.node().equals(one.node());
      boolean done =
          switch (one.action()) {
            case LEAVE, LEAVE_BY_HA -> !here;
            case SHUT_DOWN -> !guest.running();
            case RETURN -> here;
            case START -> guest.running();
          };
      if (done) {
        return new CallSettlement.Done(
            guest.subject()
                + " is "
                + (guest.running() ? "running" : "stopped")
                + " on "
                + guest.node()
                + ". "
                + again,
            List.of());
      }
    }
    return new CallSettlement.NotDone("its progress was recorded. " + again);
  }
}
