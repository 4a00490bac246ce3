package pivm.engine.kinds.collection;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/**
 * Sets fields of an object in the text of its manifest, and leaves the rest of the text unchanged.
 */
public final class CollectionEditor {
  /** Separates the items of a list in typed text. Repeating the field has the same effect. */
  public static final String NEXT_LINE = " | ";

  private static final String STATE = "state";

  /**
   * Sets fields from values typed by a user, and adds the entry if there is none.
   *
   * @throws IllegalArgumentException if the id or a field is wrong
   */
  public static String set(ClusterCollection row, String text, String id, List<String> fields) {
    if (!id.matches(row.ids())) {
      throw new IllegalArgumentException(
          CountedNouns.withArticle(row.kind().noun()) + " needs a valid id: " + row.idsInWords());
    }
    var edited = new CollectionText(row, text);
    if (!edited.has(id)) {
      edited.add(List.of(Json.object().put("id", id).build()));
    }
    var values = new LinkedHashMap<String, String>();
    for (String field : fields) {
      String[] word = field.split("=", 2);
      if (word.length < 2) {
        throw new IllegalArgumentException(field + " is not FIELD=VALUE");
      }
      if (word[0].matches(".+[+-]")) {
        throw new IllegalArgumentException(
            "+= and -= aren't supported; give the whole new value, as "
                + word[0].substring(0, word[0].length() - 1)
                + "=VALUE");
      }
      CollectionField known = row.fields().get(word[0]);
      if (known != null && known.form() == CollectionField.Form.LINES) {
        values.merge(word[0], word[1].replace(NEXT_LINE, "\n"), (some, more) -> some + "\n" + more);
      } else {
        values.put(word[0], word[1]);
      }
    }
    if (row.hasContent()
        && values.entrySet().stream()
            .anyMatch(one -> DeclaredContent.isOrigin(one.getKey()) && !one.getValue().isEmpty())) {
      Stream.of(DeclaredContent.SOURCE, DeclaredContent.TEXT, DeclaredContent.VERSION)
          .filter(name -> !values.containsKey(name))
          .forEach(name -> edited.unset(id, name));
    }
    values.forEach((name, value) -> edited.set(id, name, value(row, name, value)));
    return edited.text();
  }

  /**
   * Sets a secret, and adds the entry if it is missing.
   *
   * @throws IllegalArgumentException if the id or the field is wrong
   */
  public static String set(ClusterCollection row, String text, ManifestChange.SetSecret change) {
    String field = SecretField.of(change.field());
    SecretField secret = row.secret(field);
    if (secret.isNamed() == field.equals(change.field())) {
      throw new IllegalArgumentException(
          field
              + (secret.isNamed()
                  ? " holds several secrets; write " + field + ".NAME"
                  : " is a single secret"));
    }
    Map<String, Setting> settings = settings(row, text, change.id());
    SecretReference reference = change.reference();
    if (change.again() && !reference.isEncrypted() && !secret.form().isComparable()) {
      reference =
          reference.withVersion(
              settings.get(change.field()) instanceof Setting.Secret(SecretReference old)
                  ? old.version() + 1
                  : 1);
    }
    settings.put(change.field(), new Setting.Secret(reference));
    var edited = new CollectionText(row, set(row, text, change.id(), List.of()));
    edited.set(change.id(), field, secret.isNamed() ? named(field, settings) : reference.written());
    return edited.text();
  }

  /**
   * Declares that a secret must not be set.
   *
   * @throws IllegalArgumentException if the entry lacks the named secret
   */
  public static String remove(
      ClusterCollection row, String text, ManifestChange.RemoveSecret change) {
    String field = SecretField.of(change.field());
    Json left = Json.Null.NULL;
    if (!field.equals(change.field())) {
      if (!row.secret(field).isNamed()) {
        throw new IllegalArgumentException(field + " is a single secret");
      }
      Map<String, Setting> settings = settings(row, text, change.id());
      // Otherwise, the secrets that only Proxmox has would be deleted with it.
      if (settings.remove(change.field()) == null) {
        throw new IllegalArgumentException(
            row.subject(change.id())
                + " declares no "
                + change.field()
                + "; declare the secrets to keep, or remove all with "
                + field
                + "=");
      }
      Json.Obj others = named(field, settings);
      left = others.members().isEmpty() ? left : others;
    }
    var edited = new CollectionText(row, set(row, text, change.id(), List.of()));
    edited.set(change.id(), field, left);
    return edited.text();
  }

  /** Sets a list of guests. A backup job that only had exclusions must still select all others. */
  public static String list(
      ClusterCollection row,
      String text,
      DesiredObject entry,
      String field,
      SortedSet<String> words) {
    var edited = new CollectionText(row, text);
    edited.set(entry.id(), field, row.field(field).written(CollectionField.set(words)));

    if (words.isEmpty() && field.equals("exclude")) {
      edited.set(entry.id(), "all", Json.of(true));
    }
    return edited.text();
  }

  /** Finds where a field is declared; see {@link FieldSource#in}. */
  public static @Nullable FieldSource source(
      ClusterCollection row, String text, String id, String field) {
    return new CollectionText(row, text).source(id, field);
  }

  /** Takes entries out of the manifest, so that they declare nothing. */
  public static String without(ClusterCollection row, String text, List<String> ids) {
    var edited = new CollectionText(row, text);
    ids.forEach(edited::remove);
    return edited.text();
  }

  public static String withoutField(ClusterCollection row, String text, String id, String field) {
    var edited = new CollectionText(row, text);
    edited.unset(id, field);
    return edited.text();
  }

  private static Map<String, Setting> settings(ClusterCollection row, String text, String id) {
    DesiredObject entry = CollectionReader.read(row, row.manifest(), text).value().entry(row, id);
    return new TreeMap<>(entry == null ? Map.of() : entry.settings());
  }

  private static Json.Obj named(String field, Map<String, Setting> settings) {
    Json.Builder named = Json.object();
    settings.forEach((name, setting) -> {
      if (name.startsWith(field + ".") && setting instanceof Setting.Secret(SecretReference one)) {
        named.put(SecretField.name(name), one.written());
      }
    });
    return named.build();
  }

  /**
   * An empty value becomes null, which declares that the field must not be set. So does the word
   * null, unless the field accepts it as text.
   */
  private static Json value(ClusterCollection row, String name, String value) {
    if (name.equals(SchemaFields.IGNORE)) {
      return Json.texts(WordList.split(value));
    }
    if (name.equals(STATE)) {
      if (row.isPermanent()) {
        throw new IllegalArgumentException(
            "the " + row.kind().noun() + " can only be changed; FIELD= unsets a field");
      }
      return Json.of(value);
    }
    if (row.isSecret(name)) {
      throw new IllegalArgumentException(
          name + " is a secret; a person has to edit it in " + row.manifest());
    }
    if (row.compositeId() != null && row.compositeId().members().containsKey(name)) {
      throw new IllegalArgumentException(
          name + " can't be set; it is part of the id: " + row.idsInWords());
    }
    CollectionField field = row.fields().get(name);
    if (field == null) {
      throw new IllegalArgumentException(
          name
              + " is not a field here"
              + NearestName.hint(name, List.copyOf(row.fields().keySet())));
    }
    if (value.isEmpty()
        || (value.equals("null")
            && (field.form() == CollectionField.Form.FLAG || field.problem(value) != null))) {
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
