package pivm.engine.run.workers.health;

/**
 * The result of a health check.
 *
 * @param reason why the check failed or couldn't run; empty if it passed
 */
public record HealthDiagnosis(State state, String reason) {
  static final HealthDiagnosis GOOD = new HealthDiagnosis(State.WORKS, "");

  /** The state of a guest. */
  public enum State {
    WORKS,
    FAILS,
    /**
     * The check couldn't run because a node or service is unreachable. The guest may be healthy.
     */
    UNKNOWN
  }

  public boolean fails() {
    return state == State.FAILS;
  }

  public boolean works() {
    return state == State.WORKS;
  }
}
