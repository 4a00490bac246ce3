package pivm.proxmox.schema;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Completes the recorded schema with {@code schema-additions.json}. */
final class SchemaAdditions {
  private SchemaAdditions() {}

  static Json.Obj to(Json.Obj schema) {
    Json.Obj added = read();
    List<Json> methods = new ArrayList<>(added.list("methods"));
    for (Json.Obj method : schema.get("methods").objects()) {
      Json.Obj parameters = method.get("parameters").asObject();
      for (var more : added.get("parameters").asObject().members().entrySet()) {
        if (method.text("method", "").matches("POST|PUT")
            && method.text("path", "").matches(more.getKey())) {
          parameters = merged(parameters, "properties", more.getValue());
        }
      }
      methods.add(method.with("parameters", parameters));
    }
    return merged(schema, "formats", added.get("formats")).with("methods", Json.array(methods));
  }

  private static Json.Obj merged(Json.Obj owner, String member, Json more) {
    Json.Builder all = owner.get(member).asObject().toBuilder();
    more.asObject().members().forEach(all::put);
    return owner.with(member, all.build());
  }

  private static Json.Obj read() {
    try (var file =
        Objects.requireNonNull(
            SchemaAdditions.class.getResourceAsStream("schema-additions.json"))) {
      return JsonText.read(file.readAllBytes()).asObject();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
