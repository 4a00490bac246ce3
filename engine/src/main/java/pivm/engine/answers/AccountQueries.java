package pivm.engine.answers;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.observe.UserPermissions;
import pivm.proxmox.RealmEntry;

/** What only PIVM's own account can ask Proxmox about the people who log in. */
public final class AccountQueries {
  public static final Query<List<RealmEntry>> REALMS =
      (cluster, _) -> RealmEntry.read(cluster.connection().proxmox());

  /** The paths that have permissions of their own. */
  public static final Query<Collection<String>> PATHS =
      (cluster, _) -> UserPermissions.paths(cluster.connection().proxmox());

  private AccountQueries() {}

  /** Answers nothing unless the user may log in. */
  public static Query<Optional<AccessRights>> rights(String user, Instant now) {
    return (cluster, _) ->
        Optional.ofNullable(UserPermissions.rights(cluster.connection().proxmox(), user, now));
  }
}
