package pivm.engine.model.manifest.schema;

import java.util.List;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;

/**
 * The JSON Schema (2020-12) of network manifests, generated from the tables that the reader uses.
 */
public final class NetworkSchema {

  private NetworkSchema() {}

  /** Returns the text of the schema file. */
  public static String text() {
    return ManifestFormatter.layOut(root(), 1, 0) + "\n";
  }

  private static Json.Obj root() {
    return GuestSchema.document("PIVM network manifest")
        .put(
            "description",
            "Network configuration, keyed by node name (* for all nodes); for a single node, a plain list of interfaces is also accepted")
        .put("type", Json.array(List.of(Json.of("array"), Json.of("object"))))
        .put("items", GuestSchema.reference("interface"))
        .put(
            "properties",
            Json.object()
                .put("$schema", Json.object().put("type", "string").build())
                .put("nodes", nodes())
                .build())
        .put("patternProperties", GuestSchema.comments().build())
        .put("required", Json.array(List.of(Json.of("nodes"))))
        .put("additionalProperties", false)
        .put("$defs", definitions())
        .build();
  }

  private static Json.Obj list(String of) {
    return Json.object().put("type", "array").put("items", GuestSchema.reference(of)).build();
  }

  private static Json.Obj nodes() {
    Json.Obj node =
        Json.object()
            .put("anyOf", Json.array(List.of(list("interface"), GuestSchema.reference("node"))))
            .build();
    return GuestSchema.object(
        Json.object().put("*", node).build(),
        GuestSchema.comments().put("^" + SchemaFields.NODE_NAME + "$", node).build(),
        List.of());
  }

  private static Json.Obj definitions() {
    Json.Obj node =
        GuestSchema.object(
            Json.object()
                .put("interfaces", list("interface"))
                .put("dns", fields(NetworkFields.DNS, List.of()))
                .put("hosts", list("host"))
                .build(),
            GuestSchema.comments().build(),
            List.of());
    return Json.object()
        .put("node", node)
        .put("interface", fields(NetworkFields.INTERFACE_FIELDS, List.of("iface")))
        .put("host", fields(NetworkFields.HOST, List.of("address")))
        .build();
  }

  private static Json.Obj fields(SchemaFields fields, List<String> required) {
    Json.Obj schema = new GuestSchema(KnownKeys.builtIn()).fields(fields);
    var object = Json.object();
    schema.members().forEach(object::put);
    return object.put("required", Json.array(required.stream().map(Json::of).toList())).build();
  }
}
