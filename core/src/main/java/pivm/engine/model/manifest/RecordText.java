package pivm.engine.model.manifest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Converts a record, including all its components, to text. Two records produce the same text only
 * if they are equal. Components that were added later can be omitted as long as their value matches
 * the earlier behavior; see {@link Added}.
 */
final class RecordText {

  /**
   * A component that earlier records did not have. It can be omitted from the text, so that texts
   * stored by earlier versions still match.
   */
  interface Added {
    /**
     * True if the component's value makes PIVM behave as it did before the component was added.
     * Such a value is omitted from the text.
     */
    boolean asBefore();
  }

  /** Like {@link Added}, for a plain value. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  @interface OmittedIfNull {}

  static String of(@Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case Record record -> record.getClass().getSimpleName() + components(record);
      case Map<?, ?> map ->
          list(
              map.entrySet().stream()
                  .map(entry -> of(entry.getKey()) + ":" + of(entry.getValue()))
                  .toList());
      case Collection<?> all -> list(all.stream().map(RecordText::of).toList());
      default -> JsonText.write(Json.of(value.toString()));
    };
  }

  private static String components(Record record) {
    var texts = new ArrayList<String>();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      try {
        Object value = component.getAccessor().invoke(record);
        boolean omitted =
            value instanceof Added added
                ? added.asBefore()
                : value == null && component.isAnnotationPresent(OmittedIfNull.class);
        if (!omitted) {
          texts.add(component.getName() + ":" + of(value));
        }
      } catch (ReflectiveOperationException hidden) {
        throw new IllegalStateException(record.getClass() + " can't be read", hidden);
      }
    }
    return list(texts);
  }

  private static String list(List<String> texts) {
    return "[" + String.join(",", texts) + "]";
  }

  private RecordText() {}
}
