package pivm.engine.report.plan;

/**
 * The sign in front of a line of a plan. It has the same meaning as the word next to it, and helps
 * readers who only skim the plan.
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
