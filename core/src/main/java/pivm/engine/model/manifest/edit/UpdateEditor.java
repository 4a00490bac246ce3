package pivm.engine.model.manifest.edit;

import java.util.List;
import pivm.engine.model.manifest.schema.UpdateFields;

/** Edits the text of an update manifest without touching the parts that don't change. */
public final class UpdateEditor {

  /**
   * Sets fields.
   *
   * @param nodes true for the manifest of host updates, false for that of container updates
   * @throws IllegalArgumentException if the text or a field is invalid
   */
  public static String set(String text, boolean nodes, List<String> fields) {
    return new ObjectFields(nodes ? UpdateFields.HOSTS : UpdateFields.CONTAINERS)
        .set(text, root -> root, fields);
  }

  private UpdateEditor() {}
}
