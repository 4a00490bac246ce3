package pivm.engine.model.manifest.schema;

import static pivm.engine.model.manifest.schema.GuestSchema.names;
import static pivm.engine.model.manifest.schema.GuestSchema.reference;
import static pivm.engine.model.manifest.schema.GuestSchema.type;

import java.util.List;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;

/** The JSON Schema (2020-12) of image manifests, generated from the table that the reader uses. */
public final class ImageSchema {

  /** Returns the text of the schema file. */
  public static String text() {
    return ManifestFormatter.layOut(root(), 1, 0) + "\n";
  }

  private static Json.Obj root() {
    Json.Obj settings = GuestSchema.of(ImageFields.SETTINGS, "images");
    Json.Builder properties =
        settings.get("properties").asObject().toBuilder()
            .put("$schema", type("string"))
            .put("images", type("array").with("items", reference("entry")));
    Json.Obj entry =
        GuestSchema.of(ImageFields.ENTRY, "os")
            .with(
                "oneOf", Json.array(List.of(required("url"), required("source_page", "pattern"))));
    Json.Builder root =
        GuestSchema.document("PIVM image manifest")
            .put(
                "description",
                "ISO images, templates and disk images, either as a list or as an object that contains the list and its settings");
    settings.members().forEach(root::put);
    return root.put("type", names("array", "object"))
        .put("items", reference("entry"))
        .put("properties", properties.build())
        .put("$defs", Json.object().put("entry", entry).build())
        .build();
  }

  private static Json.Obj required(String... fields) {
    return Json.object().put("required", names(fields)).build();
  }

  private ImageSchema() {}
}
