package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.Observer;
import pivm.engine.rails.backup.SharedDisks;
import pivm.proxmox.ProxmoxException;

/** Reads the guests that share a volume with those that a plan changes. Usually there are none. */
final class SharerReading {

  private SharerReading() {}

  /**
   * Reads the volumes of all guests. One that doesn't answer may share any, so that is reported.
   */
  static Inventory ofAll(Observer observer, Inventory inventory) {
    Inventory read = observer.withUses(inventory);
    List<UnreadPart> unknown = new ArrayList<>(read.unknown());
    for (UnreadPart part : Objects.requireNonNull(read.uses()).unread()) {
      Address address = part.about().address();
      ObservedGuest guest = address.isGuest() ? read.guest(address.vmid()) : null;
      if (guest != null && read.online(guest.node())) {
        unknown.add(volumesOf(guest, part.reason()));
      }
    }
    return read.withUnknown(unknown);
  }

  private static UnreadPart volumesOf(ObservedGuest guest, String reason) {
    return new UnreadPart("volumes of " + guest.subject(), reason);
  }

  static Inventory forSteps(
      Observer observer, Inventory known, DesiredState desired, List<Step> steps) {
    Set<Integer> changed =
        steps.stream().filter(Step::onGuest).map(Step::vmid).collect(Collectors.toSet());
    Inventory inventory = withWriters(observer, known, changed);
    Map<Integer, Set<Integer>> sharers =
        changed.isEmpty() ? Map.of() : SharedDisks.withBorrowers(changed, desired, inventory);
    if (sharers.isEmpty()) {
      return inventory;
    }
    var others = new TreeSet<Integer>();
    sharers.values().forEach(others::addAll);
    var guests = new TreeMap<>(inventory.guests());
    var unread = new TreeSet<Integer>();
    List<UnreadPart> unknown = new ArrayList<>(inventory.unknown());
    for (int vmid : others) {
      ObservedGuest listed = guests.get(vmid);
      if (listed != null && listed.snapshots() == null && inventory.online(listed.node())) {
        unread.add(vmid);
        guests.put(vmid, listed.config() == null ? withConfig(listed, observer, unknown) : listed);
      }
    }
    Inventory read = inventory.withGuests(guests).withUnknown(unknown);
    if (!unread.isEmpty()) {
      read =
          observer.details(
              read, PlanningNeeds.snapshotsOf(unread).and(PlanningNeeds.power(unread)));
    }
    return read.withHosting(read.hosting().withSharers(sharers));
  }

  /** Only its configuration tells whether a VM is running on another guest's image. */
  private static Inventory withWriters(
      Observer observer, Inventory inventory, Set<Integer> changed) {
    var vmids = new TreeSet<Integer>();
    if (inventory.uses() == null) {
      changed.stream()
          .flatMap(vmid -> Stream.ofNullable(inventory.guest(vmid)))
          .forEach(guest -> vmids.addAll(new SharedDisks(guest, inventory).unreadWriters()));
    }
    if (vmids.isEmpty()) {
      return inventory;
    }
    Inventory read = observer.observe(vmids);
    var guests = new TreeMap<>(inventory.guests());
    List<UnreadPart> unknown = new ArrayList<>(inventory.unknown());
    for (int vmid : vmids) {
      ObservedGuest listed = Objects.requireNonNull(guests.get(vmid));
      ObservedGuest found = read.guest(vmid);
      if (found != null && found.config() != null) {
        guests.put(vmid, listed.withConfig(found.config()));
      } else if (found != null) {
        unknown.add(volumesOf(listed, "its configuration could not be read"));
      }
    }
    return inventory.withGuests(guests).withUnknown(unknown);
  }

  private static ObservedGuest withConfig(
      ObservedGuest listed, Observer observer, List<UnreadPart> unknown) {
    try {
      ObservedGuest read = observer.guest(listed.vmid());
      return read == null ? listed : listed.withConfig(read.config());
    } catch (ProxmoxException unread) {
      unread.rethrowIfGeneral();
      unknown.add(volumesOf(listed, String.valueOf(unread.getMessage())));
      return listed;
    }
  }
}
