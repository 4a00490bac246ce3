package pivm.engine.plan.pipeline;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Run;
import pivm.engine.memory.RunChanges;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.rule.FormerVolumes;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;

/** Searches the history for the volumes that a plan's new disks take the place of. */
record DetachedDisks(Store store) {
  /** The number of a guest's latest runs that are searched. */
  private static final int RUNS = 100;

  /** Returns the volumes by VMID and key. Only a guest with an unused volume causes a search. */
  Map<Integer, Map<String, String>> of(Plan plan, Inventory inventory) {
    Map<Integer, Map<String, String>> found = new HashMap<>();
    for (Step step : plan.steps()) {
      ObservedGuest guest = inventory.guest(step.vmid());
      if (guest != null) {
        for (String key : FormerVolumes.newDisks(step, guest)) {
          String volume = lastVolume(guest, key);
          if (volume != null) {
            found.computeIfAbsent(guest.vmid(), _ -> new HashMap<>()).put(key, volume);
          }
        }
      }
    }
    return found;
  }

  private @Nullable String lastVolume(ObservedGuest guest, String key) {
    Iterator<Run> runs = new History(store).runsAffecting(guest.vmid()).iterator();
    boolean disksChanged = false;
    for (int read = 0; read < RUNS && runs.hasNext(); read++) {
      Run run = runs.next();
      if (!disksChanged && guest.type() == GuestType.QEMU && overwrites(run, guest.vmid())) {
        return FormerVolumes.LEFT_BY_RESTORE;
      }
      GuestRunChanges changes = RunChanges.of(run).guests().get(guest.vmid());
      FieldChange field = changes == null ? null : changes.fields().get(key);
      String former = field == null || field.to() != null ? null : field.from();
      if (former != null) {
        return GuestDisk.read(guest.type(), key, former).volume();
      }
      disksChanged |=
          changes != null
              && changes.fields().keySet().stream()
                  .anyMatch(one -> GuestDisk.isDisk(guest.type(), one));
    }
    return null;
  }

  private static boolean overwrites(Run run, int vmid) {
    return run.carriedOut()
        .anyMatch(one ->
            one instanceof Operation.Create create && create.vmid() == vmid && create.overwrites());
  }
}
