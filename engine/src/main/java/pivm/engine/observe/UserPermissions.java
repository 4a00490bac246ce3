package pivm.engine.observe;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.AccessRights;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Reads the permissions of users who are not logged in. */
public final class UserPermissions {

  /**
   * Returns the rights of a user. They are read with the manager's own login, so that login needs
   * {@code Sys.Audit} on {@code /access}. Proxmox returns rights for disabled accounts too, so the
   * account's state is checked as well.
   *
   * @return null if the account doesn't exist, is disabled or expired, or can't be read
   * @throws pivm.proxmox.ProxmoxException if the cluster can't be reached
   */
  public static @Nullable AccessRights rights(Proxmox proxmox, String user, Instant now) {
    for (Json.Obj one : proxmox.call(ApiCall.get("/access/users")).objects()) {
      if (user.equals(one.text("userid"))) {
        return AccessState.User.of(one).isActive(now) ? rights(proxmox, user) : null;
      }
    }
    return null;
  }

  private static @Nullable AccessRights rights(Proxmox proxmox, String user) {
    if (user.equals("root@pam")) {
      return AccessRights.all();
    }
    AccessRights found = Observer.rightsOf(proxmox, user);
    return found == null ? null : found.withExplicitPaths(paths(proxmox));
  }

  /**
   * Returns the paths for which permissions are defined. They are derived from root's permissions,
   * which Proxmox lists for every such path.
   *
   * @param proxmox a connection with {@code Sys.Audit} on {@code /access}; without it the result is
   *     empty
   */
  public static Collection<String> paths(Proxmox proxmox) {
    try {
      return Permissions.read(proxmox, Permissions.CALL.with("userid", "root@pam")).paths();
    } catch (ProxmoxException.Forbidden notForUs) {
      return List.of();
    }
  }

  private UserPermissions() {}
}
