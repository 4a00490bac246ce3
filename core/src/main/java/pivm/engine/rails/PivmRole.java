package pivm.engine.rails;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import pivm.engine.model.access.Administrators;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.RequiredPrivileges;

/**
 * The Proxmox role for PIVM's user. The role has the minimum privileges that PIVM needs, plus
 * optional privileges for some features.
 */
public final class PivmRole {
  public static final String NAME = "PIVM";

  /** The role for reading the cluster log, which shows who edited a VM. PVEAuditor can't. */
  public static final String LOG = NAME + "Log";

  /** The user that set-up and login create. */
  public static final String USER = "pivm@pve";

  /**
   * The privileges needed to create, change, snapshot, back up and destroy guests of both types,
   * and to acquire the cluster lock, which is a resource pool.
   */
  public static final List<String> PRIVILEGES =
      List.of(
          "Datastore.AllocateSpace",
          "Datastore.AllocateTemplate",
          "Datastore.Audit",
          "Pool.Allocate",
          "Pool.Audit",
          "SDN.Use",
          "Sys.Audit",
          "VM.Allocate",
          "VM.Audit",
          "VM.Backup",
          "VM.Clone",
          "VM.Config.CDROM",
          "VM.Config.CPU",
          "VM.Config.Cloudinit",
          "VM.Config.Disk",
          "VM.Config.HWType",
          "VM.Config.Memory",
          "VM.Config.Network",
          "VM.Config.Options",
          "VM.GuestAgent.Audit",
          "VM.Migrate",
          "VM.PowerMgmt",
          "VM.Snapshot",
          "VM.Snapshot.Rollback");

  /**
   * The role also has these, which are only needed to compare and import the datacenter's objects,
   * and to thaw a VM that a scheduled snapshot has left frozen.
   */
  public static final List<String> FOR_EXTRAS =
      List.of("Mapping.Audit", "SDN.Audit", "VM.GuestAgent.FileSystemMgmt");

  /** The optional privileges, each listed with the feature that needs it. */
  public static final SequencedMap<String, String> OPTIONAL = optional();

  private static SequencedMap<String, String> optional() {
    var uses = new LinkedHashMap<String, String>();
    uses.put("Sys.Console", "HA resources and rules, cluster shutdown from another machine");
    uses.put(
        "Sys.Modify", "start order of VMs, backup jobs, host network, package lists, firewall");
    uses.put("Sys.PowerMgmt", "rebooting a host, or powering it off");
    uses.put("Sys.AccessNetwork", "images that the node downloads");
    uses.put("Datastore.Allocate", "listing other users' leftover volumes, deleting images");
    uses.put("VM.Replicate", "replication jobs, renewing a replica after a rollback or restore");
    uses.put("SDN.Allocate", "changing SDN");
    uses.put("Mapping.Modify", "changing mappings and notifications");
    uses.put("Mapping.Use", "mapped PCI and USB devices");
    uses.put("VM.GuestAgent.Unrestricted", "services and updates inside VMs");
    uses.put(
        "VM.Console",
        "running health checks, setups and updates in containers when a git commit requests them");
    return Collections.unmodifiableSequencedMap(uses);
  }

  /**
   * Returns the additional privileges that are needed to manage the declared images. The privilege
   * to delete images is not included. It is granted on individual storages, because granting it for
   * the whole cluster would also allow changing storage definitions.
   */
  public static List<String> forImages(DesiredImages declared, DesiredState guests) {
    return declared.images().isEmpty()
            && guests.guests().stream().noneMatch(guest -> guest.origin() instanceof Origin.Image)
        ? List.of()
        : List.of("Sys.AccessNetwork");
  }

  private PivmRole() {}

  public static final String EDITS_ROLES = "Sys.Modify";
  private static final Set<String> EDIT_USERS =
      Set.of("User.Modify", "Group.Allocate", "Realm.Allocate");

  /** Returns true if a privilege must not reach {@code /access}, where it allows gaining more. */
  public static boolean raises(String privilege) {
    return privilege.equals(EDITS_ROLES)
        || privilege.equals(Administrators.GRANTS)
        || EDIT_USERS.contains(privilege);
  }

  /** True if whoever meets a requirement can give access to others, or gain more. */
  public static boolean changesAccess(RequiredPrivileges needed) {
    String privilege = needed.privileges().getFirst();
    return privilege.equals(Administrators.GRANTS)
        || (needed.paths().getFirst().startsWith("/access")
            && !AccessRights.isReadPrivilege(privilege));
  }
}
