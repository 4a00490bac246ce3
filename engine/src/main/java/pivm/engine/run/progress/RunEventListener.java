package pivm.engine.run.progress;

import pivm.engine.run.follow.StopSignal;

/** Receives the events of a run, one at a time and in order. */
@FunctionalInterface
public interface RunEventListener {

  void on(RunEvent event);

  /** Receives the signal that stops the run, for a listener that lets a person do that. */
  default void follows(StopSignal stop) {}

  /** A listener that ignores all events. */
  static RunEventListener none() {
    return _ -> {};
  }
}
