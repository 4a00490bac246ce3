package pivm.engine.model.operation;

import java.util.Arrays;
import java.util.List;
import pivm.engine.model.inventory.AccessRights;

/**
 * A permission requirement. It is met if the user has at least one of the privileges on at least
 * one of the paths.
 *
 * @param what the purpose
 */
public record RequiredPrivileges(List<String> paths, List<String> privileges, String what) {
  public RequiredPrivileges {
    paths = List.copyOf(paths);
    privileges = List.copyOf(privileges);
  }

  public static RequiredPrivileges on(String path, String purpose, String... anyOf) {
    return new RequiredPrivileges(List.of(path), Arrays.asList(anyOf), purpose);
  }

  /** Returns what it takes to allocate or free space on a storage. */
  public static RequiredPrivileges toUse(String storage, String purpose) {
    return on("/storage/" + storage, purpose, "Datastore.AllocateSpace");
  }

  /** Returns what it takes to change a guest's power state. */
  public static RequiredPrivileges toSwitch(int vmid) {
    return on("/vms/" + vmid, "start and stop it", "VM.PowerMgmt");
  }

  /** Returns what it takes to move a guest to another node. */
  public static RequiredPrivileges toMove(int vmid) {
    return on("/vms/" + vmid, "move it", "VM.Migrate");
  }

  public static RequiredPrivileges toChangeHa() {
    return on("/", "change HA resources and rules", "Sys.Console");
  }

  public static RequiredPrivileges toChangeMembers(String pool) {
    return on("/pool/" + pool, "change its members", "Pool.Allocate");
  }

  public static RequiredPrivileges toChangePool(int vmid) {
    return on("/vms/" + vmid, "put it in a pool", "VM.Allocate", "Permissions.Modify");
  }

  /** Returns what a node's restart needs. Proxmox won't even say that there is no Ceph for less. */
  static List<RequiredPrivileges> toRestart(String node) {
    return List.of(
        on("/nodes/" + node, "restart it", "Sys.PowerMgmt"),
        on("/nodes/" + node, "see when it is back", "Sys.Audit"),
        on("/", "see if Ceph depends on it", "Sys.Audit", "Datastore.Audit"));
  }

  public boolean holds(AccessRights rights) {
    return paths.stream()
        .anyMatch(path -> privileges.stream().anyMatch(one -> holds(rights, path, one)));
  }

  /**
   * SDN bridges belong to a zone whose name isn't known here, so the privilege counts no matter
   * which zone it is granted on.
   */
  private static boolean holds(AccessRights rights, String path, String privilege) {
    if (rights.has(path, privilege)) {
      return true;
    }
    String local = "/sdn/zones/localnetwork/";
    if (!path.startsWith(local)) {
      return false;
    }
    String rest = path.substring(local.length());
    String bridge = rest.contains("/") ? rest.substring(0, rest.indexOf('/')) : rest;
    return (!bridge.startsWith("vmbr")
            && rights.byPath().keySet().stream()
                .anyMatch(zone ->
                    zone.matches("/sdn/zones/(?!localnetwork$)[^/]+")
                        && rights.has(zone + "/" + bridge, privilege)))
        || rights.byPath().entrySet().stream()
            .anyMatch(entry ->
                entry.getKey().matches("/sdn/zones/[^/]+/\\Q" + bridge + "\\E(?:/.*)?")
                    && entry.getValue().contains(privilege));
  }
}
