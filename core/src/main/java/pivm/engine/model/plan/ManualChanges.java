package pivm.engine.model.plan;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;

/**
 * The manual changes to one object that a plan for {@link RequestedFields} runs into.
 *
 * @param kept the differences that the plan leaves as they are
 * @param overwritten the requested fields that were also changed by hand
 */
public record ManualChanges(List<FieldChange> kept, List<String> overwritten) {

  private static final int LONGEST = 40;

  public ManualChanges {
    kept = List.copyOf(kept);
    overwritten = List.copyOf(overwritten);
  }

  /** Describes a difference that stays. */
  public static FieldChange kept(String path, @Nullable String actual, @Nullable String declared) {
    return new FieldChange(
        path, actual, declared == null ? "none" : declared, ChangeEffect.REPORTED, "not requested");
  }

  /** Adds notes about the manual changes. Approvals don't depend on them. */
  public Change noteIn(Change change) {
    return change
        .withMomentary(
            overwritten.isEmpty()
                ? null
                : "this overwrites a manual change to " + String.join(", ", overwritten),
            MarkedNote.Mark.MANUAL_CHANGE)
        .withMomentary(kept.isEmpty() ? null : keptNote(), MarkedNote.Mark.MANUAL_CHANGE);
  }

  /** Returns the change that reports an object on which nothing is done; null if nothing stays. */
  public @Nullable Change report(ObjectKind kind, Subject subject, @Nullable String node) {
    return kept.isEmpty()
        ? null
        : new Change(kind, subject, node, ChangeAction.REPORT, "drift", kept, List.of())
            .withMomentary(keptNote(), MarkedNote.Mark.MANUAL_CHANGE);
  }

  private String keptNote() {
    return (kept.size() == 1 ? "a manual change stays: " : "manual changes stay: ")
        + kept.stream().map(ManualChanges::words).collect(Collectors.joining(", "));
  }

  private static String words(FieldChange field) {
    String value = field.from();
    if (value == null) {
      return "no " + field.path();
    }
    if (field.path().equals("power")) {
      return "it is " + value;
    }
    boolean fits =
        value.length() <= LONGEST
            && value.matches("[\\w.,:;=/-]*")
            && !field.path().matches("description|comment|notes.*");
    return fits ? field.path() + " " + field.recorded(value) : field.path();
  }
}
