package pivm.engine.model.inside;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One thing that is wrong inside a guest. It holds none of the guest's text but a {@linkplain
 * #name(String) name}, so it may be stored, sent and shown to assistants.
 *
 * @param name by which it can be ignored: a service, a Docker container, a path or {@link #CHECK}
 * @param words PIVM's own: {@code its service nginx.service has failed}
 * @param since when it began, or else when it was first seen; null if that isn't known
 * @param read when it was last seen; null if Proxmox has just reported it
 * @param space null unless it is about a file system
 * @param lost true if it has ended without an error, and only counts because a run has reported it
 */
public record InsideTrouble(
    Kind kind,
    String name,
    String words,
    @Nullable Instant since,
    @Nullable Instant read,
    @Nullable Space space,
    boolean lost) {
  /** The name of the health check. */
  public static final String CHECK = "health";

  private static final int LONGEST = 48;
  private static final int LONGEST_UNQUOTED = 32;

  /** In the order in which a guest's line names them. */
  public enum Kind {
    /** The declared health check fails. */
    CHECK,
    SERVICE,
    CONTAINER,
    /** A service has just ended without an error. That only matters beside a failing check. */
    STOPPED,
    FULL,
    INODES,
    /** A file system isn't nearly full yet, but will be full soon. */
    FILLING
  }

  /**
   * @param disk its key in the guest's configuration; empty if unknown
   * @param size bytes, like {@code used}
   */
  public record Space(String disk, long size, long used, int percent) {}

  /**
   * Returns a guest's name for something as one short word. It has no colon, so it can't pass for a
   * time, and no character that a terminal, a chat or Markdown would interpret.
   */
  public static String name(String text) {
    String word = text.replaceAll("[^A-Za-z0-9._@/+-]", "?");
    return word.length() <= LONGEST ? word : word.substring(0, LONGEST - 1) + "?";
  }

  /** Quotes a name that is long enough to hold a sentence. */
  static String shown(String name) {
    return name.length() > LONGEST_UNQUOTED || name.contains("?") ? '"' + name + '"' : name;
  }

  /** {@code its disk}, or {@code its disk at /var/cache}. */
  static String disk(String name) {
    return name.equals("/") ? "its disk" : "its disk at " + shown(name);
  }

  /** True for what has stopped working. */
  public boolean isBroken() {
    return kind.compareTo(Kind.CONTAINER) <= 0;
  }

  /** Returns the service or {@code docker:NAME} that a restart may mend; null if there is none. */
  public @Nullable String unit() {
    return switch (kind) {
      // Mounts, sockets and timers have other endings; OpenRC's names have none.
      case SERVICE, STOPPED -> name.matches("[^.]+|.+\\.service") ? name : null;
      case CONTAINER -> "docker:" + name;
      case CHECK, FULL, INODES, FILLING -> null;
    };
  }

  /** Stays the same for as long as the trouble lasts, unlike its figures. */
  public String key() {
    return kind + " " + name;
  }

  /** For a viewer who may know that something is wrong, but may not look inside. */
  public InsideTrouble unnamed() {
    String vague =
        switch (kind) {
          case CHECK -> words;
          case SERVICE, CONTAINER, STOPPED -> "a service in it doesn't work";
          case FULL, INODES, FILLING -> "one of its disks is running out of space";
        };
    return new InsideTrouble(kind, "", vague, since, read, null, lost);
  }
}
