package pivm.engine.model.manifest.schema;

import static pivm.engine.model.manifest.schema.GuestSchema.anyOf;
import static pivm.engine.model.manifest.schema.GuestSchema.type;

import java.util.List;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.proxmox.json.Json;

/** The JSON Schema of the firewall's manifest, and of a guest's field {@code firewall}. */
public final class FirewallSchema {
  private static final Json.Obj TEXT = type("string");
  private static final Json.Obj LINES = type("array").with("items", TEXT);

  private FirewallSchema() {}

  public static String text() {
    return GuestSchema.text("PIVM firewall", FirewallFields.of(Level.CLUSTER));
  }

  static Json.Obj of(String field) {
    return switch (field) {
      case "firewall" -> anyOf(LINES, owner(Level.GUEST));
      case "nodes" -> byName(LINES, owner(Level.NODE));
      case "vnets" -> byName(LINES, owner(Level.VNET));
      case "aliases" -> byName(TEXT, type("null"));
      case "ipsets" -> byName(LINES, commented("entries"), type("null"));
      case "groups" -> byName(LINES, commented("rules"), type("null"));
      default -> LINES;
    };
  }

  private static Json.Obj owner(Level level) {
    return GuestSchema.of(FirewallFields.of(level));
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
        .with("additionalProperties", anyOf(forms));
  }
}
