package pivm.engine.kinds.containerupdate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSelector;
import pivm.proxmox.GuestType;

/**
 * Guests that stand in for each other, and are therefore patched one after the other: those that a
 * value of the manifest's {@code groups} selects, the VMs of one entry, and VMs that an HA rule
 * keeps apart.
 */
final class PatchGroups {
  private final Map<Integer, List<SortedSet<Integer>>> byMember = new HashMap<>();

  PatchGroups(ContainerUpdates manifest, DesiredState entries, Inventory inventory) {
    Collection<ObservedGuest> guests = inventory.guests().values();
    for (GuestSelector selector : manifest.groups()) {
      add(
          guests.stream()
              .filter(guest -> GuestChoice.any(List.of(selector), guest))
              .map(ObservedGuest::vmid));
    }
    entries.guests().stream()
        .filter(entry -> entry.type() == GuestType.QEMU)
        .collect(Collectors.groupingBy(DesiredGuest::place))
        .values()
        .forEach(range -> add(range.stream().map(DesiredGuest::vmid)));
    for (HaRule rule : inventory.cluster().haRules().values()) {
      if (rule.apart() && rule.enabled()) {
        add(
            guests.stream()
                .map(ObservedGuest::vmid)
                .filter(vmid -> rule.services().contains("vm:" + vmid)));
      }
    }
  }

  private void add(Stream<Integer> vmids) {
    SortedSet<Integer> members = vmids.collect(Collectors.toCollection(TreeSet::new));
    if (members.size() > 1) {
      members.forEach(vmid -> byMember.computeIfAbsent(vmid, _ -> new ArrayList<>()).add(members));
    }
  }

  /** Returns the other members of a guest's groups. */
  SortedSet<Integer> others(int vmid) {
    var others = new TreeSet<Integer>();
    byMember.getOrDefault(vmid, List.of()).forEach(others::addAll);
    others.remove(vmid);
    return others;
  }

  /**
   * Returns the guests that a guest has to wait for: the latest one of each of its groups.
   *
   * @param planned the guests before it, in their order
   */
  SortedSet<Integer> before(int vmid, SequencedSet<Integer> planned) {
    var before = new TreeSet<Integer>();
    for (SortedSet<Integer> group : byMember.getOrDefault(vmid, List.of())) {
      planned.reversed().stream()
          .filter(one -> group.contains(one))
          .findFirst()
          .ifPresent(before::add);
    }
    return before;
  }
}
