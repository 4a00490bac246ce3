package pivm.engine.model.reach;

import java.util.Locale;

/** Whether a connection passes, in ascending order. */
public enum Reach {
  CLOSED,
  UNKNOWN,
  OPEN;

  /** The answer if a packet has to pass both. */
  public Reach and(Reach other) {
    return compareTo(other) < 0 ? this : other;
  }

  /** Returns the word in JSON. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
