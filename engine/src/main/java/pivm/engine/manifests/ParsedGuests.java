package pivm.engine.manifests;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;

/**
 * The guest manifests that one request has parsed. Its stages look at the same few texts, such as
 * those before and after its edit. They are found by their content, so none can be out of date.
 */
final class ParsedGuests {
  private static final int MOST = 6;

  private final SequencedMap<List<ManifestReader.Source>, ReadManifest<DesiredState>> known =
      new LinkedHashMap<>();

  synchronized ReadManifest<DesiredState> of(List<ManifestReader.Source> sources, KnownKeys keys) {
    ReadManifest<DesiredState> read = known.get(sources);
    if (read == null) {
      read = ManifestReader.read(sources, keys);
      // The cluster may give another answer next time.
      if (keys.hasAsked()) {
        return read;
      }
    }
    known.putLast(List.copyOf(sources), read);
    if (known.size() > MOST) {
      known.pollFirstEntry();
    }
    return read;
  }
}
