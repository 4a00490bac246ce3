package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.manifest.StartOrder;

/**
 * The guests of a single node that is rebooted from another machine. That machine may be switched
 * off meanwhile, or reach the node through one of them. So the node shuts them down and starts them
 * itself, as at any reboot (pve-manager, services/pve-guests.service).
 *
 * @param running the guests that are to be off during the reboot
 * @param early those that PIVM shuts down first, because the node might stop a guest that they need
 *     before them
 */
public record OnlyNode(List<ObservedGuest> running, SortedSet<Integer> early) {
  /**
   * @param local the node that PIVM runs on, where it goes on after the reboot; null for none
   */
  public static boolean isRemote(Collection<String> nodes, @Nullable String local) {
    return local == null && nodes.size() == 1;
  }

  public static OnlyNode of(List<ObservedGuest> running, StartOrder order) {
    var early = new TreeSet<Integer>();
    for (ObservedGuest guest : running) {
      SortedSet<Integer> needs = order.needs(guest.vmid());
      if (running.stream()
          .anyMatch(needed -> needs.contains(needed.vmid()) && !isOrdered(needed, guest))) {
        early.add(guest.vmid());
        early.addAll(order.neededBy(guest.vmid()));
      }
    }
    return new OnlyNode(running, early);
  }

  /** HA ignores the start order. */
  private static boolean isOrdered(ObservedGuest first, ObservedGuest second) {
    return !first.byHa()
        && !second.byHa()
        && StartupSetting.of(first).order() < StartupSetting.of(second).order();
  }

  /** True if a guest gets {@code onboot} for this one boot. */
  boolean borrowsAutostart(ObservedGuest guest) {
    return !early.contains(guest.vmid()) && !guest.byHa() && !GuestMoves.startsAtBoot(guest);
  }

  /** Returns the notes of the plan. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (running.stream().anyMatch(guest -> !early.contains(guest.vmid()))) {
      notes.add(
          "the node shuts its guests down and starts them itself, and powers off any that doesn't shut down in time");
    }
    note(
        notes,
        "these guests get onboot=1 for this boot: ",
        running.stream().filter(this::borrowsAutostart).toList());
    note(
        notes,
        "PIVM shuts these down first, and has to reach the node without them, unless their startup order follows what they need: ",
        running.stream().filter(guest -> early.contains(guest.vmid())).toList());
    return notes;
  }

  private static void note(List<String> notes, String heading, List<ObservedGuest> guests) {
    if (!guests.isEmpty()) {
      notes.add(heading + StoppedGuests.names(guests));
    }
  }
}
