package pivm.cli.plan;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CtrlC;
import pivm.engine.rails.Actor;
import pivm.engine.run.follow.ExitDelay;
import pivm.engine.run.follow.StopSignal;

/**
 * Ends a run gracefully on Ctrl-C or when the service is stopped. While this handler is open, an
 * interrupt prevents new steps from starting, and the process exits only after the running tasks
 * have finished. After a second Ctrl-C, PIVM no longer waits for those tasks.
 */
public final class InterruptHandler implements AutoCloseable {

  private static final Duration AFTER_RUN = Duration.ofSeconds(30);
  private static final CountDownLatch COMMAND_ENDED = new CountDownLatch(1);

  private volatile boolean awaitsCommand;
  private final ExitDelay delay;

  private InterruptHandler(Runnable stop, Runnable onInterrupt) {
    delay =
        new ExitDelay(
            () -> {
              // Install the handler for the second Ctrl-C before telling the user about it, so that
              // no signal is lost. Without the handler, Java would keep waiting for this shutdown
              // hook.
              CtrlC.runs(() -> Runtime.getRuntime().halt(CtrlC.EXIT_CODE));
              onInterrupt.run();
              stop.run();
            },
            this::beforeExit);
  }

  /**
   * @param onInterrupt tells the user that the run is ending, and that pressing Ctrl-C again ends
   *     the wait
   */
  public static InterruptHandler asking(StopSignal stop, Runnable onInterrupt) {
    return new InterruptHandler(stop::ask, onInterrupt);
  }

  /**
   * Variant for a command, which a person at its terminal stops because they don't want the rest.
   */
  static InterruptHandler of(CommandCall call, StopSignal stop, Runnable onInterrupt) {
    return call.shell().terminal().in() && Actors.of(call.shell()) instanceof Actor.Human person
        ? new InterruptHandler(() -> stop.ask(person), onInterrupt)
        : asking(stop, onInterrupt);
  }

  /**
   * Lets the process also wait for what the command does after the run, such as editing entries.
   */
  void awaitCommand() {
    awaitsCommand = true;
  }

  /** Reports that the process has nothing left to do. */
  public static void commandEnded() {
    COMMAND_ENDED.countDown();
  }

  private void beforeExit(boolean ended) {
    try {
      if (!ended) {
        System.err.println("pivm: the run did not finish; the next run will check how far it got.");
      } else if (awaitsCommand && !COMMAND_ENDED.await(AFTER_RUN.toSeconds(), TimeUnit.SECONDS)) {
        System.err.println("pivm: the command did not finish; check the manifests with pivm plan.");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    delay.close();
  }
}
