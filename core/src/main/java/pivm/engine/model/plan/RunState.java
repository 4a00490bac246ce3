package pivm.engine.model.plan;

import java.util.Locale;

/** How a run has ended, as a whole or for one guest. */
public enum RunState {
  DONE,
  PARTLY,
  /** The run has done nothing to the guest in question. */
  LEFT_OUT,
  FAILED,
  INTERRUPTED,
  /** The run was interrupted, and a later run checked how its last steps had ended. */
  SETTLED,
  /** The run is still in progress, or its manager was stopped. */
  NOT_ENDED;

  /** Returns the word in journals and in the history. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Returns the words for a sentence. */
  public String text() {
    return this == PARTLY ? "partly done" : word();
  }
}
