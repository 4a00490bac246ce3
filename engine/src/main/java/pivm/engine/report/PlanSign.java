package pivm.engine.report;

/**
 * The sign in front of a line of a plan. It conveys the same as the word, for readers who only
 * skim.
 */
public enum PlanSign {
  ADDS("+"),
  CHANGES("~"),
  /** A guest or node stops, restarts or has to wait. */
  DISTURBS("!"),
  /** Data is lost. */
  DESTROYS("-"),
  BLOCKED("x"),
  HELD("="),
  UNKNOWN("?");

  private final String text;

  PlanSign(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }
}
