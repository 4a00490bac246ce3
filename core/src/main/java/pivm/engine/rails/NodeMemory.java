package pivm.engine.rails;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.text.SpelledNumbers;

/** A node's memory as the memory rail calculates it, in bytes. */
public sealed interface NodeMemory {

  String node();

  /**
   * A node whose memory figures are known.
   *
   * @param used the memory in use, excluding the part that the ZFS ARC releases on demand
   * @param running memory allocated to each running guest, by VMID, without templates
   */
  record Known(String node, long total, long used, SortedMap<Integer, Long> running)
      implements NodeMemory {
    public Known {
      running = Collections.unmodifiableSortedMap(new TreeMap<>(running));
    }

    /** Returns the total memory allocated to running guests. */
    public long committed() {
      return running.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the memory that counts as allocated before the plan. */
    public long promised(RailPolicy.RamBasis basis) {
      return basis.promised(used, committed());
    }

    /**
     * True if the node would be no fuller than it once was. Its total may differ slightly, because
     * each kernel reserves a different amount for itself. If the user may not see the total, only
     * the guests count.
     */
    public boolean fitsAsBefore(long added, long formerlyAllocated, long formerTotal) {
      return (total == 0 || (formerTotal > 0 && total >= formerTotal / 100 * 98))
          && committed() + added <= formerlyAllocated;
    }

    /**
     * Variant with memory that the node's figures don't show yet.
     *
     * @param mayBeUsed the part of it that may be in use
     */
    public long promised(RailPolicy.RamBasis basis, long added, long mayBeUsed) {
      return basis.promised(used + mayBeUsed, committed() + added);
    }

    /**
     * Names the setting that would allow a refused allocation, as the end of a sentence; empty if
     * none would.
     *
     * @param refused all that would count as allocated
     * @param own the part of it that is asked for now
     */
    public String setting(long refused, long own, RailPolicy policy) {
      if (policy.ramBasis() == RailPolicy.RamBasis.COMMITTED && holds(used + own, policy)) {
        return "; to count only the "
            + SpelledNumbers.memory(used)
            + " in use, set rails.ramBasis to 'used' in variables.json";
      }
      return holds(refused, RailPolicy.defaults()) ? "; or lower rails.ramHeadroomPercent" : "";
    }

    /** True if this allocation leaves as much memory free as the policy requires. */
    public boolean holds(long promised, RailPolicy policy) {
      return policy.leavesHeadroom(promised, total);
    }
  }

  /**
   * A node whose memory is unknown, so that no more memory can be allocated on it.
   *
   * @param reason such as {@code the memory of vm 105 is unknown}
   * @param allocations the running guests, with a total and a use of 0, if the user only lacks the
   *     privilege to see the node's own figures; otherwise null
   */
  record Unknown(String node, String reason, @Nullable Known allocations) implements NodeMemory {
    public Unknown(String node, String reason) {
      this(node, reason, null);
    }
  }

  /** Returns the memory of a node in an inventory. */
  static NodeMemory of(Inventory inventory, String name) {
    return of(inventory, name, inventory.guests().values());
  }

  /** Returns the memory of all nodes, iterating over the guests only once. */
  static SortedMap<String, NodeMemory> all(Inventory inventory) {
    var guests = new HashMap<String, List<ObservedGuest>>();
    for (ObservedGuest guest : inventory.guests().values()) {
      guests.computeIfAbsent(guest.node(), _ -> new ArrayList<>()).add(guest);
    }
    var all = new TreeMap<String, NodeMemory>();
    for (String name : inventory.nodes().keySet()) {
      all.put(name, of(inventory, name, guests.getOrDefault(name, List.of())));
    }
    return all;
  }

  private static NodeMemory of(Inventory inventory, String name, Collection<ObservedGuest> guests) {
    Node node = inventory.node(name);
    if (node == null) {
      return new Unknown(name, "there is no node with that name");
    }
    if (!node.online()) {
      return new Unknown(name, "the node is offline");
    }
    Long total = node.memoryTotal();
    Long used = node.memoryUsed();
    if (total == null || total <= 0 || used == null) {
      String path = "/nodes/" + name;
      boolean allowed = inventory.rights().has(path, "Sys.Audit");
      String cause =
          allowed
              ? "the node doesn't report it; run there: systemctl status pvestatd"
              : "this requires Sys.Audit on " + path;
      return new Unknown(
          name,
          "its memory could not be read (" + cause + ")",
          !allowed && inventory.rights().seesAllGuests() ? of(name, 0, 0, guests).known() : null);
    }
    return of(name, total, Math.max(0, used - node.reclaimable()), guests);
  }

  private static NodeMemory of(
      String name, long total, long used, Collection<ObservedGuest> guests) {
    var running = new TreeMap<Integer, Long>();
    for (ObservedGuest guest : guests) {
      if (!guest.node().equals(name) || !countsAsRunning(guest)) {
        continue;
      }
      Long memory = GuestMemory.current(guest);
      if (memory == null) {
        return new Unknown(
            name, "the memory of " + guest.subject() + ", which is running there, is unknown");
      }
      running.put(guest.vmid(), memory);
    }
    return new Known(name, total, used, running);
  }

  /** If a guest's power state is unknown, the guest may be running. */
  private static boolean countsAsRunning(ObservedGuest guest) {
    return !guest.template()
        && (guest.power() == PowerState.RUNNING || guest.power() == PowerState.UNKNOWN);
  }

  /** Returns what the node's running guests have; null if that is unknown. */
  default @Nullable Known allocations() {
    return known();
  }

  /** Returns the memory if it is known, otherwise null. */
  default @Nullable Known known() {
    return this instanceof Known known ? known : null;
  }
}
