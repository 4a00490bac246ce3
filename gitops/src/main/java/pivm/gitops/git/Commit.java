package pivm.gitops.git;

import java.time.Instant;
import java.util.List;

/**
 * A commit.
 *
 * @param author the name in the commit, which isn't verified
 * @param subject the first line of its message
 * @param requested the users who requested its changes, from PIVM's proposals; empty if not looked
 *     up
 */
public record Commit(String id, String author, Instant at, String subject, List<String> requested) {
  private static final int SHORT = 7;

  public Commit {
    requested = List.copyOf(requested);
  }

  public Commit(String id, String author, Instant at, String subject) {
    this(id, author, at, subject, List.of());
  }

  Commit with(List<String> people) {
    return new Commit(id, author, at, subject, people);
  }

  /** Returns the abbreviated id: {@code 3f2a91c}. */
  public String shortId() {
    return shortId(id);
  }

  public static String shortId(String id) {
    return id.substring(0, Math.min(SHORT, id.length()));
  }

  /** Describes the commit: {@code 3f2a91c "Add web-3" by Anna}. */
  public String title() {
    return shortId() + " \"" + subject + "\" by " + author;
  }
}
