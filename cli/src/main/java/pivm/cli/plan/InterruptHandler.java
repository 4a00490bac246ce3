package pivm.cli.plan;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.follow.StopSignal;

/**
 * While open, Ctrl-C and stopping the service end a run gracefully: no new steps start, running
 * tasks are followed to their end, and only then does the process exit. A second Ctrl-C stops
 * following them.
 */
final class InterruptHandler implements AutoCloseable {
  private static final Duration LONGEST = Duration.ofMinutes(30);

  /** The exit code that shells use for an interrupted program: 128 plus the signal's number. */
  private static final int INTERRUPTED = 130;

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread hook;

  private InterruptHandler(StopSignal stop, Runnable told) {
    hook =
        Thread.ofPlatform()
            .unstarted(() -> {
              // Install the handler before announcing it, so that no signal is lost.
              letGoWhenAskedAgain();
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

  /**
   * After a second interrupt, Java keeps waiting for its shutdown hooks. Only jdk.unsupported
   * contains signal handlers, and javac doesn't allow it without a warning, so it is called by
   * reflection. If it is missing, the other way to stop, which is printed, still works.
   */
  private static void letGoWhenAskedAgain() {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object lettingGo =
          Proxy.newProxyInstance(
              InterruptHandler.class.getClassLoader(),
              new Class<?>[] {handler},
              InterruptHandler::letGo);
      Object interruption = signal.getConstructor(String.class).newInstance("INT");
      signal.getMethod("handle", signal, handler).invoke(null, interruption, lettingGo);
    } catch (ReflectiveOperationException absent) {
      // kill -9 stays
    }
  }

  private static @Nullable Object letGo(Object proxy, Method called, Object[] arguments) {
    if (called.getName().equals("handle")) {
      Runtime.getRuntime().halt(INTERRUPTED);
    }
    return null;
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
