package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The changes that were made to empty a node, and that must be reverted.
 *
 * @param maintenance true if PIVM has turned on HA's maintenance mode
 * @param noout true if PIVM has set Ceph's {@code noout}
 * @param autostart guests whose "Start at boot" option was disabled
 * @param lent the earlier values of the settings that are changed for one boot, by VMID and key:
 *     {@code 101/onboot}; empty if one wasn't set
 * @param memory the node's total memory in bytes; 0 if it wasn't recorded
 * @param allocated the bytes that were allocated to its guests before they were moved away
 */
public record DrainRecord(
    boolean maintenance,
    boolean noout,
    SortedSet<Integer> moved,
    SortedSet<Integer> movedByHa,
    SortedSet<Integer> stopped,
    SortedSet<Integer> autostart,
    SortedMap<String, String> lent,
    long memory,
    long allocated) {

  /** The record's lists of guests. */
  enum GuestList {
    MOVED,
    MOVED_BY_HA,
    STOPPED,
    AUTOSTART
  }

  public DrainRecord {
    moved = Collections.unmodifiableSortedSet(moved);
    movedByHa = Collections.unmodifiableSortedSet(movedByHa);
    stopped = Collections.unmodifiableSortedSet(stopped);
    autostart = Collections.unmodifiableSortedSet(autostart);
    lent = Collections.unmodifiableSortedMap(lent);
  }

  SortedSet<Integer> guests(GuestList list) {
    return switch (list) {
      case MOVED -> moved;
      case MOVED_BY_HA -> movedByHa;
      case STOPPED -> stopped;
      case AUTOSTART -> autostart;
    };
  }

  public DrainRecord with(GuestList list, Collection<Integer> vmids) {
    var guests = new TreeSet<>(vmids);
    return new DrainRecord(
        maintenance,
        noout,
        list == GuestList.MOVED ? guests : moved,
        list == GuestList.MOVED_BY_HA ? guests : movedByHa,
        list == GuestList.STOPPED ? guests : stopped,
        list == GuestList.AUTOSTART ? guests : autostart,
        lent,
        memory,
        allocated);
  }

  DrainRecord withMaintenance(boolean on) {
    return new DrainRecord(
        on, noout, moved, movedByHa, stopped, autostart, lent, memory, allocated);
  }

  DrainRecord withNoout(boolean set) {
    return new DrainRecord(
        maintenance, set, moved, movedByHa, stopped, autostart, lent, memory, allocated);
  }

  /**
   * @param earlier null once the guest has its own value again
   */
  DrainRecord withLent(int vmid, String key, @Nullable String earlier) {
    var all = new TreeMap<>(lent);
    // A resumed drain finds the lent value.
    all.compute(vmid + "/" + key, (_, first) -> earlier == null || first == null ? earlier : first);
    return new DrainRecord(
        maintenance, noout, moved, movedByHa, stopped, autostart, all, memory, allocated);
  }

  /** Returns the earlier values of one setting, by VMID. */
  SortedMap<Integer, String> lent(String key) {
    var values = new TreeMap<Integer, String>();
    lent.forEach((name, earlier) -> {
      if (name.endsWith("/" + key)) {
        values.put(Integer.valueOf(name.substring(0, name.indexOf('/'))), earlier);
      }
    });
    return values;
  }

  DrainRecord withMemory(long total, long inUse) {
    return new DrainRecord(
        maintenance, noout, moved, movedByHa, stopped, autostart, lent, total, inUse);
  }

  /** Returns the guests that have been moved off the node, or were about to be moved. */
  SortedSet<Integer> away() {
    var away = new TreeSet<>(moved);
    away.addAll(movedByHa);
    return away;
  }

  /** True if there are changes to revert. */
  public boolean isOpen() {
    return maintenance || noout || !away().isEmpty() || !stopped.isEmpty() || !lent.isEmpty();
  }

  /** Describes the changes to revert; empty if there are none. */
  public String describe() {
    List<String> parts = new ArrayList<>();
    if (maintenance) {
      parts.add("HA maintenance");
    }
    if (noout) {
      parts.add("Ceph's noout");
    }
    if (!away().isEmpty()) {
      parts.add("guests moved away: " + text(away()));
    }
    if (!stopped.isEmpty()) {
      parts.add("guests shut down: " + text(stopped));
    }
    return String.join(", ", parts);
  }

  private static String text(SortedSet<Integer> vmids) {
    return vmids.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }
}
