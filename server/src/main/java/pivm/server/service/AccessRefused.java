package pivm.server.service;

import pivm.engine.PivmException;

/**
 * Thrown if the user may not do something, or is no longer logged in. The message is a sentence for
 * the user.
 */
public final class AccessRefused extends RuntimeException {
  /** The causes of a refusal. */
  private enum Cause {
    /** The user isn't known, so logging in again may help. */
    UNKNOWN_USER,
    NO_PAGE,
    OTHER
  }

  private final Cause why;

  /**
   * @param unknown true if logging in again may help
   */
  public AccessRefused(boolean unknown, String sentence) {
    this(unknown ? Cause.UNKNOWN_USER : Cause.OTHER, sentence);
  }

  private AccessRefused(Cause why, String sentence) {
    super(sentence);
    this.why = why;
  }

  /** Passes an error of the engine on. The manager filters it before it reaches the user. */
  public static AccessRefused of(PivmException failure) {
    var refused = new AccessRefused(false, String.join(" ", failure.lines()));
    refused.initCause(failure);
    return refused;
  }

  /** Refuses a request for an address that doesn't exist. */
  public static AccessRefused noPage() {
    return new AccessRefused(Cause.NO_PAGE, "There is no such page.");
  }

  public boolean isNoPage() {
    return why == Cause.NO_PAGE;
  }

  public boolean unknown() {
    return why == Cause.UNKNOWN_USER;
  }

  public String sentence() {
    return String.valueOf(getMessage());
  }
}
