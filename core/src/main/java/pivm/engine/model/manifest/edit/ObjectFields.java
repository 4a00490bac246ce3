package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.TextEdit;
import pivm.proxmox.json.Json;

/**
 * Edits an object in any manifest except the guest manifest, and leaves the rest of the manifest's
 * text unchanged.
 *
 * @param fields the fields that the object can have
 */
record ObjectFields(SchemaFields fields) {

  /** Finds the object to edit. */
  interface Place {
    @Nullable JsonTree find(JsonTree root);
  }

  /**
   * Sets or removes fields.
   *
   * @param words {@code schedule=Sat 02:00}; {@code schedule=}
   * @throws IllegalArgumentException if a field is unknown
   */
  String set(String text, Place place, List<String> words) {
    String edited = text;
    for (String word : words) {
      int equals = word.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(word + " is not FIELD=VALUE");
      }
      if (!(place.find(JsonTreeReader.parse(edited)) instanceof JsonTree.Obj object)) {
        throw new IllegalArgumentException("the manifest has no entry for it");
      }
      edited = set(edited, object, word.substring(0, equals), word.substring(equals + 1));
    }
    return edited;
  }

  private String set(String text, JsonTree.Obj object, String name, String value) {
    Json json = json(name, value);
    JsonTree.Member known = object.find(name);
    var edit = new TextEdit(text);
    if (value.isEmpty()) {
      return known == null ? text : edit.remove(object, object.members().indexOf(known));
    }
    return known == null
        ? edit.insert(object, fields.names()::indexOf, name, json)
        : edit.replace(known, json);
  }

  /** Builds an entry from fields. */
  Json.Obj entry(List<String> words) {
    Json.Builder entry = Json.object();
    for (String word : words) {
      int equals = word.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(word + " is not FIELD=VALUE");
      }
      String name = word.substring(0, equals);
      Json value = json(name, word.substring(equals + 1));
      if (equals + 1 < word.length() || value instanceof Json.Arr) {
        entry.put(name, value);
      }
    }
    return entry.build();
  }

  private Json json(String name, String value) {
    SchemaField field = fields.find(name);
    if (field == null) {
      throw new IllegalArgumentException(
          name + " is not a field here" + NearestName.hint(name, fields.names()));
    }
    if (field.nullable() && value.equals("null")) {
      return Json.Null.NULL;
    }
    return switch (field.shape()) {
      case FieldShape.Names _ -> {
        var names = new ArrayList<Json>();
        for (String one : value.split(",", -1)) {
          if (!one.isBlank()) {
            names.add(Json.of(one.strip()));
          }
        }
        yield Json.array(names);
      }
      case FieldShape.Flag _ when value.equals("true") || value.equals("false") ->
          Json.of(value.equals("true"));
      case FieldShape.Whole _ when value.matches("0|[1-9][0-9]{0,14}") -> new Json.Num(value);
      default -> Json.of(value);
    };
  }

  /**
   * Finds the list entry in which a field has the given value; returns null if there is no such
   * entry.
   */
  static @Nullable JsonTree entry(@Nullable JsonTree list, String field, String value) {
    if (list instanceof JsonTree.Arr entries) {
      for (JsonTree one : entries.elements()) {
        JsonTree declared = member(one, field);
        if (declared != null && value.equals(declared.scalar())) {
          return one;
        }
      }
    }
    return null;
  }

  /** The value of a member; null if not found. */
  static @Nullable JsonTree member(@Nullable JsonTree object, String name) {
    JsonTree.Member member = object instanceof JsonTree.Obj known ? known.find(name) : null;
    return member == null ? null : member.value();
  }
}
