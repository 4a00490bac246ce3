package pivm.cli.plan;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import pivm.cli.terminal.CtrlC;
import pivm.engine.run.follow.StopSignal;

/**
 * While open, Ctrl-C and stopping the service end a run gracefully: no new steps start, running
 * tasks are followed to their end, and only then does the process exit. A second Ctrl-C stops
 * following them.
 */
final class InterruptHandler implements AutoCloseable {
  private static final Duration LONGEST = Duration.ofMinutes(30);

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread hook;

  private InterruptHandler(StopSignal stop, Runnable told) {
    hook =
        Thread.ofPlatform()
            .unstarted(() -> {
              // Install the handler before announcing it, so that no signal is lost.
              // Java itself would keep waiting for this hook.
              CtrlC.runs(() -> Runtime.getRuntime().halt(CtrlC.EXIT_CODE));
              told.run();
              stop.ask();
              await();
            });
  }

  /**
   * @param told prints that the run ends, and that a second Ctrl-C stops following it
   */
  static InterruptHandler asking(StopSignal stop, Runnable told) {
    var interruption = new InterruptHandler(stop, told);
    Runtime.getRuntime().addShutdownHook(interruption.hook);
    return interruption;
  }

  private void await() {
    try {
      if (!ended.await(LONGEST.toSeconds(), TimeUnit.SECONDS)) {
        System.err.println("pivm: the run did not finish; the next one will check its result.");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    ended.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException goingDown) {
      // the shutdown hook waits for this thread
    }
  }
}
