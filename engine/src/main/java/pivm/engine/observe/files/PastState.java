package pivm.engine.observe.files;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/**
 * A snapshot or a backup of a guest.
 *
 * @param name the snapshot's name, or the backup's volume
 * @param node one that can read it
 * @param obstacle why its files can't be read, as a fragment; null if they can
 * @param allMounts true if it also yields the mount points that backups leave out
 */
public record PastState(
    Kind kind,
    GuestType type,
    int vmid,
    String name,
    Instant taken,
    String node,
    @Nullable String obstacle,
    boolean allMounts) {

  public enum Kind {
    SNAPSHOT,
    /** A file of vzdump. */
    ARCHIVE,
    /** A backup on a backup server. */
    SERVER
  }

  public boolean isSnapshot() {
    return kind == Kind.SNAPSHOT;
  }

  public String noun() {
    return isSnapshot() ? "snapshot" : "backup";
  }

  /** {@code snapshot nightly}. */
  public String words() {
    return noun() + " " + name;
  }

  /** True if that is its name. An archive also goes by its path, or by the name of its file. */
  public boolean isCalled(String word) {
    return name.equals(word)
        || (kind == Kind.ARCHIVE
            && !word.contains(":")
            && name.endsWith("/" + GuestPath.name(word)));
  }
}
