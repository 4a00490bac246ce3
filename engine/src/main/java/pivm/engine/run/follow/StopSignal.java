package pivm.engine.run.follow;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.Actor;

/**
 * Lets the user stop a run. After the first request, no new steps start; after the second, the run
 * also abandons running tasks.
 */
public final class StopSignal {

  private final AtomicInteger asked = new AtomicInteger();
  private @Nullable StopSignal next;
  private Actor.@Nullable Human person;
  private Consumer<Actor.Human> refusal = _ -> {};

  /** Requests a stop. Can be called from any thread and from signal handlers. */
  public synchronized void ask() {
    asked.incrementAndGet();
    if (next != null) {
      next.ask();
    }
  }

  /** Requests a stop for a person who doesn't want the rest, unlike a service that is ending. */
  public synchronized void ask(Actor.Human by) {
    ask();
    refuse(by);
  }

  private synchronized void refuse(Actor.Human by) {
    if (person == null) {
      person = by;
      refusal.accept(by);
    }
    if (next != null) {
      next.refuse(by);
    }
  }

  /** Sets what the first person's request does. The process may end right after it. */
  public synchronized void onRefusal(Consumer<Actor.Human> action) {
    refusal = action;
    if (person != null) {
      action.accept(person);
    }
  }

  public synchronized boolean isRefused() {
    return person != null;
  }

  /** Passes all requests, including earlier ones, to another signal instead of the previous one. */
  public synchronized void forwardTo(StopSignal other) {
    next = other;
    for (int i = 0; i < asked.get(); i++) {
      other.ask();
    }
    if (person != null) {
      other.refuse(person);
    }
  }

  /** Returns true if no new steps may start. The run still waits for running tasks. */
  public boolean stopping() {
    return asked.get() > 0;
  }

  /** Returns true if running tasks are abandoned; the next run determines their results. */
  public boolean leaving() {
    return asked.get() > 1;
  }
}
