package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.backup.SharedDisks;
import pivm.engine.rails.move.EvacuationPlanner;
import pivm.engine.rails.move.MoveChecker;
import pivm.engine.rails.move.RebalancingMove;
import pivm.proxmox.config.GuestConfig;

/** Completes an inventory for a {@link MoveChecker}. */
public final class MoveReading {

  private MoveReading() {}

  /** Adds the facts for the migrations among some steps. Other steps cause no call. */
  public static Inventory forSteps(Observer observer, Inventory inventory, List<Step> steps) {
    var vmids = new TreeSet<Integer>();
    var targets = new TreeSet<String>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Migrate move) {
        vmids.add(move.vmid());
        targets.add(move.target());
      }
    }
    return forGuests(observer, inventory, vmids, targets);
  }

  /**
   * Adds the facts for moving some guests to any of the targets, including the configurations and
   * snapshots of the guests that HA moves along.
   */
  public static Inventory forGuests(
      Observer observer,
      Inventory inventory,
      Collection<Integer> vmids,
      Collection<String> targets) {
    List<ObservedGuest> moved = new ArrayList<>(inventory.existing(vmids));
    if (moved.isEmpty()) {
      return inventory;
    }
    var checker = new MoveChecker(inventory);
    var partners = new TreeSet<Integer>();
    moved.forEach(guest -> checker.together(guest).forEach(other -> partners.add(other.vmid())));
    partners.removeAll(vmids);
    Inventory read = withPartners(observer, inventory, partners);
    moved.addAll(read.existing(partners));
    return observer.withHosting(withLocalVolumes(observer, read, moved), moved, targets);
  }

  /** Only a storage's list has the data in a disk's file, and the size of an unused volume. */
  private static Inventory withLocalVolumes(
      Observer observer, Inventory inventory, List<ObservedGuest> moved) {
    var unlisted = new TreeMap<String, SortedSet<String>>();
    for (ObservedGuest guest : moved) {
      GuestConfig config = guest.config();
      for (GuestDisk disk : config == null ? List.<GuestDisk>of() : GuestDisk.withUnused(config)) {
        Storage storage = inventory.storage(String.valueOf(disk.storage()));
        if (storage != null
            && !storage.shared()
            && storage.usableOn(guest.node())
            && storage.listedOn(guest.node()) == null
            && (disk.size() == null || storage.family().equals("dir"))) {
          unlisted.computeIfAbsent(guest.node(), _ -> new TreeSet<>()).add(storage.id());
        }
      }
    }
    // Without a list, the disks count with their full sizes.
    return unlisted.isEmpty()
        ? inventory
        : observer
            .details(inventory, PlanningNeeds.listed(unlisted))
            .withUnknown(inventory.unknown());
  }

  private static Inventory withPartners(
      Observer observer, Inventory inventory, SortedSet<Integer> partners) {
    if (partners.isEmpty()) {
      return inventory;
    }
    var guests = new TreeMap<>(inventory.guests());
    for (int vmid : partners) {
      ObservedGuest listed = guests.get(vmid);
      if (listed != null && listed.config() == null && inventory.online(listed.node())) {
        ObservedGuest read = observer.guest(vmid);
        guests.put(vmid, read == null ? listed : listed.withConfig(read.config()));
      }
    }
    return observer.details(
        inventory.withGuests(guests),
        PlanningNeeds.snapshotsOf(partners).and(PlanningNeeds.power(partners)));
  }

  /**
   * Adds the facts for emptying nodes. A guest takes its local volumes along, so the guests that
   * stay behind are read too: they may have one of those.
   */
  public static Inventory forDrain(
      Observer observer, Inventory inventory, Set<Integer> vmids, Collection<String> targets) {
    Set<String> nodes =
        inventory.existing(vmids).stream()
            .filter(guest ->
                GuestDisk.of(guest).stream()
                    .anyMatch(disk -> !ExclusiveDisks.isOnAllNodes(disk.volume(), inventory)))
            .map(ObservedGuest::node)
            .collect(Collectors.toSet());
    var staying = new TreeSet<Integer>();
    inventory.guests().values().stream()
        .filter(
            guest -> nodes.contains(guest.node()) && guest.config() == null && !guest.template())
        .forEach(guest -> staying.add(guest.vmid()));
    var guests = new TreeMap<>(inventory.guests());
    if (!staying.isEmpty()) {
      Inventory more = observer.observe(staying);
      more.existing(staying)
          .forEach(
              one -> guests.computeIfPresent(one.vmid(), (_, was) -> was.withConfig(one.config())));
    }
    Inventory read = forGuests(observer, inventory.withGuests(guests), vmids, targets);
    return read.withHosting(
        read.hosting()
            .withSharers(SharedDisks.candidates(vmids, new DesiredState(List.of()), read)));
  }

  /**
   * Adds the facts for placing the guests that some steps create. Only paths, mapped devices and
   * later versions' features need more than the nodes' details; without any, the inventory itself
   * is returned.
   */
  public static Inventory forNewGuests(Observer observer, Inventory inventory, List<Step> steps) {
    List<ObservedGuest> demanding = new ArrayList<>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Create create) {
        var values = Setting.texts(create.parameters());
        StartNeeds needs = StartNeeds.of(create.type(), values);
        if (!needs.features().isEmpty() || hasMapping(needs)) {
          demanding.add(planned(create, step.node(), values));
        }
      } else if (step.operation() instanceof Operation.Clone clone) {
        ObservedGuest source = inventory.guest(clone.source());
        if (source != null
            && source.config() != null
            && hasMapping(StartNeeds.of(source.config()))) {
          demanding.add(source);
        }
      }
    }
    return NewGuestPaths.completed(
        observer,
        demanding.isEmpty() ? inventory : observer.withListings(inventory, demanding, List.of()),
        steps);
  }

  private static ObservedGuest planned(
      Operation.Create create, String node, SortedMap<String, String> values) {
    return ObservedGuest.blank(create.type(), create.vmid(), "", node)
        .withConfig(GuestConfig.of(create.type(), values));
  }

  /** Suggests a migration from a full node. Guests are only read if there is such a node. */
  public static @Nullable RebalancingMove relief(
      Observer observer, Inventory seen, RailPolicy policy) {
    RebalancingMove first = RebalancingMove.of(seen, policy);
    if (first == null) {
      return null;
    }
    var vmids = new TreeSet<Integer>();
    EvacuationPlanner.active(first.guest().node(), seen).forEach(guest -> vmids.add(guest.vmid()));
    Inventory read = observer.details(observer.observe(vmids), PlanningNeeds.snapshotsOf(vmids));
    RebalancingMove checked =
        RebalancingMove.of(forGuests(observer, read, vmids, read.nodes().keySet()), policy);
    return checked != null && vmids.contains(checked.guest().vmid()) ? checked : null;
  }

  /**
   * Reads some guests. If one of them serves a storage, any running guest may depend on it, so
   * these are read too.
   */
  public static Inventory withStorageUsers(Observer observer, SortedSet<Integer> vmids) {
    Inventory seen = observer.observe(vmids);
    if (seen.existing(vmids).stream()
        .allMatch(guest -> Dependencies.of(seen).servedBy(guest).isEmpty())) {
      return seen;
    }
    var all = new TreeSet<>(vmids);
    seen.guests().values().stream()
        .filter(ObservedGuest::running)
        .forEach(guest -> all.add(guest.vmid()));
    return observer.observe(all);
  }

  private static boolean hasMapping(StartNeeds needs) {
    return needs.items().stream().anyMatch(item -> item.sort() == StartNeeds.Kind.MAPPING);
  }
}
