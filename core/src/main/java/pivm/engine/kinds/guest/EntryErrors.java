package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.UnknownValueGuard;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.GuestSetup;
import pivm.proxmox.config.GuestConfig;

/**
 * Errors in manifest entries that can only be found by comparing them with the existing guests. A
 * value that isn't listed in PIVM's tables is accepted if the guest already has it, and is an error
 * otherwise.
 *
 * @param errors values that planning would refuse to write
 * @param unseen guests that can't be checked at the moment
 */
public record EntryErrors(List<Finding> errors, List<UnreadPart> unseen) {
  /**
   * Returns the guests whose entries may contain an error. Only entries that differ from the
   * previous declaration are considered, so that an existing error isn't blamed on a later change.
   *
   * @param before null if nothing was declared
   */
  public static SortedSet<Integer> possible(@Nullable DesiredState before, DesiredState now) {
    var possible = new TreeSet<Integer>();
    for (DesiredGuest guest : now.guests()) {
      DesiredGuest old = before == null ? null : before.guest(guest.vmid());
      boolean changed = old == null || !old.declaresAs(guest);
      GuestSetup setup = guest.setup();
      if (changed
          && (guest.ha() != null
              || !guest.warningsSince(old).isEmpty()
              || (setup != null && setup.isScriptMissing()))) {
        possible.add(guest.vmid());
      }
    }
    return possible;
  }

  /**
   * Finds the errors that a change introduces.
   *
   * @param before null if nothing was declared
   * @param inventory includes the configuration of all {@link #possible} guests
   */
  public static EntryErrors in(
      @Nullable DesiredState before, DesiredState now, Inventory inventory) {
    var found = new EntryErrors(new ArrayList<>(), new ArrayList<>());
    for (int vmid : possible(before, now)) {
      DesiredGuest entry = Objects.requireNonNull(now.guest(vmid));
      ObservedGuest observed = inventory.guest(vmid);
      DesiredGuest guest = observed == null ? entry : entry.compared();
      var warnings = guest.warningsSince(before == null ? null : before.guest(vmid));
      if (guest.power() != DesiredGuest.Power.ABSENT) {
        found.contradiction(guest, observed);
        if (observed == null) {
          found.checkNewGuest(guest, warnings, inventory);
        } else if (observed.type() == guest.type()) {
          found.unmet(guest, warnings, observed, inventory);
        }
      }
    }
    return new EntryErrors(found.errors.stream().distinct().toList(), found.unseen);
  }

  private void contradiction(DesiredGuest guest, @Nullable ObservedGuest observed) {
    if (guest.power() != DesiredGuest.Power.UNMANAGED) {
      HaContradiction.of(guest, observed).ifPresent(found -> error(guest, found.message()));
    }
  }

  private void unmet(
      DesiredGuest guest,
      SortedMap<String, Finding> warnings,
      ObservedGuest observed,
      Inventory inventory) {
    GuestConfig config = observed.config();
    if (warnings.isEmpty()) {
      return;
    }
    if (config == null) {
      unseen.add(new UnreadPart(guest.asSubject(), "its configuration can't be read"));
    } else {
      errors.addAll(UnknownValueGuard.unmet(guest, warnings, config, inventory));
    }
  }

  private void checkNewGuest(
      DesiredGuest guest, SortedMap<String, Finding> warnings, Inventory inventory) {
    if (!warnings.isEmpty() && !inventory.wouldShow(guest.vmid())) {
      unseen.add(new UnreadPart(guest.asSubject(), "PIVM can't tell whether it exists"));
      return;
    }
    errors.addAll(warnings.values());
    GuestSetup setup = guest.setup();
    if (setup != null && setup.isScriptMissing()) {
      error(guest, "its setup.script " + setup.script() + " can't be read");
    }
  }

  private void error(DesiredGuest guest, String message) {
    errors.add(guest.error(message));
  }
}
