package pivm.engine.kinds.datacenter.access;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessPaths;
import pivm.proxmox.config.CachedPatterns;

/**
 * The id of a permission, {@code HOLDER:TARGET}. No holder's name has a colon.
 *
 * @param holder a user, group or token
 * @param target a path, or a guest's name
 */
public record PermissionId(String holder, String target) {
  /** Proxmox would take a name with a comma or semicolon for a list. */
  static final String HOLDER =
      AccessNames.NAME
          + "|[^\\x00-\\x20:/,;]+@"
          + AccessNames.REALM
          + "(!"
          + AccessNames.REALM
          + ")?";

  static final String TARGET = "[A-Za-z0-9._/-]+";

  /** Splits an id, and spells its path as Proxmox does. */
  public static PermissionId of(String id) {
    int colon = id.indexOf(':');
    String target = id.substring(colon + 1);
    if (target.contains("/")) {
      target = AccessPaths.normalize(target);
    } else if (CachedPatterns.matches("\\d+", target)) {
      target = "/vms/" + target;
    }
    return new PermissionId(id.substring(0, Math.max(0, colon)), target);
  }

  /** Returns the collection that the holder belongs to. */
  public ClusterCollection holders() {
    return AccessHolder.account(holder).type() == AccessHolder.Type.TOKEN
        ? AccessRows.TOKENS
        : holder.contains("@") ? AccessRows.USERS : AccessRows.GROUPS;
  }

  boolean hasPath() {
    return target.startsWith("/");
  }

  /** Returns the VMID in its path; 0 if there is none. */
  int vmid() {
    return AccessPaths.vmid(target);
  }

  PermissionId on(int vmid) {
    return new PermissionId(holder, AccessPaths.guest(vmid));
  }

  @Override
  public String toString() {
    return holder + ":" + target;
  }
}
