package pivm.engine.run.workers.firewall;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.NetworkRollback;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.network.NodeRollback;
import pivm.proxmox.ClusterStatus;

/**
 * The timers that restore a firewall's file, one on each node. The nodes share a mark, so the first
 * one that confirms or reverts decides for all.
 */
final class NodeTimers {
  private static final String ARMED = "timer ";
  private static final int SECONDS = NetworkRollback.MOST_WITH_HA;
  private static final Duration RENEWAL = Duration.ofSeconds(10);

  private final NodeRollback back;
  private final WorkContext context;
  private final List<String> nodes = new ArrayList<>();
  private String id = "";
  private boolean failedToStart;
  private Instant renewed = Instant.EPOCH;

  /**
   * @param marks those of an interrupted step
   */
  NodeTimers(NodeRollback back, WorkContext context, List<String> marks) {
    this.back = back;
    this.context = context;
    marks.stream()
        .filter(mark -> mark.startsWith(ARMED))
        .map(mark -> mark.split(" "))
        .forEach(words -> {
          id = words[1];
          nodes.add(words[2]);
        });
  }

  /** Begins with the node that PIVM talks to, since that one stays within reach. */
  void arm(FirewallScope scope) throws EditSender.Stopped, InterruptedException {
    id = Long.toString(context.now().toEpochMilli());
    renewed = context.now();
    for (ClusterStatus.Member member :
        ClusterProbes.members(context).stream()
            .sorted(Comparator.comparing(one -> !one.local()))
            .toList()) {
      String node = member.name();
      context.mark(ARMED + id + " " + node);
      try {
        back.arm(node, SECONDS, id, scope.file());
        nodes.add(node);
      } catch (NodeRollback.CommandFailedException failed) {
        failedToStart = true;
        throw new EditSender.Stopped(
            "the timer that would revert it can't be started on "
                + node
                + ": "
                + failed.getMessage());
      }
      renewIfDue();
    }
  }

  void renewIfDue() throws EditSender.Stopped, InterruptedException {
    if (context.now().isAfter(renewed.plus(RENEWAL))) {
      renew();
    }
  }

  /**
   * Extends the timers side by side, so that the time that is left doesn't depend on their number.
   */
  void renew() throws EditSender.Stopped, InterruptedException {
    renewed = context.now();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var calls = new LinkedHashMap<String, Future<?>>();
      for (String node : nodes) {
        calls.put(
            node,
            threads.submit(() -> {
              back.extend(node, SECONDS, id);
              return node;
            }));
      }
      for (var call : calls.entrySet()) {
        try {
          call.getValue().get();
        } catch (ExecutionException failed) {
          throw new EditSender.Stopped(
              "the timer on "
                  + call.getKey()
                  + " can't be extended: "
                  + Objects.requireNonNull(failed.getCause()).getMessage());
        }
      }
    }
  }

  /** Returns why the change doesn't stay; null if it does, or if there are no timers. */
  @Nullable String confirm() throws InterruptedException {
    for (String node : nodes) {
      try {
        back.confirm(node, id);
      } catch (NodeRollback.CommandFailedException failed) {
        if (node.equals(nodes.getFirst())) {
          return failed.getMessage();
        }
        context.log("the timer on " + node + " will end without effect: " + failed.getMessage());
      }
    }
    return null;
  }

  /** Makes the first node restore the file. The other timers then end without effect. */
  boolean revert() throws InterruptedException {
    try {
      if (!nodes.isEmpty() && id.equals(back.status(nodes.getFirst()).id())) {
        back.back(nodes.getFirst());
      }
      return true;
    } catch (NodeRollback.CommandFailedException failed) {
      context.log(String.valueOf(failed.getMessage()));
      return false;
    }
  }

  boolean failedToStart() {
    return failedToStart;
  }

  boolean areRunning() {
    return !nodes.isEmpty();
  }

  /** False once an interrupted step is so old that its timers have ended. */
  boolean mayStillFire() {
    return context
        .now()
        .isBefore(Instant.ofEpochMilli(Long.parseLong(id)).plus(Duration.ofMinutes(10)));
  }

  void forget() {
    nodes.clear();
  }
}
