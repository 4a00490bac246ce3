package pivm.engine.rails.move;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The guests that a user has chosen not to move off a node. The user's choice overrides the guests'
 * manifest entries.
 *
 * @param shutDown guests that are shut down, and started again when the node is back
 * @param running guests that keep running where they are
 */
public record StayingGuests(SortedSet<Integer> shutDown, SortedSet<Integer> running) {
  public static final StayingGuests NONE = new StayingGuests(new TreeSet<>(), new TreeSet<>());

  /**
   * @throws IllegalArgumentException if a guest is in both sets
   */
  public StayingGuests {
    shutDown = Collections.unmodifiableSortedSet(new TreeSet<>(shutDown));
    running = Collections.unmodifiableSortedSet(new TreeSet<>(running));
    for (int vmid : shutDown) {
      if (running.contains(vmid)) {
        throw new IllegalArgumentException(
            "guest " + vmid + " can't be shut down and left running at the same time");
      }
    }
  }

  public boolean has(int vmid) {
    return shutDown.contains(vmid) || running.contains(vmid);
  }

  /** Adds a choice for a guest, unless the user has already made one. */
  public StayingGuests and(int vmid, boolean shut) {
    var off = new TreeSet<>(shutDown);
    var on = new TreeSet<>(running);
    (shut ? off : on).add(vmid);
    return new StayingGuests(off, on);
  }
}
