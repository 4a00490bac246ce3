package pivm.engine.manager.pipeline;

import java.time.Duration;
import java.util.SortedSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;

/**
 * An observation of the cluster that runs in the background, for example while manifests are read.
 * Closing the observation cancels any reads that are still in progress.
 */
public final class BackgroundObservation implements AutoCloseable {
  private final Observer observer;
  private final ObservationRequest request;
  private final FutureTask<Result> seen;

  /** The observed cluster, and the time it took to read it. */
  record Result(Inventory inventory, Duration took) {}

  private BackgroundObservation(
      Observer observer, ObservationRequest request, FutureTask<Result> seen) {
    this.observer = observer;
    this.request = request;
    this.seen = seen;
  }

  /**
   * Starts reading the cluster, and returns immediately.
   *
   * @param guests guests whose configuration will probably be needed
   */
  public static BackgroundObservation begin(Observer observer, SortedSet<Integer> guests) {
    return begin(observer, ObservationRequest.of(guests));
  }

  /** Starts an observation, and returns immediately. */
  public static BackgroundObservation begin(Observer observer, ObservationRequest request) {
    var seen = new FutureTask<>(() -> at(observer, request));
    Thread.ofPlatform().daemon().name("looking").start(seen);
    return new BackgroundObservation(observer, request, seen);
  }

  /**
   * Returns the observation; reads the cluster again if the configuration of another guest is
   * needed.
   */
  Result of(SortedSet<Integer> wanted) throws InterruptedException {
    if (!request.managed().containsAll(wanted)) {
      close();
      return at(observer, ObservationRequest.of(wanted).since(request.earlier()));
    }
    try {
      return seen.get();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RuntimeException reason) {
        throw reason;
      }
      throw new IllegalStateException(failed.getCause());
    }
  }

  /** Reads the cluster now. */
  static Result at(Observer observer, SortedSet<Integer> wanted) {
    return at(observer, ObservationRequest.of(wanted));
  }

  private static Result at(Observer observer, ObservationRequest request) {
    long began = System.nanoTime();
    Inventory inventory = observer.observe(request);
    return new Result(inventory, Duration.ofNanos(System.nanoTime() - began));
  }

  @Override
  public void close() {
    seen.cancel(true);
  }
}
