package pivm.engine.rails.rule;

import java.util.List;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.config.GuestConfig;

/** Blocks the clone of a running container unless its latest snapshot was taken for that clone. */
public final class CloneSnapshotRail implements RailRule {
  private static final String LATEST = "parent";

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    ObservedGuest source =
        step.operation() instanceof Operation.Clone clone && clone.snapshot() != null
            ? before.predicted(clone.source())
            : null;
    if (source == null || OwnSnapshot.forClone(step.vmid()).equals(source.value(LATEST))) {
      return List.of();
    }
    return List.of(
        before
            .blocked(
                Rail.PLAN,
                step,
                "can't be cloned: its template "
                    + source.subject()
                    + " is running, and Proxmox can only clone a stopped container or a snapshot")
            .advising("stop it, or take a snapshot called " + OwnSnapshot.forClone(step.vmid())));
  }

  /**
   * Returns the inventory as if the snapshot for a clone had been taken, to learn what else would
   * block that clone.
   */
  public static Inventory assumed(Inventory inventory, int source, int copy) {
    ObservedGuest guest = inventory.guest(source);
    GuestConfig config = guest == null ? null : guest.config();
    if (guest == null || config == null) {
      return inventory;
    }
    var values = new TreeMap<>(config.values());
    values.put(LATEST, OwnSnapshot.forClone(copy));
    var guests = new TreeMap<>(inventory.guests());
    guests.put(
        source,
        guest.withConfig(
            new GuestConfig(config.type(), values, config.pending(), config.digest())));
    return inventory.withGuests(guests);
  }
}
