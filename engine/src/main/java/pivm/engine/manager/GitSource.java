package pivm.engine.manager;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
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
  private static final String DOCUMENT = "source";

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

  /** Reads the followed repository; null if there is none. */
  public static @Nullable GitSource of(Store store) {
    Json stored = store.read(DOCUMENT);
    return stored.isNull() ? null : RecordCodec.COMMON.read(GitSource.class, stored.asObject());
  }

  void keep(Store store) {
    store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(this));
  }

  static void end(Store store) {
    store.change(DOCUMENT, _ -> Json.Null.NULL);
  }

  public GitSource paused(@Nullable Pause other) {
    return new GitSource(repository, branch, by, since, other);
  }

  /** Returns the pause that is in effect at the given time; null if there is none. */
  public @Nullable Pause pauseAt(Instant now) {
    return pause != null && now.isBefore(pause.until()) ? pause : null;
  }
}
