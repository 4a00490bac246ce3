package pivm.engine.model.manifest.edit;

import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.TextEdit;
import pivm.proxmox.json.Json;

/** Edits {@code variables.json} and preserves the rest of its text exactly. */
public final class SectionEditor {
  private SectionEditor() {}

  /**
   * Changes a setting. A missing section is created.
   *
   * @throws IllegalArgumentException if the text isn't a JSON object with sections
   */
  public static String set(String text, String section, String name, Json value) {
    if (!(JsonTreeReader.parse(text) instanceof JsonTree.Obj root)) {
      throw new IllegalArgumentException("the file must contain an object with sections");
    }
    JsonTree.Member found = root.find(section);
    if (found == null) {
      Json inner = Json.object().put(name, value).build();
      return new TextEdit(text).insert(root, _ -> 0, section, inner);
    }
    if (!(found.value() instanceof JsonTree.Obj settings)) {
      throw new IllegalArgumentException(
          section + " must be an object with the section's settings");
    }
    JsonTree.Member setting = settings.find(name);
    return setting == null
        ? new TextEdit(text).insert(settings, _ -> 0, name, value)
        : new TextEdit(text).replace(setting, value);
  }

  /** Removes a setting, if the text has it. */
  public static String remove(String text, String section, String name) {
    JsonTree.Member found =
        JsonTreeReader.parse(text) instanceof JsonTree.Obj root ? root.find(section) : null;
    return found != null
            && found.value() instanceof JsonTree.Obj settings
            && settings.find(name) != null
        ? new TextEdit(text).remove(settings, settings.members().indexOf(settings.find(name)))
        : text;
  }
}
