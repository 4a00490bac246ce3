package pivm.engine.plan.books;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.store.Documents;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/**
 * The repository that a cluster follows. While a cluster follows a repository, manifests from
 * elsewhere can be planned but not applied, because the next commit would revert their changes.
 *
 * @param repository the repository's display name: {@code infra/proxmox}
 * @param by the user who enabled it
 * @param pause null if commits are not paused
 */
public record GitSource(
    String repository, String branch, String by, Instant since, @Nullable Pause pause) {
  static final String DOCUMENT = "source";

  private static final Pattern COMMENT =
      Pattern.compile(
          "PIVM: this cluster follows git, (.+), branch (\\S+), since (\\S+) by (.+?)"
              + "(?:; suspended since (\\S+) until (\\S+) by (.+))?");

  /**
   * A period during which commits aren't applied, so that users can make manual changes.
   *
   * @param until {@link Instant#MAX} if a user has to end it
   */
  public record Pause(String by, Instant since, Instant until) {
    public boolean isIndefinite() {
      return until.equals(Instant.MAX);
    }
  }

  /** Reads the repository that this store's agent follows; null if there is none. */
  public static @Nullable GitSource of(Documents store) {
    Json stored = store.read(DOCUMENT);
    if (stored.isNull()) {
      return null;
    }
    if (!stored.asObject().has("repository")) {
      throw StoredHolds.damaged(store, DOCUMENT, "it names no repository");
    }
    try {
      return RecordCodec.COMMON.read(GitSource.class, stored.asObject());
    } catch (IllegalArgumentException | DateTimeParseException wrong) {
      throw StoredHolds.damaged(store, DOCUMENT, wrong.getMessage());
    }
  }

  /** The comment of its pool. Other versions read this text: don't reword it. */
  public String comment() {
    return "PIVM: this cluster follows git, %s, branch %s, since %s by %s"
            .formatted(repository, branch, since, by)
        + (pause == null
            ? ""
            : "; suspended since %s until %s by %s"
                .formatted(pause.since(), pause.until(), pause.by()));
  }

  /** Reads a {@link #comment}; null for any other text. */
  public static @Nullable GitSource ofComment(String comment) {
    Matcher found = COMMENT.matcher(comment);
    if (!found.matches()) {
      return null;
    }
    try {
      Pause pause =
          found.group(5) == null
              ? null
              : new Pause(
                  found.group(7), Instant.parse(found.group(5)), Instant.parse(found.group(6)));
      return new GitSource(
          found.group(1), found.group(2), found.group(4), Instant.parse(found.group(3)), pause);
    } catch (DateTimeParseException wrong) {
      return null;
    }
  }

  /** The error for manifests that don't come from this repository. */
  public PivmException refusal() {
    return new PivmException(
        ExitCode.BLOCKED,
        "Nothing was changed: this cluster follows git (%s, branch %s). Commit and push the change there."
            .formatted(repository, branch),
        "To make manual changes for a while, run this where the git agent runs: pivm gitops suspend --for 2h");
  }

  public GitSource paused(@Nullable Pause other) {
    return new GitSource(repository, branch, by, since, other);
  }

  /** Returns the pause that is in effect at the given time; null if there is none. */
  public @Nullable Pause pauseAt(Instant now) {
    return pause != null && now.isBefore(pause.until()) ? pause : null;
  }
}
