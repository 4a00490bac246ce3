package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.observe.ClusterOutline;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.UnreadableKind;
import pivm.proxmox.ProxmoxException;

/**
 * Reads the kinds other than guests, a few at a time, since each read needs a connection or a
 * process.
 */
record KindReading(List<KindObserver> kinds) {
  private static final int AT_ONCE = 4;

  void readAhead(ClusterOutline outline) throws InterruptedException {
    each(kind -> Executors.callable(() -> kind.readAhead(outline)));
  }

  List<KindPlanner> planners(Inventory inventory) throws InterruptedException {
    return each(kind -> () -> observeKind(kind, inventory));
  }

  /** The API can't be used if PIVM only has access to the cluster's files. */
  private static KindPlanner observeKind(KindObserver kind, Inventory inventory)
      throws InterruptedException {
    try {
      return kind.observe(inventory);
    } catch (ProxmoxException.Unreachable unreachable) {
      return new UnreadableKind(kind.kind(), String.valueOf(unreachable.getMessage()));
    }
  }

  private <T> List<T> each(Function<KindObserver, Callable<T>> read) throws InterruptedException {
    ExecutorService threads =
        Executors.newFixedThreadPool(AT_ONCE, Thread.ofPlatform().daemon().factory());
    try {
      List<T> results = new ArrayList<>();
      for (Future<T> task : kinds.stream().map(kind -> threads.submit(read.apply(kind))).toList()) {
        results.add(ParallelReads.result(task));
      }
      return results;

    } finally {
      threads.shutdownNow();
    }
  }
}
