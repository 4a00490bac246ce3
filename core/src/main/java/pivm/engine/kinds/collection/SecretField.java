package pivm.engine.kinds.collection;

import java.util.List;
import java.util.function.Predicate;
import pivm.proxmox.json.Json;

/**
 * A field whose value is only referred to in manifests.
 *
 * @param used determines from an object's fields whether it has this secret
 * @param sentWith other fields; the secret is sent again whenever one of these fields changes
 */
public record SecretField(SecretForm form, Predicate<Json.Obj> used, List<String> sentWith) {

  /** Returns the field of a setting, which may be one of its {@link SecretForm#named} secrets. */
  public static String of(String setting) {
    return setting.split("\\.", 2)[0];
  }

  /** Returns the name of one of several secrets. */
  public static String name(String setting) {
    return setting.substring(setting.indexOf('.') + 1);
  }

  public boolean isNamed() {
    return form.shows() == SecretForm.Shown.NAMES;
  }

  /** Returns the settings that declare this field of an object; empty if it has no such secret. */
  public List<String> settings(String field, Json.Obj object) {
    return isNamed()
        ? CollectionField.words(form.mark(object.get(field))).stream()
            .map(name -> field + "." + name)
            .toList()
        : used.test(object) ? List.of(field) : List.of();
  }
}
