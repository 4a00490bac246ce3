package pivm.engine.model.manifest;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;

/**
 * A declared image.
 *
 * @param os the name that users give it; entries with the same name are versions of the same image
 * @param version null for the latest version, or if not declared
 * @param filename the file name on the storage; null to use the source's file name
 * @param checksum the checksum of the file as downloaded, before it is unpacked; null if not
 *     declared
 * @param checksumUrl the URL of a checksum file; null if not declared
 * @param content {@code iso}, {@code vztmpl} or {@code import}; null to derive it from the file
 *     name
 * @param nodes the nodes that need it; empty for every node with the storage
 * @param storage null for the manifest's default storage
 * @param keep the number of versions to keep
 */
public record DesiredImage(
    Place place,
    String os,
    @Nullable String version,
    ImageSource source,
    @Nullable String filename,
    @Nullable Checksum checksum,
    @Nullable String checksumUrl,
    @Nullable String content,
    List<String> nodes,
    @Nullable String storage,
    int keep) {
  public DesiredImage {
    nodes = List.copyOf(nodes);
  }

  /** Returns the file name of a pinned image; empty if the latest version still has to be found. */
  public String file() {
    String name =
        switch (source) {
          case ImageSource.Address(String url) -> url.substring(url.lastIndexOf('/') + 1);
          case ImageSource.Local local -> local.name();
          case ImageSource.Template(String template) -> template;
          case ImageSource.Page _,
              ImageSource.Templates _,
              ImageSource.Oci _,
              ImageSource.OciTags _ ->
              "";
        };
    return filename == null ? name : filename;
  }

  public Subject asSubject() {
    return Subject.of("image", os + (version == null ? "" : " " + version));
  }
}
