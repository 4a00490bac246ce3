package pivm.engine.model.inventory;

import pivm.engine.text.Worded;

/** The power state of a guest. A paused VM counts as running, because it uses memory. */
public enum PowerState implements Worded {
  RUNNING,
  STOPPED,
  /** Stopped with its memory saved to disk ({@code lock: suspended}). */
  SUSPENDED,
  /** The node is offline, or the data that was read contains no power state. */
  UNKNOWN
}
