package pivm.cli.nodes;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.run.workers.image.LastSourceCheck;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * Summarises the declared images, using only local data.
 *
 * @param wrong true if the manifest has errors
 * @param lastCheck the last check of the download sources; null if there was none
 */
record ImageSummary(int declared, boolean wrong, @Nullable LastSourceCheck lastCheck) {

  /** Returns null if no images are declared. */
  static @Nullable ImageSummary of(CommandCall call, @Nullable LastSourceCheck lastCheck)
      throws IOException {
    ReadManifest<DesiredImages> read =
        ManifestFile.of(call.workspace(), ResourceKinds.IMAGES).read(KnownKeys.builtIn());
    int declared = read.value().images().size();
    return declared == 0 && !read.hasErrors()
        ? null
        : new ImageSummary(declared, read.hasErrors(), lastCheck);
  }

  String text() {
    if (wrong) {
      return "the manifest has errors: pivm validate";
    }
    if (lastCheck == null) {
      return declared + " declared, not checked yet: pivm plan images";
    }
    return declared
        + " declared; as of "
        + SpelledTime.brief(age(lastCheck))
        + " ago, "
        + lastCheck.there()
        + " present"
        + (lastCheck.missing() == 0 ? "" : ", " + lastCheck.missing() + " to fetch")
        + (lastCheck.unknowns() == 0
            ? ""
            : ", " + lastCheck.unknowns() + " unknown, first " + lastCheck.unknown());
  }

  private static Duration age(LastSourceCheck lastCheck) {
    Duration age = Duration.between(lastCheck.at(), TimeSource.system().now());
    return age.isNegative() ? Duration.ZERO : age;
  }

  Json form() {
    Json.Builder form = Json.object().put("declared", declared);
    if (lastCheck != null) {
      form.put("there", lastCheck.there())
          .put("missing", lastCheck.missing())
          .put("unknown", lastCheck.unknowns())
          .put("age", age(lastCheck).toSeconds());
    }
    return form.build();
  }
}
