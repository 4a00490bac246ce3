package pivm.cli.laws;

/** How a request's last command is run. A manner that doesn't suit it counts as {@link #PLAIN}. */
enum Manner {
  /** With {@code --yes} and the printed confirmations. */
  PLAIN,
  /** Planned by its other routes first. */
  COMPARED,
  /** Planned with a failing read first. */
  BLIND,
  /** What needs no approval first, and the rest with the confirmations that this run prints. */
  IN_TWO,
  /** By the timer, with nobody to approve. */
  TIMER,
  /** By pasting its script. */
  PASTED,
  KILLED,
  UNDONE,
  /** Undone, and that undo is killed and resumed. */
  UNDO_KILLED,
  /** Killed, resumed, and then undone. */
  RESUMED_UNDONE,
  /** By a person at a terminal, who answers its questions. */
  TYPED,
  /** With {@code pivm approve} in place of the confirmations. */
  APPROVED,
  /** Followed by the command that it advises: the next one, or else the way back. */
  ADVISED;

  boolean kills() {
    return this == KILLED || this == RESUMED_UNDONE;
  }

  boolean undoes() {
    return this == UNDONE || this == UNDO_KILLED || this == RESUMED_UNDONE;
  }
}
