package pivm.engine.run.follow;

import java.time.Duration;
import java.time.Instant;
import pivm.proxmox.TimeSource;

/** Handles all waiting during a run. A wait ends early if the user stops the run. */
public final class RunWaits {

  /** Thrown if the user abandons running tasks. */
  public static final class Abandoned extends RuntimeException {
    Abandoned() {
      super("left running", null, false, false);
    }
  }

  /** Thrown if the user stopped the run before this step was sent. */
  public static final class Stopped extends RuntimeException {
    Stopped() {
      super("stopped", null, false, false);
    }
  }

  private final TimeSource time;
  private final StopSignal stop;

  public RunWaits(TimeSource time, StopSignal stop) {
    this.time = time;
    this.stop = stop;
  }

  public Instant now() {
    return time.now();
  }

  /** Waits for something that is already running. The first stop request doesn't end this wait. */
  public void whileRunning(Duration pause) {
    if (stop.leaving()) {
      throw new Abandoned();
    }
    sleep(pause);
  }

  /** Waits before a call is sent. The first stop request ends this wait. */
  public void beforeSending(Duration pause) {
    checkNotStopping();
    sleep(pause);
    checkNotStopping();
  }

  public boolean stopping() {
    return stop.stopping();
  }

  public void checkNotStopping() {
    if (stop.stopping()) {
      throw new Stopped();
    }
  }

  private void sleep(Duration pause) {
    try {
      time.sleep(pause);
    } catch (InterruptedException interrupted) {
      stop.ask();
    }
  }

  /** Returns the exception that ends a step whose thread was interrupted. */
  public Abandoned interrupted() {
    stop.ask();
    return new Abandoned();
  }
}
