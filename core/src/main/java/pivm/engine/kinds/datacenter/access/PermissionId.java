package pivm.engine.kinds.datacenter.access;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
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

  /**
   * Returns the ids that name some guests. A name that another guest's entry declares is that
   * guest's.
   *
   * @param names the guests' names in Proxmox, by VMID
   */
  public static List<String> onGuests(
      Set<String> ids, Map<Integer, String> names, DesiredState declared) {
    var targets = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    names.forEach((vmid, name) -> {
      DesiredGuest entry = declared.guest(vmid);
      targets.add(entry == null || entry.hostname() == null ? name : entry.hostname());
      targets.add(AccessPaths.guest(vmid));
    });
    declared.guests().stream()
        .filter(other -> !names.containsKey(other.vmid()))
        .flatMap(other -> Stream.ofNullable(other.hostname()))
        .forEach(targets::remove);
    return ids.stream().filter(id -> targets.contains(of(id).target())).toList();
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
