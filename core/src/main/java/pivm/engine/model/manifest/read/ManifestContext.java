package pivm.engine.model.manifest.read;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.schema.KnownKeys;

/**
 * External information that is needed to read a manifest.
 *
 * @param keys the config keys that a guest can have
 * @param files reads files that entries refer to, such as setup scripts
 * @param guests parses the guests' manifests, or knows the result already
 */
public record ManifestContext(
    KnownKeys keys,
    NamedFiles files,
    BiFunction<List<ManifestReader.Source>, KnownKeys, ReadManifest<DesiredState>> guests) {
  public ManifestContext(KnownKeys keys, NamedFiles files) {
    this(keys, files, ManifestReader::read);
  }

  /** Reads files of the manifest folder. */
  @FunctionalInterface
  public interface NamedFiles {
    /**
     * @throws IOException if the file can't be read; the message is part of a sentence
     */
    String text(String path) throws IOException;

    /** Like {@link #text}, for a file that may be binary. */
    default byte[] bytes(String path) throws IOException {
      return text(path).getBytes(StandardCharsets.UTF_8);
    }
  }

  /** Thrown for each file if a manifest's text is read on its own. */
  public static final class NoFolder extends IOException {
    public NoFolder(String path) {
      super("there is no file " + path);
    }
  }
}
