package pivm.server.manager;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.StoreUnavailable;
import pivm.gitops.fleet.SharedSessions;
import pivm.proxmox.TimeSource;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.LoggedInUser;
import pivm.server.service.ServiceUnavailable;
import pivm.server.service.SessionService;

/**
 * Keeps a cluster's sessions in the managers' database.
 *
 * @param shared null if there are no other managers
 * @param place see {@link SharedSessions}
 */
public record SessionApi(
    @Nullable SharedCluster shared, UserLookup visitors, String place, TimeSource time)
    implements SessionService {

  @Override
  public boolean isShared() {
    return shared != null;
  }

  @Override
  public boolean keep(String id, LoggedInUser visitor, String token) {
    try {
      visitors.rights(visitor);
      if (shared == null) {
        return false;
      }
      sessions().keep(id, visitor.user(), visitor.ticket(), token);
      return true;
    } catch (StoreUnavailable | ServiceUnavailable away) {
      return false;
    }
  }

  @Override
  public @Nullable SharedSession find(String id, boolean used) {
    SharedSessions.Entry found = shared == null ? null : sessions().find(id, used);
    if (found == null) {
      return null;
    }

    return new SharedSession(
        new LoggedInUser(found.user(), found.ticket()),
        found.token(),
        Duration.between(found.since(), time.now()).toSeconds());
  }

  @Override
  public void end(String id) {
    sessions().end(id);
  }

  private SharedSessions sessions() {
    if (shared == null || shared.fleet().awaySince() != null) {
      throw ClusterCache.withoutDatabase();
    }
    return new SharedSessions(shared.cluster().settings(), place, time);
  }
}
