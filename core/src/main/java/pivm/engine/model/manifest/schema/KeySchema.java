package pivm.engine.model.manifest.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.MemoryKeys;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.SubKey;
import pivm.proxmox.schema.ValueConstraint;
import pivm.proxmox.schema.ValueKind;

/** The JSON Schema of a config key's value. */
final class KeySchema {
  static final List<Json> FLAGS = List.of(Json.of(true), Json.of(false), Json.of(1), Json.of(0));

  /** An amount in MiB or with a unit, or a string that contains a VMID placeholder. */
  private static final String MEMORY =
      "^(current=)?[0-9]+([.][0-9]+)? *([KMGTkmgt]([iI]?[bB])?)?$|\\{vmid";

  private KeySchema() {}

  static Json.Obj of(GuestKey key, @Nullable String description) {
    var schema = Json.object().put("description", description(key, description));
    switch (key.kind()) {
      case BOOLEAN -> schema.put("enum", orNull(FLAGS));
      case ENUM -> schema.put("enum", orNull(words(key.constraint().words())));
      case INTEGER, NUMBER -> numbers(schema, key.constraint(), key.kind());
      case TAGS, ORDERED_LIST, NAME_SET, HOTPLUG, NUMBER_SET, URL_ENCODED ->
          types(schema, "string", "array", "number", "null")
              .put("items", types(Json.object(), "string", "number").build());
      case PROPERTY_STRING -> property(schema, key);
      case TEXT, PCI_ADDRESSES, SIZE, MAC, UUID, ADDRESS, VOLUME ->
          types(schema, "string", "number", "null");
      case PROSE -> types(schema, "string", "null");
    }
    if (MemoryKeys.contains(key.pattern())) {
      types(schema, "integer", "string", "null").put("pattern", MEMORY);
    }
    return schema.build();
  }

  private static void property(Json.Builder schema, GuestKey key) {
    SubKey part = key.defaultPart();
    ValueKind kind = part == null ? ValueKind.TEXT : part.constraint().kind();
    switch (kind) {
      case BOOLEAN -> types(schema, "string", "boolean", "integer", "null");
      case INTEGER, NUMBER -> {
        types(schema, "string", "number", "null");
        bounds(schema, part == null ? key.constraint() : part.constraint());
      }
      default -> types(schema, "string", "number", "null");
    }
  }

  private static void numbers(Json.Builder schema, ValueConstraint constraint, ValueKind kind) {
    types(schema, kind == ValueKind.INTEGER ? "integer" : "number", "null");
    bounds(schema, constraint);
  }

  private static void bounds(Json.Builder schema, ValueConstraint constraint) {
    if (constraint.minimum() != null) {
      schema.put("minimum", new Json.Num(constraint.minimum()));
    }
    if (constraint.maximum() != null) {
      schema.put("maximum", new Json.Num(constraint.maximum()));
    }
  }

  /** A word that is a number may be written without quotes. */
  static List<Json> words(List<String> choices) {
    List<Json> words = new ArrayList<>();
    for (String word : choices) {
      words.add(Json.of(word));
      if (word.matches("(0|[1-9]\\d*)(\\.\\d+)?")) {
        words.add(new Json.Num(word));
      }
    }
    return words;
  }

  private static Json orNull(List<Json> values) {
    return Json.array(Stream.concat(values.stream(), Stream.of(Json.Null.NULL)).toList());
  }

  private static String description(GuestKey key, @Nullable String description) {
    String text = description == null ? describe(key) : description;
    String standard = key.defaultText();
    return standard == null || standard.isEmpty()
        ? text
        : text + ". Proxmox's default: " + standard;
  }

  private static String describe(GuestKey key) {
    if (!key.parts().isEmpty()) {
      List<String> parts = new ArrayList<>();
      for (SubKey part : key.parts().values()) {
        if (part.alias() == null && !part.createOnly()) {
          parts.add(part.name());
        }
      }
      return (key.holdsVolume() ? "STORAGE:SIZE, STORAGE:VOLUME or a path, with " : "Parts: ")
          + String.join(", ", parts);
    }
    return switch (key.kind()) {
      case BOOLEAN -> "True or false";
      case INTEGER -> "A whole number";
      case NUMBER -> "A number";
      case TAGS, NAME_SET, NUMBER_SET, HOTPLUG -> "A set of values, as a list or a single string";
      case ORDERED_LIST -> "A list or a single string";
      case PROSE -> "Multi-line text";
      default -> "Text";
    };
  }

  private static Json.Builder types(Json.Builder schema, String... names) {
    return schema.put("type", GuestSchema.names(names));
  }
}
