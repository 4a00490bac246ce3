package pivm.engine.model.manifest;

import org.jspecify.annotations.Nullable;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/** Reads individual top-level fields of any manifest. */
public final class TopLevelFields {
  private TopLevelFields() {}

  /**
   * Returns the value of a top-level string field; null if the manifest is a list or doesn't
   * contain the field.
   *
   * @throws IllegalArgumentException if the manifest is not valid JSON, or the value isn't text
   */
  public static @Nullable String text(String manifest, String name) {
    if (manifest.isBlank() || !(JsonTreeReader.parse(manifest) instanceof JsonTree.Obj root)) {
      return null;
    }
    JsonTree.Member member = root.find(name);
    if (member == null) {
      return null;
    }
    if (member.value() instanceof JsonTree.Text text) {
      return text.value();
    }
    throw new IllegalArgumentException(name + " must be a string");
  }
}
