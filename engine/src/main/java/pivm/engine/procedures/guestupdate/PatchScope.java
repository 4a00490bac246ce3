package pivm.engine.procedures.guestupdate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.plan.Obstacle;
import pivm.proxmox.GuestType;

/**
 * The guests that a run applies to.
 *
 * @param named guests named on the command line; empty for all guests that the manifest selects
 * @param spare true to skip recently patched guests. If another node's timer or an interrupted run
 *     has patched them already, their earlier snapshot must not be replaced
 * @param stage the stage of a longer update that this run belongs to
 * @param earlier the guests that this update worked on before it was interrupted, by VMID; the
 *     value is true if the work succeeded
 * @param allVms true to add the running VMs that the manifest doesn't select
 */
public record PatchScope(
    Set<GuestType> types,
    SortedSet<Integer> named,
    boolean spare,
    Stage stage,
    SortedMap<Integer, Boolean> earlier,
    boolean allVms) {
  /** Indicates whether a run is standalone, or comes before or after a node update. */
  public enum Stage {
    ALONE,
    /**
     * The nodes are updated after this run, and updating them may restart the containers anyway.
     */
    BEFORE_NODES,
    /**
     * The update has already moved on to the nodes, so the only work left for guests is restarting
     * them.
     */
    AFTER_NODES
  }

  /** Returns the scope of a standalone run for guests of one type. */
  public static PatchScope of(GuestType type, SortedSet<Integer> named, boolean spare) {
    return new PatchScope(Set.of(type), named, spare, Stage.ALONE, new TreeMap<>(), false);
  }

  /** Returns the scope that finishes a run with these {@link #earlier} results. */
  public PatchScope after(SortedMap<Integer, Boolean> results) {
    return new PatchScope(types, named, spare, stage, results, allVms);
  }

  /** Returns the selected guests, including those to be skipped. */
  List<ObservedGuest> selectedGuests(ContainerUpdates manifest, Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> types.contains(guest.type()) && !guest.rehearsalCopy())
        .filter(guest -> named.isEmpty() ? selects(manifest, guest) : named.contains(guest.vmid()))
        .toList();
  }

  /** Containers are selected by default; VMs must be selected explicitly. */
  private boolean selects(ContainerUpdates manifest, ObservedGuest guest) {
    return guest.type() == GuestType.QEMU
        ? (allVms && guest.running()) || GuestChoice.any(manifest.vms(), guest)
        : manifest.include().isEmpty() || GuestChoice.any(manifest.include(), guest);
  }

  /**
   * Returns the manifest's selectors that match no guest, except those returned by {@link
   * #unknownExclusions}.
   */
  List<UnreadPart> unmatched(ContainerUpdates manifest, Inventory inventory) {
    var fields = new LinkedHashMap<String, List<GuestSelector>>();
    fields.put("include", types.contains(GuestType.LXC) ? manifest.include() : List.of());
    fields.put("vms", types.contains(GuestType.QEMU) ? manifest.vms() : List.of());
    var excluded = new ArrayList<>(manifest.exclude());
    excluded.removeAll(unknownExclusions(manifest, inventory));
    fields.put("exclude", excluded);
    fields.put("groups", manifest.groups());
    var unmatched = new ArrayList<UnreadPart>();
    fields.forEach((field, selectors) ->
        selectors.stream()
            .filter(one -> isUnmatched(one, inventory))
            .map(one -> new UnreadPart(field + " " + one.word(), "no guest matches it"))
            .forEach(unmatched::add));
    return unmatched;
  }

  private static boolean isUnmatched(GuestSelector selector, Inventory inventory) {
    return inventory.guests().values().stream()
        .noneMatch(guest -> GuestChoice.any(List.of(selector), guest));
  }

  /**
   * Returns the excluded names that match no guest, possibly because a guest was renamed. Other
   * selectors aren't checked: tags, pools and patterns may not match anything yet, and VMIDs don't
   * change.
   */
  static List<GuestSelector> unknownExclusions(ContainerUpdates manifest, Inventory inventory) {
    boolean allNamed =
        inventory.guests().values().stream().noneMatch(guest -> guest.name().isEmpty());
    return manifest.exclude().stream()
        .filter(one -> one instanceof GuestSelector.Name name && name.exact() && allNamed)
        .filter(one -> isUnmatched(one, inventory))
        .toList();
  }

  /** Reports guests that the user has named but that don't exist or are of the wrong type. */
  List<Obstacle> misnamed(Inventory inventory) {
    var obstacles = new ArrayList<Obstacle>();
    for (int vmid : named) {
      ObservedGuest guest = inventory.guest(vmid);
      if (guest == null) {
        obstacles.add(new Obstacle(Subject.guest(vmid), "it doesn't exist, or PIVM can't see it"));
      } else if (!types.contains(guest.type())) {
        String other =
            guest.type() == GuestType.QEMU
                ? "it is a VM: pivm update vms "
                : "it is a container: pivm update containers ";
        obstacles.add(new Obstacle(guest.asSubject(), other + vmid));
      }
    }
    return obstacles;
  }
}
