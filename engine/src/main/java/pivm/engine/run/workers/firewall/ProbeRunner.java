package pivm.engine.run.workers.firewall;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/** Waits for the nodes to enforce a change, and tries connections. */
final class ProbeRunner {
  /** Nodes reread the files every ten seconds, and then need a moment to load the rules. */
  private static final Duration INTERVAL = Duration.ofSeconds(13);

  /** Proxmox closes a connection that has been idle for five seconds. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(2);

  private static final int AT_ONCE = 32;

  private final WorkContext context;
  private final boolean keepsOpen;

  /**
   * @param keepsOpen true to keep the connection in use, since it outlasts a lock-out
   */
  ProbeRunner(WorkContext context, boolean keepsOpen) {
    this.context = context;
    this.keepsOpen = keepsOpen;
  }

  /** The interval is over when either the node's clock or this machine's says so. */
  void awaitEnforcement() {
    context.waiting("waiting for the nodes to load the rules");
    Instant end = context.now().plus(INTERVAL);
    long start = nodeTime();
    Duration pause = Duration.ofMillis(100);
    do {
      Duration left = Duration.between(context.now(), end);
      if (!left.isPositive()) {
        return;
      }
      context.pause(Collections.min(List.of(pause, left)));
      pause = keepsOpen ? KEEP_ALIVE : pause.multipliedBy(16);
    } while (nodeTime() - start <= INTERVAL.toSeconds() || start == 0);
  }

  /** Returns 0 if it can't be read. */
  private long nodeTime() {
    try {
      return Long.parseLong(
          context
              .proxmox()
              .call(ApiCall.get("/nodes/localhost/time"))
              .asObject()
              .text("time", "0"));
    } catch (ProxmoxException unread) {
      return 0;
    }
  }

  /** Tries the connections side by side. */
  List<Probe> failing(List<Probe> probes) throws InterruptedException {
    try (var threads = Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
      List<Future<Boolean>> results =
          probes.stream()
              .map(one -> one.connects() ? threads.submit(one.works()) : askHere(one))
              .toList();
      threads.shutdown();
      while (!threads.awaitTermination(KEEP_ALIVE.toMillis(), TimeUnit.MILLISECONDS) && keepsOpen) {
        nodeTime();
      }
      List<Probe> failing = new ArrayList<>();
      for (int i = 0; i < probes.size(); i++) {
        if (!worked(results.get(i))) {
          failing.add(probes.get(i));
        }
      }
      return failing;
    }
  }

  /** Only this thread has the connection that outlasts a lock-out. */
  private static Future<Boolean> askHere(Probe probe) {
    var answer = new FutureTask<>(probe.works());
    answer.run();
    return answer;
  }

  private static boolean worked(Future<Boolean> result) throws InterruptedException {
    try {
      return result.get();
    } catch (ExecutionException failed) {
      return false;
    }
  }
}
