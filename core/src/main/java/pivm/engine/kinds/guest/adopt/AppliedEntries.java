package pivm.engine.kinds.guest.adopt;

import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.DeclaredBefore;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/** Computes which entries count as applied after a run. */
public final class AppliedEntries {
  private AppliedEntries() {}

  /**
   * Returns the record of applied entries as it stands after a run.
   *
   * @param done the changes that the run was meant to make
   * @param inventory the guests after the run
   */
  public static DeclaredBefore after(
      DeclaredBefore before, DesiredState desired, Collection<Change> done, Inventory inventory) {
    var fullyDeclared = new TreeSet<>(before.whole());
    var parts = new TreeMap<>(before.parts());
    var names = new TreeMap<>(before.names());
    var identities = new TreeMap<>(before.identities());
    for (Change change : done) {
      Integer vmid = change.vmid();
      if (vmid != null && change.action() == ChangeAction.CREATE && inventory.guest(vmid) != null) {
        fullyDeclared.add(vmid);
      } else if (vmid != null && change.action() == ChangeAction.DESTROY) {
        fullyDeclared.remove(vmid);
        parts.remove(vmid);
        names.remove(vmid);
        identities.remove(vmid);
      }
    }
    for (DesiredGuest guest : desired.guests()) {
      ObservedGuest observed = inventory.guest(guest.vmid());
      String name = observed == null ? "" : GuestDiff.nameOf(observed);
      if (!name.isEmpty() && name.equalsIgnoreCase(guest.hostname())) {
        names.put(guest.vmid(), name);
        if (observed != null
            && observed.config() != null
            && guest.origin() instanceof Origin.Existing) {
          identities.put(guest.vmid(), GuestIdentity.withoutName(observed));
        }
      }
      if (fullyDeclared.contains(guest.vmid())) {
        parts.remove(guest.vmid());
      } else if (observed != null) {
        SortedSet<String> named = declaredParts(guest);
        SortedSet<String> earlier = parts.get(guest.vmid());
        if (named.equals(earlier)) {
          continue;
        }
        for (String part : earlier == null ? Set.<String>of() : earlier) {
          if (!named.contains(part) && stillExists(part, observed)) {
            named.add(part);
          }
        }
        parts.put(guest.vmid(), named);
      }
    }
    return new DeclaredBefore(fullyDeclared, parts, names, identities);
  }

  /**
   * Returns the record after an import, whose entries are complete and have their guests' names.
   */
  public static DeclaredBefore imported(DeclaredBefore before, Collection<ObservedGuest> guests) {
    var names = new TreeMap<>(before.names());
    var identities = new TreeMap<>(before.identities());
    for (ObservedGuest guest : guests) {
      names.put(guest.vmid(), GuestDiff.nameOf(guest));
      identities.put(guest.vmid(), GuestIdentity.withoutName(guest));
    }
    return new DeclaredBefore(before.whole(), before.parts(), names, identities)
        .withComplete(guests.stream().map(ObservedGuest::vmid).toList());
  }

  /**
   * True if the guest still has the part. A previously declared part stays in the record until it
   * has been removed from the guest.
   */
  private static boolean stillExists(String path, ObservedGuest guest) {
    String name = path.substring(0, path.indexOf('.'));
    GuestKey key = GuestKeys.of(guest.type()).find(name);
    GuestConfig config = guest.config();
    if (key == null || config == null) {
      return true;
    }
    String part = path.substring(name.length() + 1);
    return Stream.of(config.value(name), config.next(name))
        .filter(Objects::nonNull)
        .anyMatch(text -> PropertyString.parseLeniently(key, text).get(part) != null);
  }

  /** The parts that an entry declares, except those that Proxmox writes itself. */
  private static SortedSet<String> declaredParts(DesiredGuest guest) {
    var named = new TreeSet<String>();
    guest
        .settings()
        .forEach((name, setting) -> {
          GuestKey key = GuestKeys.of(guest.type()).find(name);
          if (key != null
              && key.kind() == ValueKind.PROPERTY_STRING
              && setting instanceof Setting.Value(String text)) {
            Set<String> written = ProxmoxWrittenParts.of(key);
            for (String part : PropertyString.parseLeniently(key, text).values().keySet()) {
              if (!written.contains(part)) {
                named.add(name + "." + part);
              }
            }
          }
        });
    return named;
  }
}
