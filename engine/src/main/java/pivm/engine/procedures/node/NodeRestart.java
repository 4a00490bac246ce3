package pivm.engine.procedures.node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/** Restarts a node and waits until it is back, healthy and part of the quorum. */
public final class NodeRestart {
  public static final String BOOT = "restarting from boot ";

  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /**
   * A node reports that it is shutting down about two seconds after the request (pve-manager,
   * API2/Nodes.pm).
   */
  private static final Duration GRACE = Duration.ofSeconds(30);

  private final NodeUpdate node;
  private final List<String> healthChecks;
  private final int minutes;

  /**
   * @param healthChecks commands on the node that exit with 0 if it is healthy
   * @param minutes time limit for the restart
   */
  public NodeRestart(NodeUpdate node, List<String> healthChecks, int minutes) {
    this.node = node;
    this.healthChecks = List.copyOf(healthChecks);
    this.minutes = minutes;
  }

  /**
   * Restarts the node.
   *
   * @param goOn the command that resumes the run after PIVM's own node has restarted; null on other
   *     nodes
   * @param record receives the node's state before the restart
   */
  public WorkEnd run(@Nullable String goOn, Consumer<HostFacts> record)
      throws IOException, InterruptedException {
    HostFacts before = node.readFacts();
    if (goOn != null) {
      node.once(LIMIT, "onboot", goOn);
    }
    record.accept(before);
    node.context().mark(BOOT + before.boot());
    try {
      node.task(ApiCall.post("/nodes/" + node.name() + "/status").with("command", "reboot"));
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable lost) {
      // The node may already be shutting down. Its boot id will later show whether it has
      // restarted.
      node.context().log(String.valueOf(lost.getMessage()));
    }
    return back(before.boot(), before.failed(), goOn != null);
  }

  /** True if the node is shutting down, or has restarted and no longer has the given boot id. */
  public boolean isGoingDown(String boot) throws InterruptedException {
    Instant until = node.context().now().plus(GRACE);
    while (true) {
      try {
        HostFacts now = node.state();
        if (!now.boot().equals(boot) || now.stopping()) {
          return true;
        }
      } catch (IOException silent) {
        return true;
      }
      if (!node.context().now().isBefore(until)) {
        return false;
      }
      node.context().pause(PAUSE);
    }
  }

  /** Waits until the node has restarted. */
  public WorkEnd back(String boot, List<String> failedBefore) throws InterruptedException {
    return back(boot, failedBefore, false);
  }

  private WorkEnd back(String boot, List<String> failedBefore, boolean own)
      throws InterruptedException {
    Instant deadline = node.context().now().plus(Duration.ofMinutes(minutes));
    while (true) {
      // The node can't shut down while PIVM's service is waiting for it to come back.
      if (own && node.context().stopping()) {
        return WorkEnd.unsettled(node.name() + " is restarting; the update continues afterwards");
      }
      String problem = problem(boot, failedBefore);
      if (problem == null) {
        return WorkEnd.done(node.name() + " is back, healthy and part of the quorum");
      }
      if (!node.context().now().isBefore(deadline)) {
        return WorkEnd.failed(
            node.name()
                + " was restarted, but "
                + problem
                + " within "
                + minutes
                + " minutes; the other nodes are not updated. Once the node is healthy, bring its guests back with: pivm update hosts --continue");
      }
      node.context().waiting(node.name() + ": " + problem);
      node.context().pause(PAUSE);
    }
  }

  /** The reason why the node is not ready yet; null if it is. */
  private @Nullable String problem(String boot, List<String> failedBefore)
      throws InterruptedException {
    try {
      HostFacts now = node.state();
      if (now.boot().equals(boot)) {
        return "it did not come back up";
      }
      if (!node.inQuorum()) {
        return "it is not part of the quorum";
      }
      List<String> failed =
          now.failed().stream().filter(unit -> !failedBefore.contains(unit)).toList();
      if (!failed.isEmpty()) {
        return "these services failed: " + String.join(", ", failed);
      }
      for (String check : healthChecks) {
        try {
          node.once(LIMIT, "check", check);
        } catch (IOException failure) {
          return "its health check is failing (" + failure.getMessage() + ")";
        }
      }
      return null;
    } catch (IOException silent) {
      return "it is not responding (" + silent.getMessage() + ")";
    }
  }
}
