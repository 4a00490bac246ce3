package pivm.engine.kinds.guest.change;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.kinds.guest.compare.OmittedParts;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;

/** Suggests how to resolve differences that a plan reports but doesn't change. */
final class ReportedDifferenceAdvice {
  static List<String> of(DesiredGuest desired, List<FieldChange> fields) {
    if (fields.isEmpty()) {
      return List.of();
    }
    var notes = new ArrayList<String>();
    List<FieldChange> reported =
        fields.stream().filter(field -> isReported(field) && !field.isLeft()).toList();
    if (fields.stream().anyMatch(field -> field.isLeft() && field.path().equals("node"))) {
      notes.add(
          "its entry specifies node "
              + desired.node()
              + ", but that only applies when the guest is created; to move it: pivm guest migrate "
              + desired.vmid()
              + " "
              + desired.node());
    }
    if (reported.stream().anyMatch(field -> isPartOfDeclared(desired, field))) {
      notes.add(
          "some of its settings include options that are missing from its entry: declare those options, or remove them with pivm guest"
              + " approve "
              + desired.vmid());
    }
    if (!reported.stream().allMatch(field -> isPartOfDeclared(desired, field))) {
      notes.add(
          "it has settings that its entry does not declare: declare them, set them to null to remove them, or set \"others\": \"ignore\"");
    }
    return List.copyOf(notes);
  }

  static boolean isReported(FieldChange field) {
    return field.effect() == ChangeEffect.REPORTED;
  }

  private static boolean isPartOfDeclared(DesiredGuest desired, FieldChange field) {
    String key = field.path().split("\\.", 2)[0];
    return desired.settings().containsKey(key) && !OmittedParts.isShort(desired, key);
  }

  private ReportedDifferenceAdvice() {}
}
