package pivm.engine.manager.pipeline;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.rule.FormerVolumes;
import pivm.engine.run.history.History;
import pivm.engine.run.history.Run;
import pivm.engine.run.history.RunChanges;
import pivm.engine.store.Store;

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
    for (int read = 0; read < RUNS && runs.hasNext(); read++) {
      GuestRunChanges changes = RunChanges.of(runs.next()).guests().get(guest.vmid());
      FieldChange field = changes == null ? null : changes.fields().get(key);
      String former = field == null || field.to() != null ? null : field.from();
      if (former != null) {
        return GuestDisk.read(guest.type(), key, former).volume();
      }
    }
    return null;
  }
}
