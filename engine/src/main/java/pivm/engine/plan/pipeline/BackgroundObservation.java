package pivm.engine.plan.pipeline;

import java.time.Duration;
import java.util.SortedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ClusterOutline;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.observe.ParallelReads;

/**
 * An observation of the cluster that runs in the background, for example while manifests are read.
 * Closing the observation cancels any reads that are still in progress.
 */
public final class BackgroundObservation implements AutoCloseable {
  private final Observer observer;
  private final ObservationRequest request;
  private final FutureTask<Boolean> preparation;
  private final FutureTask<Result> seen;
  private final CountDownLatch outlined = new CountDownLatch(1);
  private volatile @Nullable ClusterOutline outline;

  /** The observed cluster, and the time it took to read it. */
  public record Result(Inventory inventory, Duration took) {}

  private BackgroundObservation(
      Observer observer, ObservationRequest request, Runnable preparation) {
    this.preparation = new FutureTask<>(preparation, true);
    this.observer = observer;
    this.request = request;
    this.seen = new FutureTask<>(this::read);
  }

  private Result read() throws InterruptedException {
    try {
      preparation.run();
      awaitPreparation();
      return at(
          observer,
          request,
          first -> {
            outline = first;
            outlined.countDown();
          });
    } finally {
      outlined.countDown();
    }
  }

  /** Waits for the outline; null if none precedes the result of {@link #of}. */
  @Nullable ClusterOutline outline(SortedSet<Integer> wanted) throws InterruptedException {
    if (!request.managed().containsAll(wanted)) {
      return null;
    }
    outlined.await();
    return outline;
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
    return begin(observer, request, () -> {});
  }

  /**
   * Starts an observation, and returns immediately.
   *
   * @param preparation a read to make first, which would otherwise need a connection of its own
   */
  public static BackgroundObservation begin(
      Observer observer, ObservationRequest request, Runnable preparation) {
    var observation = new BackgroundObservation(observer, request, preparation);
    Thread.ofPlatform().daemon().name("looking").start(observation.seen);
    return observation;
  }

  /**
   * Returns the observation; reads the cluster again if the configuration of another guest is
   * needed.
   */
  Result of(SortedSet<Integer> wanted) throws InterruptedException {
    if (!request.managed().containsAll(wanted)) {
      close();
      return at(observer, ObservationRequest.of(wanted).since(request.earlier()), _ -> {});
    }
    return ParallelReads.result(seen);
  }

  /** Waits for the preparation, and throws its failure. */
  public void awaitPreparation() throws InterruptedException {
    ParallelReads.result(preparation);
  }

  /** Reads the cluster now. */
  public static Result at(Observer observer, SortedSet<Integer> wanted) {
    return at(observer, ObservationRequest.of(wanted), _ -> {});
  }

  private static Result at(
      Observer observer, ObservationRequest request, Consumer<ClusterOutline> outline) {
    long began = System.nanoTime();
    Inventory inventory = observer.observe(request, outline);
    return new Result(inventory, Duration.ofNanos(System.nanoTime() - began));
  }

  @Override
  public void close() {
    seen.cancel(true);
  }
}
