package pivm.engine.observe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.VolumeUses;
import pivm.proxmox.config.GuestConfig;

/**
 * An earlier observation whose guest configurations are reused, so that PIVM only has to read the
 * guests that seem to have changed. Proxmox has no call that lists changed configurations. The
 * cluster's resource list and task list reveal most changes, but they miss some, such as a change
 * to a container's network interface. The earlier observation must therefore be recent, and must
 * only be used for display, never for changing a cluster.
 *
 * @param age time since it began
 * @param changed guests to read in any case, by VMID
 */
public record EarlierObservation(Inventory inventory, Duration age, SortedSet<Integer> changed) {
  public EarlierObservation {
    changed = Collections.unmodifiableSortedSet(new TreeSet<>(changed));
  }

  /**
   * Returns the configuration of a guest; null if it has to be read.
   *
   * @param listed the guest as the cluster lists it
   * @param tasks the tasks since this observation
   */
  @Nullable GuestConfig config(ObservedGuest listed, RecentTasks tasks) {
    ObservedGuest known = unchanged(listed, tasks);
    return known == null ? null : known.config();
  }

  /**
   * Returns the volumes of the guests that seem unchanged, by VMID; empty if the volumes of some
   * guests weren't read.
   */
  Map<Integer, List<VolumeUses.Use>> uses(Collection<ObservedGuest> listed, RecentTasks tasks) {
    Map<Integer, List<VolumeUses.Use>> reusable = new HashMap<>();
    VolumeUses uses = inventory.uses();
    if (uses != null && uses.unread().isEmpty()) {
      listed.stream()
          .filter(guest -> unchanged(guest, tasks) != null)
          .forEach(guest -> reusable.put(guest.vmid(), new ArrayList<>()));
      for (VolumeUses.Use use : uses.uses()) {
        List<VolumeUses.Use> own = reusable.get(use.vmid());
        if (own != null) {
          own.add(use);
        }
      }
    }
    return reusable;
  }

  /** Returns the guest from the earlier observation; null if the guest may have changed since. */
  private @Nullable ObservedGuest unchanged(ObservedGuest listed, RecentTasks tasks) {
    ObservedGuest known = inventory.guest(listed.vmid());
    return known == null
            || known.lock() != null
            || changed.contains(listed.vmid())
            || tasks.concern(listed)
            || listed.power() == PowerState.UNKNOWN
            || listed.power() != known.power()
            || listed.type() != known.type()
            || listed.template() != known.template()
            || listed.maxMemory() != known.maxMemory()
            || !listed.node().equals(known.node())
            || !listed.name().equals(known.name())
            || !listed.tags().equals(known.tags())
        ? null
        : known;
  }
}
