package pivm.engine.manager;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.store.Store;

/**
 * Records which repository a cluster follows, so that all of the cluster's managers can look it up.
 *
 * @param notice informs managers on other machines; null on a node, because managers on nodes share
 *     the store
 */
record FollowedSources(Store store, @Nullable SourceNotice notice) {

  @Nullable GitSource read() {
    GitSource own = GitSource.of(store);
    return own == null && notice != null ? notice.read() : own;
  }

  /**
   * Sets the repository that the cluster follows. Pass null to stop following one.
   *
   * @return true if all managers can see it
   */
  boolean change(@Nullable GitSource source) {
    if (source == null) {
      GitSource.end(store);
      if (notice != null) {
        notice.remove();
      }
      return true;
    }
    source.keep(store);
    return notice == null || notice.write(source);
  }

  /**
   * Refuses to apply manifests that don't come from the followed repository.
   *
   * @throws PivmException for any actor other than a commit
   */
  void check(Request request, Actor actor, Instant now) {
    if (!(request instanceof Request.Reconcile) || actor instanceof Actor.Commit) {
      return;
    }
    GitSource source = read();
    if (source != null && source.pauseAt(now) == null) {
      throw new PivmException(
          ExitCode.BLOCKED,
          List.of(
              "Nothing was changed: this cluster follows git ("
                  + source.repository()
                  + ", branch "
                  + source.branch()
                  + "). Commit and push the change there.",
              "To make manual changes for a while, run this where the git agent runs: pivm gitops suspend --for 2h"),
          null);
    }
  }
}
