package pivm.engine.observe;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/** Converts an object from the API to the fields that it has in Proxmox's config file. */
final class FieldTexts {

  private FieldTexts() {}

  /** Leaves out the digest, which changes with every other object in the same file. */
  static SortedMap<String, String> of(Json.Obj row) {
    var fields = new TreeMap<String, String>();
    row.members()
        .forEach((name, value) -> {
          String text = text(value);
          if (text != null && !name.equals("digest")) {
            fields.put(name, text);
          }
        });
    return fields;
  }

  /** Proxmox returns some property strings as objects, and some lists as arrays. */
  static @Nullable String text(Json value) {
    return switch (value) {
      case Json.Obj parts ->
          of(parts).entrySet().stream()
              .map(part -> part.getKey() + "=" + part.getValue())
              .collect(Collectors.joining(","));
      case Json.Arr(var items) -> items.stream().map(Json::asText).collect(Collectors.joining(","));
      default -> value.asText();
    };
  }
}
