package pivm.engine.manifests;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;

/**
 * Texts that a workspace reads in place of its files, to judge them before they are written.
 *
 * @param texts by absolute path; empty for a file that is supposed not to exist
 */
record SupposedFiles(Map<Path, Optional<String>> texts) {
  static final SupposedFiles NONE = new SupposedFiles(Map.of());

  /** Returns null if the file itself is to be read. */
  @Nullable String text(Path file) {
    return texts.getOrDefault(file.toAbsolutePath().normalize(), Optional.empty()).orElse(null);
  }

  /** Returns the manifests of a kind, given those that really exist. */
  List<Path> manifests(ResourceKind<?> kind, List<Path> existing) {
    if (texts.isEmpty()) {
      return existing;
    }
    var files = new TreeSet<Path>();
    existing.forEach(file -> files.add(file.toAbsolutePath().normalize()));
    texts.forEach((file, text) -> {
      boolean own =
          file.endsWith(kind.path())
              || (kind.location().severalFiles()
                  && file.toString().endsWith(".json")
                  && file.resolveSibling("").endsWith(kind.location().folder()));
      if (text.isEmpty()) {
        files.remove(file);
      } else if (own && !Files.exists(file)) {
        files.add(file);
      }
    });
    return List.copyOf(files);
  }
}
