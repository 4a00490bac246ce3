package pivm.engine.model.plan;

/** The reasons why steps were skipped although nothing was wrong with them. */
public enum StepOmission {
  /** It was sent, or left out for a reason of its own. */
  NONE,
  UNAPPROVED,
  /** A step that it depends on was not done. */
  DEPENDENT
}
