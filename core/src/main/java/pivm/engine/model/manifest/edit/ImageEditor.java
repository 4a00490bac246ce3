package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.schema.ImageFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.TextEdit;

/**
 * Edits the text of an image manifest without touching the parts that don't change. All methods
 * throw {@code IllegalArgumentException} if the text or a field is invalid.
 */
public final class ImageEditor {
  private static final String NAME = "os";
  private static final ObjectFields FIELDS = new ObjectFields(ImageFields.ENTRY);

  /** Adds an image. */
  public static String add(String text, String os, List<String> fields) {
    if (os.isEmpty()) {
      throw new IllegalArgumentException("an image needs an id, such as debian-13");
    }
    if (entry(JsonTreeReader.parse(text), os) != null) {
      throw new IllegalArgumentException("image " + os + " is already declared");
    }
    if (!(images(JsonTreeReader.parse(text)) instanceof JsonTree.Arr list)) {
      throw new IllegalArgumentException("the image manifest has no list of images");
    }
    var all = new ArrayList<>(List.of(NAME + "=" + os));
    all.addAll(fields);
    return new TextEdit(text).append(list, List.of(FIELDS.entry(all)));
  }

  /** Sets fields of an image. */
  public static String set(String text, String os, List<String> fields) {
    declared(text, os);
    return FIELDS.set(text, root -> entry(root, os), fields);
  }

  /** Removes an image. */
  public static String remove(String text, String os) {
    JsonTree entry = declared(text, os);
    return images(JsonTreeReader.parse(text)) instanceof JsonTree.Arr list
        ? new TextEdit(text).remove(list, list.elements().indexOf(entry))
        : text;
  }

  /** Finds where a field is declared; see {@link FieldSource#in}. */
  public static @Nullable FieldSource source(String text, String os, String field) {
    return FieldSource.in(text, entry(JsonTreeReader.parse(text), os), field, FieldSource.ENTRY);
  }

  private static JsonTree declared(String text, String os) {
    JsonTree entry = entry(JsonTreeReader.parse(text), os);
    if (entry == null) {
      throw new IllegalArgumentException("image " + os + " is not declared");
    }
    return entry;
  }

  private static @Nullable JsonTree entry(JsonTree root, String os) {
    return ObjectFields.entry(images(root), NAME, os);
  }

  private static @Nullable JsonTree images(JsonTree root) {
    return root instanceof JsonTree.Arr ? root : ObjectFields.member(root, "images");
  }

  private ImageEditor() {}
}
