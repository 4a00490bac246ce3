package pivm.engine.run.follow;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;

/** Keeps the process alive after Ctrl-C or SIGTERM until a run's steps in progress have ended. */
public final class ExitDelay implements AutoCloseable {
  private static final Duration LONGEST = Duration.ofMinutes(30);

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread hook;

  /**
   * @param stop ends the run
   * @param last runs just before the exit, and is told whether the run has ended
   * @throws PivmException if the process is exiting already
   */
  public ExitDelay(Runnable stop, Consumer<Boolean> last) {
    hook =
        Thread.ofPlatform()
            .unstarted(() -> {
              stop.run();
              try {
                last.accept(ended.await(LONGEST.toSeconds(), TimeUnit.SECONDS));
              } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
              }
            });
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      throw new PivmException(
          ExitCode.PARTLY_DONE, shuttingDown, "Stopped as asked. To finish: pivm resume");
    }
  }

  public static ExitDelay asking(StopSignal stop) {
    return new ExitDelay(stop::ask, _ -> {});
  }

  @Override
  public void close() {
    ended.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The shutdown hook waits for this thread.
    }
  }
}
