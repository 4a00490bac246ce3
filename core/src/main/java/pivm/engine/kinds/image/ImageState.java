package pivm.engine.kinds.image;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a declared or obsolete image file.
 *
 * @param os the name of its entry; empty if no entry declares it
 * @param volume the file; empty if not known
 * @param at the storage and node; null if not known
 * @param version the stored or planned version; empty if not known
 * @param newest the latest version at the source; empty if not known
 * @param size size of the stored file in bytes; null if it doesn't exist
 * @param usedBy the guests that use the file
 * @param note additional information for the user; may be empty
 */
public record ImageState(
    String os,
    String volume,
    @Nullable ImagePlace at,
    String version,
    String newest,
    @Nullable Long size,
    State state,
    List<String> usedBy,
    String note) {
  public ImageState {
    usedBy = List.copyOf(usedBy);
  }

  /** Leaves out the guests that use the file, and the note if it may name them. */
  public ImageState withoutUsers() {
    return usedBy.isEmpty()
        ? this
        : new ImageState(os, volume, at, version, newest, size, state, List.of(), "");
  }

  /** Returns the storage and node for display; empty if not known. */
  public String place() {
    return at == null ? "" : at.toString();
  }

  /** The state of a file. These values also appear in JSON output. */
  public enum State {
    PRESENT,
    MISSING,
    /** The source now has different content under the same name. */
    OUTDATED,
    OBSOLETE,
    UNKNOWN,
    IMPOSSIBLE;

    public String word() {
      return name().toLowerCase(java.util.Locale.ROOT);
    }
  }
}
