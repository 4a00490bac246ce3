package pivm.engine.rails.move;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.rails.GuestDisk;
import pivm.proxmox.config.GuestConfig;

/** Finds guests that depend on another guest. */
public final class DependentGuests {

  private DependentGuests() {}

  /** The VMIDs of known linked clones that are based on a guest's volumes. */
  public static SortedSet<Integer> linkedClones(int vmid, Inventory inventory) {
    var clones = new TreeSet<Integer>();
    Pattern base = Pattern.compile("(?:^|[:/])(?:base|basevol)-" + vmid + "-");
    for (Storage storage : inventory.storages().values()) {
      storage
          .volumes()
          .values()
          .forEach(held ->
              held.values()
                  .forEach(volume -> {
                    Integer owner = volume.owner();
                    if (owner != null && owner != vmid && dependsOn(volume, base)) {
                      clones.add(owner);
                    }
                  }));
    }
    for (ObservedGuest guest : inventory.guests().values()) {
      GuestConfig config = guest.config();
      if (guest.vmid() != vmid
          && config != null
          && GuestDisk.of(config).stream().anyMatch(disk -> base.matcher(disk.volume()).find())) {
        clones.add(guest.vmid());
      }
    }
    VolumeUses uses = inventory.uses();
    if (uses != null) {
      uses.byOthers(vmid, use -> use.isLinkedCloneOf(vmid)).forEach(use -> clones.add(use.vmid()));
    }
    return clones;
  }

  private static boolean dependsOn(Storage.Volume volume, Pattern base) {
    String parent = volume.parent();
    return base.matcher(volume.id()).find() || (parent != null && base.matcher(parent).find());
  }

  /**
   * Returns the volumes that this guest owns and other guests use. Ownership is determined from the
   * volume names.
   */
  public static List<VolumeUses.Use> users(int vmid, Inventory inventory) {
    VolumeUses uses = inventory.uses();
    return uses == null ? List.of() : uses.byOthers(vmid, use -> use.isOf(vmid));
  }
}
