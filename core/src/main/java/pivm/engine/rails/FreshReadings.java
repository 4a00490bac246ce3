package pivm.engine.rails;

import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;

/**
 * The readings taken right before a step.
 *
 * @param inventory an inventory with the config and snapshots of the step's guest; the content of
 *     storages isn't needed
 * @param begun the time before the readings were requested
 * @param done ids of the plan's completed steps
 */
public record FreshReadings(
    Inventory inventory,
    Instant begun,
    WindowState window,
    SortedMap<Integer, Hold> holds,
    SortedSet<String> done) {
  public FreshReadings {
    holds = Collections.unmodifiableSortedMap(new TreeMap<>(holds));
    done = Collections.unmodifiableSortedSet(new TreeSet<>(done));
  }
}
