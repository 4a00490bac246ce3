package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.WithheldValues;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ConfigReading;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;

/** Finds the guests that a plan starts or restarts without the raw lines or cards that wait. */
public record WaitingLines(DesiredState entries, Inventory seen, Proxmox proxmox) {

  /** Returns null unless the guest's lines are compared. */
  public static @Nullable List<String> declared(DesiredState entries, int vmid) {
    DesiredGuest entry = entries.guest(vmid);
    return entry == null ? null : RawLines.declared(entry.compared());
  }

  /** Returns the guests that a plan starts with the settings that they have. */
  public static SortedSet<Integer> startedBy(Plan plan) {
    var started = new TreeSet<>(plan.steps().stream().map(WaitingLines::started).toList());
    plan.steps().stream()
        .map(Step::operation)
        .filter(one -> one.makesGuest() || one instanceof Operation.Rollback)
        .forEach(one -> started.remove(one.vmid()));
    return started;
  }

  /** Returns the configurations of those with other raw lines, with the present lines. */
  public SortedMap<Integer, GuestConfig> leftBy(Plan plan) {
    SortedSet<Integer> started = startedBy(plan);
    plan.steps().stream()
        .filter(one -> one.operation() instanceof GuestFileOperation.SetRawLines)
        .forEach(one -> started.remove(one.vmid()));
    started.removeIf(vmid -> declared(entries, vmid) == null);
    var found = new TreeMap<Integer, GuestConfig>();
    for (int vmid : started) {
      ObservedGuest guest = seen.guest(vmid);
      if (guest != null
          && seen.online(guest.node())
          && Reading.attempt(() -> ConfigReading.ofContainer(proxmox, guest.node(), vmid))
              instanceof Reading.Known<GuestConfig>(var read)
          && !RawLines.own(read).equals(declared(entries, vmid))) {
        // Only the inventory tells pending values from present ones.
        found.put(
            vmid,
            guest.config() == null
                ? read
                : RawLines.in(guest.config(), RawLines.all(read.value(GuestConfig.RAW))));
      }
    }
    return found;
  }

  /** Adds a note to each one's change, or else to that of the node whose work restarts it. */
  Plan notedIn(Plan plan) {
    var left = new TreeMap<Integer, String>();
    for (int vmid : startedBy(plan)) {
      DesiredGuest entry = entries.guest(vmid);
      ObservedGuest guest = seen.guest(vmid);
      GuestConfig config = guest == null ? null : guest.config();
      if (entry != null && config != null && config.type() == entry.type()) {
        WithheldValues.cards(entry, config, seen, Base.NONE).stream()
            .map(KeyDifference::key)
            .filter(key -> !names(plan, vmid, key))
            .forEach(key ->
                left.put(
                    vmid,
                    "%s of guest %d differs from its entry, and stays as it is; pivm apply %<d --ask-restarts writes it"
                        .formatted(key, vmid)));
      }
    }
    for (int vmid : leftBy(plan).keySet()) {
      left.put(
          vmid,
          "the raw lines of guest %d differ from its entry, and stay as they are; pivm apply %<d --ask-restarts writes them, and what waits with them"
              .formatted(vmid));
    }
    if (left.isEmpty() || plan.changes().isEmpty()) {
      return plan;
    }
    List<Change> changes = new ArrayList<>(plan.changes());
    List<Integer> guests = changes.stream().map(one -> one.about().address().vmid()).toList();
    for (int vmid : left.keySet()) {
      int at = Math.max(0, guests.indexOf(guests.contains(vmid) ? vmid : 0));
      changes.set(at, changes.get(at).withMomentary(left.get(vmid), MarkedNote.Mark.PROMINENT));
    }
    return plan.withChanges(changes);
  }

  private static boolean names(Plan plan, int vmid, String key) {
    return plan.changes().stream()
        .filter(change -> change.about().address().vmid() == vmid)
        .flatMap(change -> change.fields().stream())
        .anyMatch(field -> FieldSelection.key(field.path()).equals(key));
  }

  /** Returns 0 if the step starts no guest. */
  private static int started(Step step) {
    if (step.operation() instanceof DrainOperation.OfGuest moved) {
      return moved.interrupts() ? moved.guest() : 0;
    }
    return step.boots() || step.effect() == ChangeEffect.RESTART ? step.vmid() : 0;
  }
}
