package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.manifest.StartOrder;
import pivm.proxmox.GuestType;

/**
 * The guests of a single node that is rebooted from another machine. That machine may be switched
 * off meanwhile, or reach the node through one of them. So the node shuts them down and starts them
 * itself, as at any reboot (pve-manager, services/pve-guests.service).
 *
 * @param running the guests that are to be off during the reboot
 * @param early those that PIVM shuts down first, because the node might stop a guest that they need
 *     before them
 * @param startup by VMID, the values that make the node follow the guests' needs for this one boot
 */
public record OnlyNode(
    List<ObservedGuest> running, SortedSet<Integer> early, SortedMap<Integer, String> startup) {
  /**
   * @param local the node that PIVM runs on, where it goes on after the reboot; null for none
   */
  public static boolean isRemote(Collection<String> nodes, @Nullable String local) {
    return local == null && nodes.size() == 1;
  }

  /** Changing a VM's order takes Sys.Modify (qemu-server, src/PVE/API2/Qemu.pm). */
  public static OnlyNode of(List<ObservedGuest> running, StartOrder order, Inventory seen) {
    OnlyNode asItIs = with(running, order, Map.of());
    if (asItIs.early.isEmpty()) {
      return asItIs;
    }
    Map<Integer, Integer> ranks = ranks(running, order);
    if (!seen.rights().everything() && !seen.rights().has("/", "Sys.Modify")) {
      running.stream()
          .filter(guest -> guest.type() == GuestType.QEMU)
          .forEach(guest -> ranks.remove(guest.vmid()));
    }
    OnlyNode reordered = with(running, order, ranks);
    return reordered.early.size() < asItIs.early.size() ? reordered : asItIs;
  }

  /** Returns orders that follow the needs, and otherwise keep the guests' sequence and numbers. */
  private static Map<Integer, Integer> ranks(List<ObservedGuest> running, StartOrder order) {
    var open = new HashMap<Integer, Integer>();
    running.stream()
        .filter(guest -> !guest.byHa())
        .forEach(guest -> open.put(guest.vmid(), StartupSetting.of(guest).order()));
    var ranks = new HashMap<Integer, Integer>();
    int rank = -1;
    for (SortedSet<Integer> wave : order.rankedWaves(Map.copyOf(open))) {
      int lowest = Collections.min(open.values());
      rank = Math.max(rank + 1, lowest == StartupSetting.LAST ? 1 : lowest);
      for (int vmid : wave) {
        if (!Objects.equals(open.remove(vmid), StartupSetting.LAST)
            || !Collections.disjoint(order.neededBy(vmid), open.keySet())) {
          ranks.put(vmid, rank);
        }
      }
    }
    return ranks;
  }

  private static OnlyNode with(
      List<ObservedGuest> running, StartOrder order, Map<Integer, Integer> ranks) {
    ToIntFunction<ObservedGuest> rank =
        guest -> ranks.getOrDefault(guest.vmid(), StartupSetting.of(guest).order());
    var early = new TreeSet<Integer>();
    var startup = new TreeMap<Integer, String>();
    for (ObservedGuest guest : running) {
      SortedSet<Integer> needs = order.needs(guest.vmid());
      // HA ignores the start order.
      if (running.stream()
          .filter(needed -> needs.contains(needed.vmid()))
          .anyMatch(needed ->
              needed.byHa() || guest.byHa() || rank.applyAsInt(needed) >= rank.applyAsInt(guest))) {
        early.add(guest.vmid());
        early.addAll(order.neededBy(guest.vmid()));
      }
      if (rank.applyAsInt(guest) != StartupSetting.of(guest).order()) {
        startup.put(
            guest.vmid(), "order=" + rank.applyAsInt(guest) + delays(guest.value("startup")));
      }
    }
    return new OnlyNode(running, early, startup);
  }

  private static String delays(@Nullable String startup) {
    return Stream.of(Objects.toString(startup, "").replace(" ", "").split(","))
        .filter(part -> part.matches("(up|down)=.*"))
        .map(","::concat)
        .collect(Collectors.joining());
  }

  /** False if a guest has its earlier value, or one that PIVM can't have lent it. */
  static boolean isStillLent(ObservedGuest guest, String key, String earlier) {
    String now = Objects.toString(guest.value(key), "");
    return key.equals("onboot")
        ? GuestMoves.startsAtBoot(guest)
        : !now.isEmpty() && !now.equals(earlier) && delays(now).equals(delays(earlier));
  }

  /** Returns the notes of the plan that gives the guests their own values again. */
  static List<String> returnNotes(List<ObservedGuest> lent, List<ObservedGuest> reordered) {
    List<String> notes = new ArrayList<>();
    note(notes, "these guests lose onboot=1 again: ", lent);
    note(notes, "these guests get their own startup again: ", reordered);
    return notes;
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
        "these guests get another startup order for this boot, to follow what guests need: ",
        running.stream().filter(guest -> startup.containsKey(guest.vmid())).toList());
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
