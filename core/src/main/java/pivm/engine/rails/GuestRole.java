package pivm.engine.rails;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The services that a guest provides to PIVM and to its own cluster.
 *
 * @param vital the service that PIVM depends on; null if none is known
 * @param servers addresses in the settings that belong to this guest, in lower case: of a storage,
 *     or of git
 */
public record GuestRole(@Nullable VitalService vital, SortedSet<String> servers) {
  public static final GuestRole NONE = new GuestRole(null, new TreeSet<>());

  /** Services that PIVM depends on. */
  public enum VitalService {
    /** PIVM runs in this guest. */
    PIVM,
    /** The guest hosts the repository that the cluster follows. */
    GIT,
    /** The guest hosts the database that the managers share. */
    DATABASE
  }

  public GuestRole {
    servers = Collections.unmodifiableSortedSet(new TreeSet<>(servers));
  }
}
