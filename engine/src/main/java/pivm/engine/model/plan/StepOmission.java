package pivm.engine.model.plan;

/** The reasons why steps were skipped although nothing was wrong with them. */
public enum StepOmission {
  /** The step was sent, or was skipped for a reason specific to that step. */
  NONE,
  UNAPPROVED,
  /** A step that it depends on was not done. */
  DEPENDENT
}
