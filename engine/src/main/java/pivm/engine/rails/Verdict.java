package pivm.engine.rails;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.CommandAdvice;

/**
 * The verdict of a safety rail.
 *
 * @param step the id of the step; null for the whole plan, or a change without steps
 * @param finding a sentence with the relevant figures
 * @param advice a command that resolves the finding and that reports may omit; null if there is
 *     none
 * @param detail the facts in the finding, for reports that arrange them differently; null if none
 * @param approver the user who answered the question about the step; null if there is none
 */
public record Verdict(
    Rail rail,
    @Nullable String step,
    Result result,
    String finding,
    @Nullable CommandAdvice advice,
    @Nullable VerdictDetail detail,
    @Nullable String approver) {

  public Verdict(Rail rail, @Nullable String step, Result result, String message) {
    this(rail, step, result, message, null, null, null);
  }

  /**
   * The possible results, from best to worst. An approval stays valid unless one of the results
   * gets worse.
   */
  public enum Result {
    ALLOWED,
    CONFIRM,
    BLOCKED;

    /** Returns the word in JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Verdict allowed(Rail rail, @Nullable String step, String message) {
    return new Verdict(rail, step, Result.ALLOWED, message);
  }

  public static Verdict confirm(Rail rail, @Nullable String step, String message) {
    return new Verdict(rail, step, Result.CONFIRM, message);
  }

  public static Verdict blocked(Rail rail, @Nullable String step, String message) {
    return new Verdict(rail, step, Result.BLOCKED, message);
  }

  public Verdict with(VerdictDetail facts) {
    return new Verdict(rail, step, result, finding, advice, facts, approver);
  }

  public Verdict advising(@Nullable CommandAdvice command) {
    return new Verdict(rail, step, result, finding, command, detail, approver);
  }

  /** Removes the advice if it has the given purpose. */
  public Verdict without(CommandAdvice.Purpose purpose) {
    return advice != null && advice.purpose() == purpose ? advising(null) : this;
  }

  /**
   * Returns a copy that allows the step, now that it has been approved.
   *
   * @param how the form of the answer, as part of a sentence
   * @param approver null if the answer was an id, which anyone may have passed on
   */
  public Verdict answered(String how, @Nullable String approver) {
    return new Verdict(rail, step, Result.ALLOWED, message() + "; " + how, null, detail, approver);
  }

  /** Adds the reason why an earlier answer doesn't count. */
  public Verdict stillOpen(String why) {
    return new Verdict(
        rail,
        step,
        result,
        message() + "; " + why,
        null,
        detail instanceof VerdictDetail.Disruption asked ? asked.and(why) : detail,
        null);
  }

  /** Returns the finding together with its advice. */
  public String message() {
    return advice == null ? finding : advice.after(finding);
  }

  public boolean isBlocked() {
    return result == Result.BLOCKED;
  }

  /** True if the verdict stops the whole run, not only its own step. */
  public boolean stopsRun() {
    return isBlocked() && !rail.defers();
  }
}
