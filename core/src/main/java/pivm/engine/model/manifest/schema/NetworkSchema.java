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
    Json.Obj node = GuestSchema.anyOf(list("interface"), GuestSchema.reference("node"));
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
                .put("dns", GuestSchema.of(NetworkFields.DNS))
                .put("hosts", list("host"))
                .build(),
            GuestSchema.comments().build(),
            List.of());
    return Json.object()
        .put("node", node)
        .put("interface", GuestSchema.of(NetworkFields.INTERFACE_FIELDS, "iface"))
        .put("host", GuestSchema.of(NetworkFields.HOST, "address"))
        .build();
  }
}
