package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Setting;

/**
 * Checks an object's fields against its type. A manifest is checked as far as its entries name the
 * type; a plan checks again with the type that the object has in the cluster.
 */
final class EntryCheck {
  private EntryCheck() {}

  /**
   * Returns the problems by field, each worded to follow the field's name.
   *
   * @param settings the fields to check
   * @param present the object's fields in the cluster; empty if they are unknown
   */
  static SortedMap<String, String> problems(
      ClusterCollection row,
      String id,
      Map<String, Setting> settings,
      Map<String, String> present) {
    var values = new TreeMap<>(present);
    values.keySet().removeAll(settings.keySet());
    values.putAll(Setting.values(settings));
    values.putAll(row.rules().implied(id, values));
    values.putAll(Setting.values(settings));
    var problems = new TreeMap<>(row.rules().problems(id, values));
    problems.keySet().retainAll(settings.keySet());
    ObjectType type = row.type(values);
    settings.forEach((name, setting) -> {
      String problem = type == null ? null : problem(row, id, type, name, setting, values);
      String requires = row.field(name).requires();
      if (problem == null
          && requires != null
          && !(setting instanceof Setting.Unset)
          && settings.get(requires) instanceof Setting.Unset) {
        problem = "requires the field " + requires + "; set both, or neither";
      }
      if (problem != null) {
        problems.put(name, problem);
      }
    });
    return problems;
  }

  private static @Nullable String problem(
      ClusterCollection row,
      String id,
      ObjectType type,
      String name,
      Setting setting,
      Map<String, String> values) {
    if (type.fields().contains(row.field(name).name())) {
      return setting instanceof Setting.Unset && type.required().contains(name)
          ? "is always set for the type " + type.name() + "; give it a value, or leave it out"
          : null;
    }
    if (isNeedless(row, id, name, setting, values)) {
      return null;
    }
    String implied = row.rules().implied(id, values).get(name);
    if (implied != null) {
      return "is always "
          + row.field(name).shown(implied)
          + " for the type "
          + type.name()
          + "; leave it out";
    }
    List<String> others =
        row.types.values().stream()
            .filter(one -> one.fields().contains(name))
            .map(ObjectType::name)
            .toList();
    return "is not a field of the type "
        + type.name()
        + (others.isEmpty() ? "" : " (only of " + String.join(", ", others) + ")")
        + "; leave it out, or set it to null if it comes from defaults";
  }

  /**
   * True if the type lacks the field, but the object is as declared without it: {@code "shared":
   * true} for NFS. Proxmox would refuse the field, so it is never sent.
   */
  static boolean isNeedless(
      ClusterCollection row, String id, String name, Setting setting, Map<String, String> values) {
    ObjectType type = row.type(values);
    return type != null
        && !type.fields().contains(name)
        && !(setting instanceof Setting.Secret)
        && ObjectDifference.isMet(row.field(name), setting, row.rules().implied(id, values));
  }
}
