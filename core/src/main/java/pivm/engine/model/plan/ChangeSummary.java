package pivm.engine.model.plan;

import pivm.engine.model.inventory.Subject;

/**
 * What a run's journal keeps of a {@link Change}.
 *
 * @param values the changed fields, omitting long values: {@code cores 2 → 4}; may be empty
 */
public record ChangeSummary(Subject about, ChangeAction action, String values) {

  /** Returns the guest's VMID; 0 for a change to anything else. */
  public int vmid() {
    return about.address().vmid();
  }

  /** {@code change vm 203 db-01: cores 2 → 4}. */
  public String sentence() {
    return action.word() + " " + about.text() + (values.isEmpty() ? "" : ": " + values);
  }
}
