package pivm.cli.nodes;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.DisplayUnits;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.source.LastSourceCheck;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.store.Store;
import pivm.engine.workspace.ManifestFile;
import pivm.proxmox.json.Json;

/**
 * Summarises the declared images, using only local data.
 *
 * @param wrong true if the manifest has errors
 * @param look the last check of the download sources; null if there was none
 */
record ImageSummary(int declared, boolean wrong, @Nullable LastSourceCheck look) {

  /** Returns null if no images are declared. */
  static @Nullable ImageSummary of(CommandCall call, Store store) throws IOException {
    ReadManifest<DesiredImages> read =
        ManifestFile.of(call.workspace(), ResourceKinds.IMAGES).read(KnownKeys.builtIn());
    int declared = read.value().images().size();
    return declared == 0 && !read.hasErrors()
        ? null
        : new ImageSummary(declared, read.hasErrors(), LastSourceCheck.read(store));
  }

  String text() {
    if (wrong) {
      return "the manifest has errors: pivm validate";
    }
    if (look == null) {
      return declared + " declared, not checked yet: pivm plan images";
    }
    return declared
        + " declared; as of "
        + DisplayUnits.time(age(look))
        + " ago, "
        + look.there()
        + " present"
        + (look.missing() == 0 ? "" : ", " + look.missing() + " to fetch")
        + (look.unknowns() == 0
            ? ""
            : ", " + look.unknowns() + " unknown, first " + look.unknown());
  }

  private static Duration age(LastSourceCheck look) {
    Duration age = Duration.between(look.at(), Instant.now());
    return age.isNegative() ? Duration.ZERO : age;
  }

  Json form() {
    Json.Builder form = Json.object().put("declared", declared);
    if (look != null) {
      form.put("there", look.there())
          .put("missing", look.missing())
          .put("unknown", look.unknowns())
          .put("age", age(look).toSeconds());
    }
    return form.build();
  }
}
