package pivm.engine.rails.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.Step;

/**
 * Predicts the user's permissions on a VMID whose guest is destroyed and created again. Proxmox
 * removes the guest's access rules and its pool membership with it (pve-access-control,
 * src/PVE/AccessControl.pm {@code remove_vm_access}).
 */
public final class RightsAfterDestruction {

  private RightsAfterDestruction() {}

  /**
   * @param pool the pool of the new guest; null for none
   */
  public static AccessRights of(AccessRights rights, int vmid, @Nullable String pool) {
    String path = "/vms/" + vmid;
    var byPath = new TreeMap<>(rights.byPath());
    var inherited = new TreeMap<>(rights.inherited());
    byPath.remove(path);
    inherited.remove(path);
    var without = new AccessRights(rights.everything(), byPath, inherited);
    return without.afterMove(vmid, null, pool);
  }

  /**
   * Returns the privileges that the user would lack to restore a guest once it is destroyed.
   * Proxmox only shows the configuration in a backup to those with VM.Backup on its VMID, whatever
   * pool the guest was in, and even if Datastore.Allocate lets them list the backup (pve-manager,
   * PVE/API2/VZDump.pm {@code extractconfig}).
   *
   * @param pool the pool that the restore puts the guest in; null for none
   */
  public static List<RequiredPrivileges> lackingToRestore(
      AccessRights rights, int vmid, @Nullable String pool) {
    String path = "/vms/" + vmid;
    List<RequiredPrivileges> lacking = new ArrayList<>();
    if (!of(rights, vmid, null).has(path, "VM.Backup")) {
      lacking.add(
          RequiredPrivileges.on("/vms", "read its backups once it is destroyed", "VM.Backup"));
    }
    if (!of(rights, vmid, pool).has(path, "VM.Allocate")) {
      lacking.add(
          RequiredPrivileges.on(
              pool == null ? "/vms" : "/pool/" + pool,
              "restore it once it is destroyed",
              "VM.Allocate"));
    }
    return lacking;
  }

  /** Returns the pool into which steps put a new guest as they create it; null for none. */
  public static @Nullable String pool(int vmid, List<Step> steps) {
    for (Step step : steps) {
      if (step.vmid() == vmid && step.operation() instanceof Operation.Create create) {
        return Setting.values(create.parameters()).get("pool");
      }
      if (step.vmid() == vmid && step.operation() instanceof Operation.Clone clone) {
        return clone.pool();
      }
    }
    return null;
  }
}
