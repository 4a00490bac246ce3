package pivm.engine.model.manifest.schema;

import java.util.List;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;

/** The JSON Schema of the firewall's manifest, and of a guest's field {@code firewall}. */
public final class FirewallSchema {
  private static final Json.Obj TEXT = type("string");
  private static final Json.Obj LINES = type("array").with("items", TEXT);

  private FirewallSchema() {}

  public static String text() {
    Json.Obj top = owner(Level.CLUSTER);
    var schema = GuestSchema.document("PIVM firewall");
    top.with("properties", top.get("properties").asObject().with("$schema", TEXT))
        .members()
        .forEach(schema::put);
    return ManifestFormatter.layOut(schema.build(), 1, 0) + "\n";
  }

  static Json.Obj of(String field) {
    return switch (field) {
      case "firewall" -> either(LINES, owner(Level.GUEST));
      case "nodes" -> byName(LINES, owner(Level.NODE));
      case "vnets" -> byName(LINES, owner(Level.VNET));
      case "aliases" -> byName(TEXT, type("null"));
      case "ipsets" -> byName(LINES, commented("entries"), type("null"));
      case "groups" -> byName(LINES, commented("rules"), type("null"));
      default -> LINES;
    };
  }

  private static Json.Obj owner(Level level) {
    return new GuestSchema(KnownKeys.builtIn()).fields(FirewallFields.of(level));
  }

  private static Json.Obj commented(String list) {
    return GuestSchema.object(
        Json.object().put("comment", TEXT).put(list, LINES).build(),
        GuestSchema.comments().build(),
        List.of(list));
  }

  private static Json.Obj byName(Json... forms) {
    return type("object")
        .with("patternProperties", GuestSchema.comments().build())
        .with("additionalProperties", either(forms));
  }

  private static Json.Obj either(Json... forms) {
    return Json.object().put("anyOf", Json.array(List.of(forms))).build();
  }

  private static Json.Obj type(String name) {
    return Json.object().put("type", name).build();
  }
}
