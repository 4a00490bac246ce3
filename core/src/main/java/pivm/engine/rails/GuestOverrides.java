package pivm.engine.rails;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The guests that a review treats differently at a user's request.
 *
 * @param holds the holds, by VMID
 * @param named undeclared guests that the command names itself
 * @param reset guests that a user wants to reset to their entries, including manual starts and
 *     stops
 * @param declines the answers with which users have declined changes, or left them out
 * @param undone guests that an undo returns to their earlier values
 */
public record GuestOverrides(
    SortedMap<Integer, Hold> holds,
    SortedSet<Integer> named,
    SortedSet<Integer> reset,
    List<Answer> declines,
    SortedSet<Integer> undone) {
  public GuestOverrides {
    holds = Collections.unmodifiableSortedMap(new TreeMap<>(holds));
    named = Collections.unmodifiableSortedSet(new TreeSet<>(named));
    reset = Collections.unmodifiableSortedSet(new TreeSet<>(reset));
    declines = List.copyOf(declines);
    undone = Collections.unmodifiableSortedSet(new TreeSet<>(undone));
  }
}
