package pivm.assistant;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.orders.edit.FileTexts;
import pivm.proxmox.json.Json;

/** Validates arguments against the schemas of the tools. Unknown arguments are refused. */
final class ArgumentSchemas {
  private static final int LONGEST = 1000;

  /** Returns a sentence that describes what is wrong with a value; null if the value is valid. */
  static @Nullable String validate(Json.Obj schema, Json value, String name) {
    return switch (schema.text("type", "")) {
      case "object" -> object(schema, value, name);
      case "array" -> array(schema, value, name);
      case "string" -> text(schema, value, name);
      case "integer" ->
          value instanceof Json.Num && String.valueOf(value.asText()).matches("\\d{1,9}")
              ? null
              : name + " must be a whole number.";
      case "boolean" ->
          value.equals(Json.of(true)) || value.equals(Json.of(false))
              ? null
              : name + " must be true or false.";
      default -> null;
    };
  }

  private static @Nullable String object(Json.Obj schema, Json value, String name) {
    if (!(value instanceof Json.Obj given)) {
      return name + " must be an object.";
    }
    Json.Obj known = schema.get("properties").asObject();
    for (Json required : schema.list("required")) {
      if (!given.has(String.valueOf(required.asText()))) {
        return name + " needs " + required.asText() + ".";
      }
    }
    for (var member : given.members().entrySet()) {
      if (!known.has(member.getKey())) {
        return UntrustedText.value(member.getKey())
            + " is not a field of "
            + name
            + ". It has: "
            + String.join(", ", known.members().keySet())
            + ".";
      }
      String error =
          validate(known.get(member.getKey()).asObject(), member.getValue(), member.getKey());
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  private static @Nullable String array(Json.Obj schema, Json value, String name) {
    if (!(value instanceof Json.Arr)) {
      return name + " must be a list.";
    }
    List<Json> elements = value.elements();
    if (elements.size() < schema.integer("minItems", 0)
        || elements.size() > schema.integer("maxItems", 100)) {
      return name + " has " + elements.size() + " items, which is outside the allowed range.";
    }
    for (Json element : elements) {
      String error = validate(schema.get("items").asObject(), element, "an item of " + name);
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  private static @Nullable String text(Json.Obj schema, Json value, String name) {
    if (!(value instanceof Json.Str)) {
      return name + " must be text.";
    }
    String text = String.valueOf(value.asText());
    boolean lines =
        name.equals("command") || (name.equals("an item of set") && FileTexts.takesLines(text));
    int longest = lines ? FileTexts.LONGEST : LONGEST;
    if (text.length() > longest) {
      return name + " is longer than " + longest + " characters.";
    }
    if ((lines ? text.replaceAll("\r?\n|\t", "") : text)
        .codePoints()
        .anyMatch(ArgumentSchemas::isHidden)) {
      return name
          + " contains invisible characters."
          + (lines || !text.contains("\n")
              ? ""
              : " Only commands, files' texts and notes take line breaks.");
    }
    List<Json> words = schema.list("enum");
    return words.isEmpty() || words.contains(value)
        ? null
        : name
            + " must be one of "
            + String.join(", ", words.stream().map(Json::asText).toList())
            + "."
            + DocsTool.instead(text);
  }

  private static boolean isHidden(int one) {
    int type = Character.getType(one);
    return type == Character.CONTROL || type == Character.FORMAT || type == Character.SURROGATE;
  }

  private ArgumentSchemas() {}
}
