package pivm.engine.observe.files;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A file, folder or link at one moment.
 *
 * @param modified in seconds since 1970
 * @param access null if the source doesn't tell
 * @param checksum SHA-256 of the content, or of a link's target and a line break; null if unread
 * @param target a link's; otherwise empty
 */
public record FileEntry(
    Kind kind,
    long size,
    long modified,
    @Nullable Access access,
    @Nullable String checksum,
    String target) {

  public enum Kind {
    FILE,
    FOLDER,
    LINK,
    /** Only while a tree is read. */
    HARD_LINK,
    /** A device, pipe or socket. */
    SPECIAL
  }

  /** The numbers as they are inside the guest. */
  public record Access(long user, long group, int mode) {
    @Override
    public String toString() {
      return "%d:%d %o".formatted(user, group, mode);
    }
  }

  FileEntry with(@Nullable Access other) {
    return new FileEntry(kind, size, modified, other, checksum, target);
  }

  /** True if only size and time can tell whether the two are the same. */
  public boolean isGuessedAgainst(FileEntry other) {
    return checksum == null || other.checksum == null;
  }

  /** True if nothing that is known of both tells them apart. A mere touch changes nothing. */
  public boolean isSame(FileEntry other) {
    return kind == other.kind
        && (access == null || other.access == null || access.equals(other.access))
        && (isGuessedAgainst(other)
            ? kind == Kind.FILE && size == other.size && modified == other.modified
            : Objects.equals(checksum, other.checksum));
  }
}
