package pivm.engine.run.workers.health;

/**
 * The result of a health check.
 *
 * @param reason why the check failed or couldn't run; empty if it passed. It may quote the guest
 */
public record HealthDiagnosis(State state, String reason, Symptom symptom) {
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

  /**
   * How a check has failed.
   *
   * @param words PIVM's own, without any text of the guest
   * @param port the one that took no connection; 0 if none
   * @param silent true if nothing has answered on the network, as behind a firewall
   */
  public record Symptom(String words, int port, boolean silent) {
    public static final Symptom NO_ADDRESS = new Symptom("it reports no address", 0, true);
    static final Symptom UNSPECIFIC = new Symptom("it doesn't answer", 0, true);

    static Symptom of(String words) {
      return new Symptom(words, 0, false);
    }
  }

  public HealthDiagnosis(State state, String reason) {
    this(state, reason, Symptom.UNSPECIFIC);
  }

  HealthDiagnosis showing(Symptom shown) {
    return new HealthDiagnosis(state, reason, shown);
  }

  public boolean fails() {
    return state == State.FAILS;
  }

  public boolean works() {
    return state == State.WORKS;
  }
}
