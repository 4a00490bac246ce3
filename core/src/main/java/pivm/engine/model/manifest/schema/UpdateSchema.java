package pivm.engine.model.manifest.schema;

import java.util.List;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;

/**
 * The JSON Schemas (2020-12) of the manifests for container and host updates, generated from the
 * tables that the reader uses.
 */
public final class UpdateSchema {

  private UpdateSchema() {}

  /** Returns the text of the schema file for container updates. */
  public static String containers() {
    return text("PIVM container patching", UpdateFields.CONTAINERS);
  }

  /** Returns the text of the schema file for host updates. */
  public static String hosts() {
    return text("PIVM host update", UpdateFields.HOSTS);
  }

  private static String text(String title, SchemaFields fields) {
    Json.Obj read = new GuestSchema(KnownKeys.builtIn()).fields(fields);
    var schema = GuestSchema.document(title);
    read.members()
        .forEach((name, value) -> schema.put(name, name.equals("properties") ? all(value) : value));
    return ManifestFormatter.layOut(schema.build(), 1, 0) + "\n";
  }

  /** In a guest selection, VMIDs can be written as numbers. */
  private static Json all(Json properties) {
    var all = Json.object().put("$schema", Json.object().put("type", "string").build());
    properties
        .asObject()
        .members()
        .forEach(
            (name, value) -> all.put(name, guests(name) ? selectors(value.asObject()) : value));
    return all.build();
  }

  private static boolean guests(String name) {
    return name.equals("include") || name.equals("exclude");
  }

  private static Json.Obj selectors(Json.Obj field) {
    var either = Json.array(List.of(Json.of("string"), Json.of("integer")));
    var any = Json.array(List.of(Json.of("string"), Json.of("integer"), Json.of("array")));
    return Json.object()
        .put("type", any)
        .put("items", Json.object().put("type", either).build())
        .put("description", field.text("description"))
        .build();
  }
}
