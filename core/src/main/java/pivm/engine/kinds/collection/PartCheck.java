package pivm.engine.kinds.collection;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.ValueCheck;
import pivm.proxmox.schema.ApiTable;

/** Checks the parts of a property string against the API's schema. */
final class PartCheck {
  private PartCheck() {}

  /** Returns the first problem, worded to follow the field's name; null if there is none. */
  static @Nullable String problem(
      Map<String, ApiTable.Parameter> known, Map<String, String> parts) {
    for (var part : parts.entrySet()) {
      ApiTable.Parameter one = known.get(part.getKey());
      if (one == null) {
        return "has '"
            + part.getKey()
            + "', which is not one of "
            + String.join(", ", known.keySet());
      }
      String problem =
          part.getValue().isEmpty()
              ? "is empty; leave it out"
              : ValueCheck.problem(one.constraint(), part.getValue());
      if (problem == null) {
        problem = FieldFormat.named(one.constraint().format()).check().apply(part.getValue());
      }
      String requires = one.requires();
      if (problem == null && requires != null && !parts.containsKey(requires)) {
        problem = "also requires the part '" + requires + "'";
      }
      if (problem != null) {
        return "part '" + one.name() + "' " + problem;
      }
    }
    return known.values().stream()
        .filter(one -> one.required() && !parts.containsKey(one.name()))
        .map(one -> "lacks the part '" + one.name() + "'")
        .findFirst()
        .orElse(null);
  }
}
