package pivm.engine.answers;

import java.time.Instant;
import java.util.Optional;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.observe.UserPermissions;
import pivm.engine.plan.ClusterSession;

/** Asks for a user's rights; empty if the account can't log in, or PIVM may not check it. */
public record RightsQuery(String user, Instant now) implements Query<Optional<AccessRights>> {
  @Override
  public Optional<AccessRights> answer(ClusterSession cluster, Visibility viewer) {
    return Optional.ofNullable(UserPermissions.rights(cluster.connection().proxmox(), user, now));
  }
}
