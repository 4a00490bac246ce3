package pivm.engine.report.plan;

import pivm.engine.rails.Rail;

/** The reason why a change can't be made, or part of the cluster can't be compared. */
public enum BlockCause {
  NO_MEMORY("no memory"),
  NO_RIGHT("no right"),
  OFFLINE("offline"),
  LOCKED("locked"),
  /** A person has put the guest on hold, and can release it. */
  HOLD("on hold"),
  /** A person has to decide, for example about a guest that no longer exists. */
  DECISION("on hold"),
  WINDOW("waits"),
  /** The guest's node is out of service. */
  OUT_OF_SERVICE("waits"),
  NOT_IN_GIT("not in git"),
  ADDRESS("address"),
  /** The declared guest no longer exists. */
  GONE("gone"),
  /** This change depends on another change, which is blocked or not in effect yet. */
  DEPENDENCY("waits"),
  UNREADABLE("unknown"),
  /** Any other reason, explained in the notes. */
  OTHER("blocked");

  private final String word;

  BlockCause(String word) {
    this.word = word;
  }

  /** Returns a label of one or two words for the start of a line. */
  public String word() {
    return word;
  }

  static BlockCause of(Rail rail) {
    return switch (rail) {
      case RAM -> NO_MEMORY;
      case RIGHTS, FILE_RIGHTS, TOKEN -> NO_RIGHT;
      case QUORUM -> OFFLINE;
      case LOCK -> LOCKED;
      case HOLD -> HOLD;
      case DECISION -> DECISION;
      case MAINTENANCE -> OUT_OF_SERVICE;
      case WINDOW -> WINDOW;
      case REBOOT -> DEPENDENCY;
      case FOREIGN -> NOT_IN_GIT;
      case ADDRESSES -> ADDRESS;
      case PLAN,
          MANAGERS,
          EXISTENCE,
          MOVE,
          REPLICATION,
          VERSION,
          LOCK_OUT,
          PROMISE,
          SPACE,
          SNAPSHOT,
          DESTRUCTIVE,
          NAMING,
          BLAST_RADIUS ->
          OTHER;
    };
  }
}
