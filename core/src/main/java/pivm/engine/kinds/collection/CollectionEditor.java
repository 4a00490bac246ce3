package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.TextEdit;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.json.Json;

/**
 * Sets fields of an object in the text of its manifest, and leaves the rest of the text unchanged.
 */
public final class CollectionEditor {
  private static final String STATE = "state";

  /**
   * Sets fields from values typed by a user, and adds the entry if there is none.
   *
   * @throws IllegalArgumentException if the id or a field is wrong
   */
  public static String set(ClusterCollection row, String text, String id, List<String> fields) {
    if (!id.matches(row.ids())) {
      throw new IllegalArgumentException("a " + row.kind().noun() + " needs a valid id");
    }
    String edited =
        entry(row, text, id) == null
            ? new TextEdit(text)
                .append(list(row, text), List.of(Json.object().put("id", id).build()))
            : text;
    for (String field : fields) {
      String[] word = field.split("=", 2);
      if (word.length < 2) {
        throw new IllegalArgumentException(field + " is not FIELD=VALUE");
      }
      Json value = value(row, word[0], word[1]);
      JsonTree.Obj entry = Objects.requireNonNull(entry(row, edited, id));
      JsonTree.Member member = entry.find(word[0]);
      edited =
          member == null
              ? new TextEdit(edited).insert(entry, _ -> 0, word[0], value)
              : new TextEdit(edited).replace(member, value);
    }
    return edited;
  }

  /** An empty value becomes null, which declares that the field must not be set. */
  private static Json value(ClusterCollection row, String name, String value) {
    if (name.equals(STATE)) {
      return Json.of(value);
    }
    CollectionField field = row.fields().get(name);
    if (field == null) {
      throw new IllegalArgumentException(
          name
              + " is not a field here"
              + NearestName.hint(name, List.copyOf(row.fields().keySet())));
    }
    if (row.secrets.containsKey(name)) {
      throw new IllegalArgumentException(
          name + " is a secret; a person has to edit it in " + row.manifest());
    }
    if (value.isEmpty()) {
      return Json.Null.NULL;
    }
    if (field.form() == CollectionField.Form.FLAG) {
      return value.matches("(?i)1|0|true|false|yes|no|on|off")
          ? Json.of(BooleanText.isOn(value))
          : Json.of(value);
    }
    // An invalid value is passed on as typed, so that the manifest reader can explain what is wrong
    // with it.
    return field.problem(value) == null ? field.written(value) : Json.of(value);
  }

  private static JsonTree.@Nullable Obj entry(ClusterCollection row, String text, String id) {
    for (JsonTree element : list(row, text).elements()) {
      if (element instanceof JsonTree.Obj entry) {
        JsonTree.Member name = entry.find("id");
        if (name != null && id.equals(name.value().scalar())) {
          return entry;
        }
      }
    }
    return null;
  }

  private static JsonTree.Arr list(ClusterCollection row, String text) {
    JsonTree.Member member =
        JsonTreeReader.parse(text) instanceof JsonTree.Obj top ? top.find(row.list()) : null;
    if (member == null || !(member.value() instanceof JsonTree.Arr list)) {
      throw new IllegalArgumentException(row.manifest() + " has no list " + row.list());
    }
    return list;
  }

  private CollectionEditor() {}
}
