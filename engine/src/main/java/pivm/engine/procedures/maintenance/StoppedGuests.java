package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.move.Evacuation;
import pivm.proxmox.GuestType;

/**
 * Describes the effects on guests that are shut down or restarted because of work on their node.
 */
public final class StoppedGuests {
  private final List<ObservedGuest> stopped;

  public StoppedGuests(List<ObservedGuest> stopped) {
    this.stopped = List.copyOf(stopped);
  }

  /**
   * Describes the guests that would lose a device because of pending changes. The plan can't ask
   * for a separate approval for each guest, so it is blocked until the user has restarted these
   * guests.
   */
  public List<Obstacle> losses(String node) {
    List<Obstacle> losses = new ArrayList<>();
    for (ObservedGuest guest : stopped) {
      String warning = PendingChange.warning(guest.vmid(), pending(guest));
      if (!warning.isEmpty()) {
        losses.add(
            new Obstacle(
                Subject.node(node),
                guest.subject()
                    + " would lose a device: "
                    + warning
                    + "; or restart it yourself first",
                Advice.guest(": ", "reboot", guest.vmid())));
      }
    }
    return losses;
  }

  /** Returns the notes that the user should read before the update. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    List<ObservedGuest> cut =
        stopped.stream().filter(guest -> guest.type() == GuestType.QEMU && guest.byHa()).toList();
    if (!cut.isEmpty()) {
      notes.add(
          "HA powers these off if they have not shut down after "
              + GuestMoves.SHUTDOWN_SECONDS
              + " s: "
              + names(cut));
    }
    for (ObservedGuest guest : stopped) {
      List<String> changes =
          pending(guest).stream()
              .flatMap(one -> one.fields(ChangeEffect.RESTART).stream())
              .map(FieldChange::sentence)
              .toList();
      if (!changes.isEmpty()) {
        notes.add(
            "pending changes of "
                + guest.subject()
                + " become active: "
                + String.join(", ", changes));
      }
    }
    return notes;
  }

  /** Returns the data behind {@link #notes}, which an approval depends on. */
  public List<String> facts() {
    List<String> facts = new ArrayList<>();
    for (ObservedGuest guest : stopped) {
      facts.add(guest.vmid() + " " + guest.name() + (guest.byHa() ? " ha" : ""));
      pending(guest).forEach(one -> facts.add(one.key() + "=" + one.to()));
    }
    return facts;
  }

  /** The guests whose entries say {@code restart: window}. */
  public List<ObservedGuest> windowed(DesiredState entries) {
    return stopped.stream()
        .filter(guest -> {
          DesiredGuest entry = entries.guest(guest.vmid());
          return entry != null && entry.restart() == DesiredGuest.Restart.WINDOW;
        })
        .toList();
  }

  /**
   * False if a guest lacks something that it needs to start, or Proxmox doesn't list its bridge.
   */
  public boolean allStartAgain(Inventory inventory) {
    return stopped.stream()
        .allMatch(guest ->
            StartCheck.obstacle(inventory, guest) == null
                && StartCheck.unlistedBridge(inventory, guest) == null);
  }

  /** Warns about the guests that can't start again where they are. */
  public List<String> unableToStart(Inventory inventory) {
    List<String> warnings = new ArrayList<>();
    for (ObservedGuest guest : stopped) {
      StartCheck.Finding obstacle = StartCheck.obstacle(inventory, guest);
      if (obstacle != null) {
        warnings.add(
            "warning: "
                + guest.subject()
                + " is shut down, and wouldn't start again: "
                + obstacle.reason());
        continue;
      }
      String unread = new PathCheck(inventory, guest.node()).unread(guest);
      if (unread != null) {
        warnings.add(guest.subject() + " is shut down, and " + unread);
      }
      String bridge = StartCheck.unlistedBridge(inventory, guest);
      if (bridge != null) {
        warnings.add(
            "warning: "
                + guest.subject()
                + " is shut down, and may not start again: "
                + guest.node()
                + " has no bridge "
                + bridge
                + StartCheck.UNLESS_UNLISTED);
      }
    }
    return warnings;
  }

  /** Warns about guests that are shut down although others need them, or that can't start again. */
  public static List<String> missed(Evacuation guests, Inventory inventory, StartOrder order) {
    List<Integer> off = guests.vmids(move -> move.way() == Evacuation.MoveMethod.SHUT_DOWN);
    List<String> warnings = new ArrayList<>();
    for (Evacuation.GuestMove move : guests.of(Evacuation.MoveMethod.SHUT_DOWN)) {
      warnings.addAll(new StoppedGuests(List.of(move.guest())).unableToStart(inventory));
      List<ObservedGuest> left =
          order.neededBy(move.guest().vmid()).stream()
              .filter(vmid -> !off.contains(vmid))
              .map(inventory::guest)
              .filter(Objects::nonNull)
              .filter(ObservedGuest::running)
              .toList();
      if (!left.isEmpty()) {
        warnings.add(
            "warning: "
                + move.guest().subject()
                + " is shut down, but is needed by "
                + names(left));
      }
    }
    return warnings;
  }

  public static String names(List<ObservedGuest> guests) {
    return String.join(", ", guests.stream().map(ObservedGuest::subject).toList());
  }

  private static List<PendingChange> pending(ObservedGuest guest) {
    return guest.config() == null ? List.of() : PendingChange.of(guest.config());
  }
}
