package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.FieldReader;
import pivm.engine.model.manifest.read.Findings;
import pivm.engine.model.manifest.read.MemberCheck;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.json.Json;

/** Reads the manifest of a collection. All errors are reported at once. */
public final class CollectionReader {
  private final ClusterCollection row;
  private final Findings found;
  private final MemberCheck check;
  private final SortedMap<String, DesiredObject> objects = new TreeMap<>();

  private CollectionReader(ClusterCollection row, Findings found) {
    this.row = row;
    this.found = found;
    this.check = new MemberCheck(found);
  }

  /**
   * Reads a file.
   *
   * @param file the file's name in findings
   */
  public static ReadManifest<DesiredObjects> read(ClusterCollection row, String file, String text) {
    return ReadManifest.of(
        file,
        text,
        List.of("{\"" + row.list() + "\": []}"),
        () -> DesiredObjects.NONE,
        (tree, found) -> new CollectionReader(row, found).top(tree));
  }

  private DesiredObjects top(JsonTree tree) {
    String form = "{\"" + row.list() + "\": […]}";
    if (!(tree instanceof JsonTree.Obj object)) {
      found.error(tree.start(), "the manifest is " + tree.describe() + "; write " + form);
      return DesiredObjects.NONE;
    }
    List<String> known = List.of("$schema", "defaults", "others", row.list());
    Map<String, JsonTree.Member> members =
        check.read(
            object,
            name ->
                known.contains(name)
                    ? null
                    : "unknown field " + name + NearestName.hint(name, known));
    String others = new FieldReader(found, CollectionSchema.TOP, "").choice(members.get("others"));
    JsonTree.Member list = members.get(row.list());
    if (list == null || !(list.value() instanceof JsonTree.Arr entries)) {
      found.error(
          list == null ? object.start() : list.value().start(),
          row.list()
              + " is "
              + (list == null ? "missing" : list.value().describe())
              + "; write "
              + form);
      return DesiredObjects.NONE;
    }
    if (!entries.elements().isEmpty() || members.containsKey("defaults")) {
      entries(entries, members.get("defaults"));
    }
    return new DesiredObjects(
        objects,
        others == null
            ? DesiredGuest.Others.IGNORE
            : DesiredGuest.Others.valueOf(others.toUpperCase(Locale.ROOT)));
  }

  private void entries(JsonTree.Arr entries, JsonTree.@Nullable Member defaults) {
    SchemaFields fields = CollectionSchema.fields(row);
    SortedMap<String, Setting> shared = new TreeMap<>();
    if (defaults != null && defaults.value() instanceof JsonTree.Obj object) {
      Map<String, JsonTree.Member> members = check.read(object, fields, "defaults.");
      Stream.of("id", "state")
          .map(members::get)
          .filter(Objects::nonNull)
          .forEach(own ->
              found.error(own.start(), own.name() + " can't have a default; set it in each entry"));
      shared.putAll(settings(members));
    } else if (defaults != null) {
      found.error(
          defaults.value().start(),
          "defaults is " + defaults.value().describe() + "; it must be an object");
    }
    for (JsonTree element : entries.elements()) {
      if (element instanceof JsonTree.Obj entry) {
        entry(entry, fields, shared);
        found.setSubject("");
      } else {
        found.error(
            element.start(), "an entry is " + element.describe() + "; it must be an object");
      }
    }
  }

