package pivm.engine.model.plan;

/** The reasons for skipping a step when nothing is wrong with the step itself. */
public enum StepOmission {
  /** The step was sent, or was skipped for a reason specific to that step. */
  NONE,
  UNAPPROVED,
  /** The step was skipped because a step that it depends on wasn't carried out. */
  DEPENDENT
}
