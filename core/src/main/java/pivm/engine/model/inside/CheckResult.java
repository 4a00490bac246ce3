package pivm.engine.model.inside;

/**
 * What a look has learnt from a guest's declared health check.
 *
 * @param words how it fails, in PIVM's own words, or why that is unknown; otherwise empty
 */
public record CheckResult(State state, String words) {
  public static final CheckResult NONE = new CheckResult(State.NONE, "");
  public static final CheckResult PASSES = new CheckResult(State.PASSES, "");

  public enum State {
    NONE,
    PASSES,
    FAILS,
    UNKNOWN
  }

  public static CheckResult fails(String how) {
    return new CheckResult(State.FAILS, how);
  }

  public static CheckResult unknown(String why) {
    return new CheckResult(State.UNKNOWN, why);
  }
}
