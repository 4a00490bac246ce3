package pivm.engine.rails.restore;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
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
    if (pool == null) {
      return without;
    }
    var privileges = new TreeSet<>(without.on(path));
    privileges.addAll(without.on("/pool/" + pool));
    byPath.put(path, privileges);
    return new AccessRights(rights.everything(), byPath, inherited);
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
