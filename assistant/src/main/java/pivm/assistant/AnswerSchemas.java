package pivm.assistant;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * Creates the schemas of structured answers from examples: {@code {"vmid": 0, "name": "text"}} is
 * an object with a number and a string. A string that starts with {@code $} refers to another
 * example.
 */
record AnswerSchemas(Json.Obj examples) {

  /** Returns null if the tool's answers contain only text. */
  @Nullable Json schema(String tool) {
    return examples.has(tool) ? schema(examples.get(tool)) : null;
  }

  private Json schema(Json example) {
    return switch (example) {
      case Json.Str(String name) when name.startsWith("$") -> schema(examples.get(name));
      case Json.Str _ -> type("string").build();
      case Json.Num _ -> type("integer").build();
      case Json.Bool _ -> type("boolean").build();
      case Json.Arr(List<Json> items) ->
          type("array").put("items", schema(items.getFirst())).build();
      case Json.Obj object -> {
        Json.Builder members = Json.object();
        object.members().forEach((name, member) -> members.put(name, schema(member)));
        yield type("object").put("properties", members.build()).build();
      }
      case Json.Null _ -> throw new IllegalArgumentException("unknown example");
    };
  }

  private static Json.Builder type(String name) {
    return Json.object().put("type", name);
  }
}