  private void entry(JsonTree.Obj entry, SchemaFields fields, SortedMap<String, Setting> defaults) {
    var reader = new FieldReader(found, fields, "");
    String id = reader.text(entry.find("id"));
    found.setSubject(id == null ? Subject.plain("") : row.asSubject(id));
    Map<String, JsonTree.Member> members = check.read(entry, fields, "");
    var settings = new TreeMap<>(defaults);
    settings.putAll(settings(members));
    boolean absent = "absent".equals(reader.choice(members.get("state")));
    if (id == null) {
      if (!members.containsKey("id")) {
        found.error(entry.start(), "id is missing; set it to the name of the " + row.kind().noun());
      }
      return;
    }
    var object =
        new DesiredObject(
            found.source().place(entry.start()), id, absent, absent ? new TreeMap<>() : settings);
    // Earlier releases imported the source pool, and those manifests stay valid.
    if (row.rules().isOwn(id) && !id.equals(Cluster.SOURCE_POOL)) {
      found.error(entry.start(), "PIVM uses this name itself; choose another");
    }
    row.rules().faults(object).forEach(fault -> found.error(entry.start(), fault));
    // Proxmox can't even read a storage or a metric server with another id.
    if (!absent && !row.types.isEmpty() && !row.allowsNew(id)) {
      found.error(
          entry.start(),
          "Proxmox doesn't accept this id; use a letter followed by letters, digits or dashes");
    }
    EntryCheck.problems(row, id, object.settings(), Map.of())
        .forEach((name, problem) -> {
          JsonTree.Member member = members.get(name);
          found.error(
              member == null ? entry.start() : member.value().start(), name + " " + problem);
        });
    DesiredObject first = objects.putIfAbsent(id, object);
    if (first != null) {
      found.error(
          entry.start(),
          "it is declared twice (first in line " + first.place().line() + "); remove one entry");
    }
  }

  private SortedMap<String, Setting> settings(Map<String, JsonTree.Member> members) {
    var settings = new TreeMap<String, Setting>();
    members.forEach((name, member) -> {
      CollectionField field = row.fields().get(name);
      Setting setting =
          field == null
              ? null
              : field.form() == CollectionField.Form.SECRET
                  ? secret(field, member)
                  : setting(field, member.value());
      if (setting != null) {
        settings.put(name, setting);
      }
    });
    return settings;
  }

  private @Nullable Setting secret(CollectionField field, JsonTree.Member member) {
    if (member.value() instanceof JsonTree.Null && CollectionSchema.isNullable(row, field)) {
      return new Setting.Unset();
    }
    Json.Obj written = json(member.value()).asObject();
    SecretReference reference =
        written.members().size() == 1 ? SecretReference.parse(written.text("secret", "")) : null;
    if (reference == null || reference.source() == SecretReference.Source.AGE) {
      found.error(
          member.value().start(),
          member.name()
              + " must not be stored in a manifest; write {\"secret\": \"env:NAME\"} (or"
              + " file:PATH, systemd:NAME) and store the value there");
      return null;
    }
    return new Setting.Secret(reference);
  }

  private @Nullable Setting setting(CollectionField field, JsonTree value) {
    String text = field.normal(json(value));
    String problem =
        !fits(field, value)
            ? "is "
                + value.describe()
                + ", which is not valid for this field; write "
                + field.valid()
            : !text.isEmpty()
                ? field.problem(text)
                : CollectionSchema.isNullable(row, field)
                    ? null
                    : "can't be empty; give it a value, or leave it out";
    if (problem != null) {
      found.error(value.start(), field.name() + " " + problem);
      return null;
    }
    return text.isEmpty() ? new Setting.Unset() : Setting.of(text);
  }

  private static boolean fits(CollectionField field, JsonTree value) {
    return switch (value) {
      case JsonTree.Arr list ->
          (field.form() == CollectionField.Form.SET || field.form() == CollectionField.Form.LINES)
              && list.elements().stream().allMatch(one -> one.scalar() != null);
      case JsonTree.Obj object ->
          (field.form() == CollectionField.Form.PARTS || field.name().equals("content-dirs"))
              && json(object).asObject().members().values().stream()
                  .allMatch(one -> one.asText() != null);
      case JsonTree.Flag _ -> field.form() == CollectionField.Form.FLAG;
      case JsonTree.Text _, JsonTree.Num _, JsonTree.Null _ -> true;
    };
  }

  private static Json json(JsonTree value) {
    return switch (value) {
      case JsonTree.Arr list ->
          Json.array(list.elements().stream().map(CollectionReader::json).toList());
      case JsonTree.Obj object -> {
        Json.Builder members = Json.object();
        object.members().stream()
            .filter(one -> !one.comment())
            .forEach(one -> members.put(one.name(), json(one.value())));
        yield members.build();
      }
      case JsonTree.Flag flag -> Json.of(flag.value());
      case JsonTree.Text _, JsonTree.Num _, JsonTree.Null _ -> Json.of(value.scalar());
    };
  }
}
