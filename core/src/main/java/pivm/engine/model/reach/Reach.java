package pivm.engine.model.reach;

import pivm.engine.text.Worded;

/** Whether a connection passes, in ascending order. */
public enum Reach implements Worded {
  CLOSED,
  UNKNOWN,
  OPEN;

  /** The answer if a packet has to pass both. */
  public Reach and(Reach other) {
    return compareTo(other) < 0 ? this : other;
  }
}
