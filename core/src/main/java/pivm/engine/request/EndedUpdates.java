package pivm.engine.request;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The guests whose update isn't repeated when a run is finished.
 *
 * @param done those that only lack their restart
 * @param failed the rest of their groups is left alone too
 */
public record EndedUpdates(SortedSet<Integer> done, SortedSet<Integer> failed) {
  public EndedUpdates {
    done = Collections.unmodifiableSortedSet(new TreeSet<>(done));
    failed = Collections.unmodifiableSortedSet(new TreeSet<>(failed));
  }

  /** Returns for each guest whether its update has succeeded. */
  public SortedMap<Integer, Boolean> results() {
    var results = new TreeMap<Integer, Boolean>();
    done.forEach(vmid -> results.put(vmid, true));
    failed.forEach(vmid -> results.put(vmid, false));
    return results;
  }
}
