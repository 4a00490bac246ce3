package pivm.server.manager;

import java.util.stream.Stream;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.KeyAuthority;
import pivm.server.service.EditOffers;
import pivm.server.service.GuestLine;
import pivm.server.service.Hardware;

/**
 * Says which fields of a guest's entry a user is offered. The plan has the last word, since some
 * privileges depend on the value.
 *
 * @param proposes true if the cluster follows git, where one may also propose what only others may
 *     do
 */
record EditRights(AccessRights rights, int vmid, GuestType type, boolean proposes) {

  static EditRights of(AccessRights rights, GuestLine guest, boolean proposes) {
    GuestType type =
        guest.type().equals(GuestType.LXC.manifestName()) ? GuestType.LXC : GuestType.QEMU;
    return new EditRights(rights, guest.vmid(), type, proposes);
  }

  EditOffers offers() {
    return new EditOffers(
        Stream.of("memory", "cores", "storage").anyMatch(field -> mayChange(field, false)),
        Stream.of(Hardware.values()).filter(one -> mayChange(field(one), false)).toList(),
        VisibleRules.mayChange(rights, FirewallScope.guest(vmid)),
        ProposalApi.may(rights, vmid) && (proposes || ProposalApi.mayDeclare(rights)));
  }

  private String field(Hardware hardware) {
    return switch (hardware) {
      case DISK, MOUNT -> "storage";
      case DEVICE -> type == GuestType.LXC ? "options.dev0" : "options.usb0";
      case CARD -> "net0";
    };
  }

  /**
   * @param field its name in the manifest
   */
  boolean mayChange(String field, boolean isCd) {
    return ProposalApi.may(rights, vmid) && (proposes || mayApply(field, isCd));
  }

  private boolean mayApply(String field, boolean isCd) {
    return switch (field) {
      case "state" -> RequiredPrivileges.toSwitch(vmid).holds(rights) || has("VM.Allocate");
      case "backup_job" -> BackupRows.BACKUP_JOBS.toChange("").holds(rights);
      case "pool" -> rights.hasOnAny("/pool", "Pool.Allocate");
      case "hostname" -> maySet(type == GuestType.LXC ? field : "name");
      case "storage", "template" -> has(KeyAuthority.DISK.privilege());
      default -> isCd ? has("VM.Config.CDROM") : maySet(field.replaceFirst("^options\\.", ""));
    };
  }

  private boolean maySet(String name) {
    GuestKey key = GuestKeys.of(type).find(name);
    if (key == null) {
      return true;
    }
    KeyAuthority authority = key.authority();
    // What needs root is left to the plan, for those who may change hardware.
    return has(
            (authority == KeyAuthority.ROOT_ONLY ? KeyAuthority.HARDWARE : authority).privilege())
        || (authority == KeyAuthority.CLOUD_INIT && has(KeyAuthority.NETWORK.privilege()));
  }

  private boolean has(String privilege) {
    return rights.has("/vms/" + vmid, privilege);
  }
}
