package pivm.engine.rails.review;

import pivm.engine.rails.Rail;

/**
 * The result of a safety rail for a whole plan.
 *
 * @param text the checked facts with their figures, as a sentence without a full stop
 */
public record RailCheck(Rail rail, State state, String text) {

  /** Combines two results, keeping the more important state. */
  public RailCheck and(RailCheck other) {
    State first = state.compareTo(other.state) <= 0 ? state : other.state;
    return new RailCheck(rail, first, text + "; " + other.text);
  }

  /** The possible states, with the most important one first. */
  public enum State {
    FORBIDS("forbids"),
    ASKS("asks"),
    /** Something is postponed. */
    WAITS("waits"),
    /** Some facts could not be read, or a manifest permits an exception. */
    OPEN("not fully checked"),
    PASSED("passed");

    private final String word;

    State(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }
}
