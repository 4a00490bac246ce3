package pivm.engine.model.plan;

/** Why a step was skipped when nothing is wrong with the step itself, the most telling first. */
public enum StepOmission {
  /** The step was sent, or was skipped for a reason specific to that step. */
  NONE,
  BLOCKED,
  /** A person has chosen to restart the guest later. */
  POSTPONED,
  DECLINED,
  UNAPPROVED,
  /** The step was skipped because a step that it depends on wasn't carried out. */
  DEPENDENT
}
