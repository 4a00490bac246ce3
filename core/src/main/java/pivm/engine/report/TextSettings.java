package pivm.engine.report;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.plan.FieldSelection;

/**
 * The settings that can hold a sentence. A new kind's fields count unless their schema rules it
 * out.
 */
final class TextSettings {

  /** Their values have spaces, but Proxmox only accepts a fixed grammar. */
  private static final Set<String> CHECKED =
      Set.of(
          "schedule",
          "nameserver",
          "searchdomain",
          "tags",
          "sshkeys",
          "template",
          "type",
          "state",
          "name");

  private static final Set<String> NAMES = names();

  private TextSettings() {}

  /**
   * @param path a config key or field, or one of its parts: {@code mp0.mp}
   */
  static boolean includes(String path) {
    return NAMES.contains(base(FieldSelection.key(path)));
  }

  private static String base(String key) {
    return key.replaceFirst("\\d+$", "");
  }

  private static Set<String> names() {
    var names = new HashSet<>(List.of("args", "entrypoint", "ciuser", "mp"));
    for (ClusterCollection row : ClusterCollections.ALL) {
      row.fields().values().stream()
          .filter(TextSettings::takesText)
          .forEach(field -> names.add(base(field.name())));
    }
    names.removeAll(CHECKED);
    return names;
  }

  private static boolean takesText(CollectionField field) {
    return switch (field.form()) {
      case FLAG, WHOLE, SET, SECRET -> false;
      case TEXT, PROSE, LINES, PARTS -> field.constraint().words().isEmpty();
    };
  }
}
