package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.orders.assistant.Capabilities;
import pivm.engine.text.PackagedText;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKeys;

/**
 * {@code read_docs}: provides short guides, and describes manifest fields. The descriptions come
 * from the field tables of the manifest readers.
 */
final class DocsTool {

  private static final String LIMITS = "limits";
  private static final int MOST_HINTS = 3;

  /**
   * Says where to go for something that PIVM doesn't know by this name; starts with a line break.
   */
  static String instead(String name) {
    List<String> found = Capabilities.about(name);
    return "\n"
        + (found.isEmpty()
            ? "What PIVM can't do, and where to go instead: read_docs limits."
            : String.join("\n", found.subList(0, Math.min(MOST_HINTS, found.size()))));
  }

  static ToolAnswer answer(String topic, String find, String cursor) {
    if (topic.equals(LIMITS)) {
      List<String> found = find.isBlank() ? Capabilities.unavailable() : Capabilities.search(find);
      return found.isEmpty()
          ? ToolAnswer.of(
              "No limit and no command mentions "
                  + UntrustedText.value(find)
                  + ". Try another word, or leave out find to see all limits.")
          : ToolAnswer.of(AnswerPages.of(found, cursor));
    }
    ResourceKind<?> kind = ResourceKinds.ofEntry(topic);
    List<String> lines =
        kind == null
            ? guide(topic, find)
            : kind.equals(ResourceKinds.FIREWALL)
                ? Stream.concat(
                        guide(topic, find).stream(),
                        fields(kind.format().fields(), "", find).stream())
                    .toList()
                : kind.equals(ResourceKinds.GUESTS)
                    ? guest(find)
                    : object(topic, kind.format().fields(), find);
    return lines.isEmpty()
        ? ToolAnswer.of(
            "Nothing was found for "
                + UntrustedText.value(find)
                + ". Leave out find to see everything."
                + instead(find))
        : ToolAnswer.of(AnswerPages.of(lines, cursor));
  }

  private static List<String> object(String kind, SchemaFields fields, String find) {
    List<String> lines = fields(fields, "", find);
    if (!lines.isEmpty()
        && ClusterCollections.ofEntry(kind) != null
        && fields.all().stream().anyMatch(field -> field.shape() instanceof FieldShape.Secret)) {
      lines.addFirst("For a secret, set FIELD=ask: the user types it when they approve.");
    }
    return lines;
  }

  private static List<String> guest(String find) {
    List<String> lines = fields(SchemaFields.ENTRY, "", find);
    if (!find.isEmpty()) {
      // Numbered keys such as mp0 and mp1 are documented under a single key, mp[n].
      String wanted = find.replaceFirst("^options[.]", "").replaceFirst("\\d+$", "");
      for (GuestType type : GuestType.values()) {
        GuestKeys.of(type).all().stream()
            .filter(key -> key.pattern().contains(wanted))
            .forEach(key ->
                lines.add(
                    "options."
                        + key.pattern()
                        + " ("
                        + type.manifestName()
                        + "): the Proxmox config key with this name"
                        + (key.parts().isEmpty()
                            ? ""
                            : ", parts " + String.join(", ", key.parts().keySet()))));
      }
    }
    return lines;
  }

  private static List<String> fields(SchemaFields fields, String before, String find) {
    List<String> lines = new ArrayList<>();
    String wanted = find.toLowerCase(Locale.ROOT);
    for (SchemaField field : fields.all()) {
      String line = before + field.name() + form(field.shape()) + ": " + field.description();
      if (line.toLowerCase(Locale.ROOT).contains(wanted)) {
        lines.add(line);
      }
      if (field.shape() instanceof FieldShape.Group group) {
        lines.addAll(fields(group.fields(), before + field.name() + ".", find));
      }
    }
    return lines;
  }

  private static String form(FieldShape shape) {
    return switch (shape) {
      case FieldShape.Choice choice -> " (" + String.join("|", choice.words()) + ")";
      case FieldShape.Whole range when range.least() == Long.MIN_VALUE -> " (a whole number)";
      case FieldShape.Whole range when range.most() == Long.MAX_VALUE ->
          " (from " + range.least() + ")";
      case FieldShape.Whole range -> " (" + range.least() + " to " + range.most() + ")";
      case FieldShape.Flag _ -> " (true|false)";
      case FieldShape.Names _ -> " (a,b)";
      case FieldShape.Pattern pattern -> " (" + pattern.form() + ")";
      case FieldShape.Vmids _,
          FieldShape.Exceptions _,
          FieldShape.Firewall _,
          FieldShape.Template _,
          FieldShape.Key _,
          FieldShape.RootDisk _,
          FieldShape.Options _,
          FieldShape.SshKeys _,
          FieldShape.Secret _,
          FieldShape.Group _ ->
          "";
    };
  }

  private static List<String> guide(String topic, String find) {
    return PackagedText.of(DocsTool.class, topic + ".txt")
        .lines()
        .filter(line -> line.toLowerCase(Locale.ROOT).contains(find.toLowerCase(Locale.ROOT)))
        .collect(Collectors.toList());
  }

  private DocsTool() {}
}
