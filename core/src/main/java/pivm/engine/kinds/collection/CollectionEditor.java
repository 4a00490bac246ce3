package pivm.engine.kinds.collection;

import java.util.List;
import pivm.engine.model.manifest.schema.NearestName;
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
    var edited = new CollectionText(row, text);
    if (!edited.has(id)) {
      edited.add(List.of(Json.object().put("id", id).build()));
    }
    for (String field : fields) {
      String[] word = field.split("=", 2);
      if (word.length < 2) {
        throw new IllegalArgumentException(field + " is not FIELD=VALUE");
      }
      edited.set(id, word[0], value(row, word[0], word[1]));
    }
    return edited.text();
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

  private CollectionEditor() {}
}
