package pivm.engine.plan.edit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/** The edits that steer scheduled jobs: the manifests that no plan compares, and schedules. */
final class JobSettingEdits {
  private static final String SCHEDULE = "schedule";

  private JobSettingEdits() {}

  /** Returns a sentence for each manifest that has such edits. */
  static List<String> between(Workspace earlier, Workspace later) {
    List<String> notes = new ArrayList<>();
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      if (kind.planned() && !kind.equals(ResourceKinds.IMAGES)) {
        continue;
      }
      Map<String, String> was = fields(earlier, kind);
      Map<String, String> now = fields(later, kind);
      var names = new TreeSet<>(was.keySet());
      names.addAll(now.keySet());
      String changes =
          names.stream()
              .filter(name -> !kind.planned() || name.equals(SCHEDULE))
              .filter(name -> !value(was, name).equals(value(now, name)))
              .map(name -> name + " " + value(was, name) + " → " + value(now, name))
              .collect(Collectors.joining(", "));
      if (!changes.isEmpty()) {
        notes.add(kind.location().fileName() + ": " + changes);
      }
    }
    return notes;
  }

  private static String value(Map<String, String> fields, String name) {
    return fields.getOrDefault(name, "(default)");
  }

  private static Map<String, String> fields(Workspace workspace, ResourceKind<?> kind) {
    Path file = ManifestFile.of(workspace, kind).file();
    SortedMap<String, String> fields = new TreeMap<>();
    try {
      String text = file == null ? "" : SafeFile.read(file);
      if (!text.isBlank() && JsonTreeReader.parse(text) instanceof JsonTree.Obj top) {
        top.members().stream()
            .filter(one -> !one.comment() && !one.name().equals("$schema"))
            .forEach(one -> fields.put(one.name(), text(one.value())));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(kind.path() + " can't be read", unreadable);
    }
    return fields;
  }

  private static String text(JsonTree value) {
    String scalar = value.scalar();
    return value instanceof JsonTree.Arr list
        ? list.elements().stream().map(JobSettingEdits::text).toList().toString()
        : scalar == null ? value.describe() : scalar;
  }
}
