package pivm.engine.procedures.power;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.text.SpelledNumbers;

/**
 * Divides a cluster's guests into groups that start one after the other. Free of side effects.
 *
 * @param waves the groups, in the order in which they are processed
 */
record PowerWaves(List<List<ObservedGuest>> waves) {
  /** The maximum number of guests per node that start or shut down at the same time. */
  static final int PER_NODE = 8;

  /** The maximum number of guests in the whole cluster that start or shut down at the same time. */
  static final int IN_TOTAL = 32;

  private static final int NAMES_SHOWN = 8;

  /**
   * Sorts guests by Proxmox's start order, but always places a guest after the guests it depends
   * on.
   */
  static PowerWaves toStart(Collection<ObservedGuest> guests, StartOrder needs) {
    var orders = new TreeMap<Integer, Integer>();
    var byVmid = new HashMap<Integer, ObservedGuest>();
    for (ObservedGuest guest : guests) {
      orders.put(guest.vmid(), StartupSetting.of(guest).order());
      byVmid.put(guest.vmid(), guest);
    }
    return new PowerWaves(
        needs.rankedWaves(orders).stream()
            .map(wave ->
                wave.stream().map(vmid -> Objects.requireNonNull(byVmid.get(vmid))).toList())
            .toList());
  }

  PowerWaves reversed() {
    return new PowerWaves(waves.reversed());
  }

  /** Returns the lane that limits how many steps run in parallel on a guest's node. */
  static SortedSet<String> lane(ObservedGuest guest) {
    return new TreeSet<>(List.of("power:" + guest.node() + "#" + PER_NODE));
  }

  /**
   * Returns the total time for all guests, assuming that the slowest guests are processed first and
   * that each guest begins as soon as a slot is free.
   */
  Duration duration(ToLongFunction<ObservedGuest> seconds) {
    long all = 0;
    for (List<ObservedGuest> wave : waves) {
      long longest = packed(wave, IN_TOTAL, seconds);
      for (List<ObservedGuest> here :
          wave.stream().collect(Collectors.groupingBy(ObservedGuest::node)).values()) {
        longest = Math.max(longest, packed(here, PER_NODE, seconds));
      }
      all += longest;
    }
    return Duration.ofSeconds(all);
  }

  private static long packed(
      List<ObservedGuest> guests, int places, ToLongFunction<ObservedGuest> seconds) {
    var ends = new PriorityQueue<>(Collections.nCopies(places, 0L));
    longestFirst(guests, seconds)
        .forEach(guest -> ends.add(ends.remove() + seconds.applyAsLong(guest)));
    return Collections.max(ends);
  }

  static List<ObservedGuest> longestFirst(
      List<ObservedGuest> guests, ToLongFunction<ObservedGuest> seconds) {
    return guests.stream().sorted(Comparator.comparingLong(seconds).reversed()).toList();
  }

  /** Returns a note for each group. */
  List<String> notes(String verb) {
    var notes = new ArrayList<String>();
    waves.forEach(wave -> notes.add((notes.isEmpty() ? verb : "then") + ": " + names(wave)));
    return notes;
  }

  static String names(List<ObservedGuest> guests) {
    return SpelledNumbers.first(NAMES_SHOWN, guests.stream().map(ObservedGuest::subject).toList());
  }
}
