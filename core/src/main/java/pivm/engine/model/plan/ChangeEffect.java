package pivm.engine.model.plan;

/** The effect of a change on the running guest. */
public enum ChangeEffect {
  /** The difference is only reported. */
  REPORTED,
  /** The change has no effect, because the guest isn't running or isn't affected. */
  NONE,
  /** Takes effect immediately. */
  LIVE,
  /** The running VM stands still while the step runs. */
  PAUSE,

  /** The change is pending until the guest is stopped and started again. */
  PENDING,
  /** The change takes effect when this plan restarts the guest. */
  RESTART,
  /**
   * The change would only take effect if the guest were re-created, which PIVM never does
   * automatically.
   */
  RECREATE;

  /** Returns the word in JSON. */
  public String word() {
    return name().toLowerCase(java.util.Locale.ROOT);
  }
}
