package pivm.engine.kinds.image;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Checksum;

/**
 * A file offered by a source.
 *
 * @param name the file's name at the source
 * @param address a URL, a template's name or a registry reference
 * @param version empty if the name doesn't contain one
 * @param checksum null if not known
 * @param size the size in bytes; null if not known
 * @param mark a value that changes with the content, such as an ETag or a date; null if not known
 */
public record OfferedFile(
    String name,
    String address,
    String version,
    @Nullable Checksum checksum,
    @Nullable Long size,
    @Nullable String mark) {

  public static OfferedFile of(String name, String address) {
    return new OfferedFile(name, address, "", null, null, null);
  }

  public OfferedFile withVersion(String other) {
    return new OfferedFile(name, address, other, checksum, size, mark);
  }

  public OfferedFile withChecksum(@Nullable Checksum other) {
    return new OfferedFile(name, address, version, other, size, mark);
  }

  public OfferedFile withContent(@Nullable Long bytes, @Nullable String changed) {
    return new OfferedFile(name, address, version, checksum, bytes, changed);
  }
}
