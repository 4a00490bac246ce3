package pivm.engine.rails;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The verdict of a safety rail.
 *
 * @param step the id of the step; null for the whole plan, or a change without steps
 * @param finding a sentence with the relevant figures
 * @param remedy the suggested fix, as the end of the sentence; may be empty
 * @param detail the facts in the finding, for reports that arrange them differently; null if none
 * @param approver the user who answered the question about the step; null if there is none
 */
public record Verdict(
    Rail rail,
    @Nullable String step,
    Result result,
    String finding,
    String remedy,
    @Nullable VerdictDetail detail,
    @Nullable String approver) {

  public Verdict(Rail rail, @Nullable String step, Result result, String message) {
    this(rail, step, result, message, "", null, null);
  }

  /**
   * The possible results, from best to worst. An approval is valid as long as no result gets worse.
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
    return new Verdict(rail, step, result, finding, remedy, facts, approver);
  }

  /**
   * Allows a step that needed approval.
   *
   * @param how the form of the answer, as part of a sentence
   * @param approver null if the answer was an id, which anyone may have passed on
   */
  public Verdict answered(String how, @Nullable String approver) {
    return new Verdict(rail, step, Result.ALLOWED, message() + "; " + how, "", detail, approver);
  }

  /** Adds the reason why an earlier answer doesn't count. */
  public Verdict stillOpen(String why) {
    return new Verdict(
        rail,
        step,
        result,
        message() + "; " + why,
        "",
        detail instanceof VerdictDetail.Disruption asked ? asked.and(why) : detail,
        null);
  }

  /** Returns the finding together with its remedy. */
  public String message() {
    return remedy.isEmpty() ? finding : finding + "; " + remedy;
  }

  public boolean isBlocked() {
    return result == Result.BLOCKED;
  }

  /** True if the verdict stops the whole run, not only its own step. */
  public boolean stopsRun() {
    return isBlocked() && !rail.defers();
  }
}
