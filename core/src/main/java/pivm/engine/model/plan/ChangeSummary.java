package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;

/**
 * What a run's journal keeps of a {@link Change}.
 *
 * @param values the changed fields, omitting long values: {@code cores 2 → 4}; may be empty
 */
public record ChangeSummary(Subject about, ChangeAction action, String values) {
  private static final Pattern FIELD =
      Pattern.compile(
          "(power|snapshot|memory|swap|balloon|\\w+\\.size) (\\S+)(?: MiB)? → (\\S+)(?: MiB)?");

  /** Returns the guest's VMID; 0 for a change to anything else. */
  public int vmid() {
    return about.address().vmid();
  }

  /** {@code change vm 203 db-01: cores 2 → 4}. */
  public String sentence() {
    return action.word() + " " + about.text() + (values.isEmpty() ? "" : ": " + values);
  }

  /**
   * Returns the change as people read it: with sizes in their usual units, and without a power
   * state that the action implies. The journal only has the values as text.
   */
  public ChangeSummary shown() {
    boolean switches =
        action == ChangeAction.START
            || action == ChangeAction.STOP
            || action == ChangeAction.RESTART;
    List<String> parts = new ArrayList<>();
    for (String part : values.split(", ", -1)) {
      Matcher field = FIELD.matcher(part);
      if (!field.matches()) {
        parts.add(
            part.replace("packages as installed → upgraded", "package upgrades")
                .replace("packages as installed → ", "")
                .replace("update command none → ", "update command: ")
                .replace("backup none → to ", "backup to ")
                .replace("state now → snapshot ", "rollback to "));
      } else if (!field.group(1).equals("power")
          || !(switches || field.group(2).equals(field.group(3)))) {
        parts.add(
            new FieldChange(field.group(1), value(field.group(2)), value(field.group(3))).text());
      }
    }
    return new ChangeSummary(about, action, String.join(", ", parts));
  }

  private static @Nullable String value(String recorded) {
    return recorded.equals("none") ? null : recorded;
  }

  /** True if it has set a field; the empty name stands for any. */
  public boolean mentions(String field) {
    return action != ChangeAction.REPORT
        && (field.isEmpty()
            || action != ChangeAction.CHANGE
            || values.matches("(?s)(.*[ .])?" + Pattern.quote(field) + "([ .,:].*)?"));
  }
}
