package pivm.engine.observe;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The details that an inventory must contain in addition to the cluster-wide lists.
 *
 * @param managed VMIDs whose configuration is read; for other guests, the cluster's resource list
 *     is sufficient
 * @param everyConfig true to read the configuration of every guest
 * @param rawLines true to read containers' raw LXC settings too, which takes a second call for each
 * @param earlier an observation whose configurations may be used again; null to read all of them
 */
public record ObservationRequest(
    SortedSet<Integer> managed,
    boolean everyConfig,
    boolean rawLines,
    @Nullable EarlierObservation earlier) {
  public ObservationRequest {
    managed = Collections.unmodifiableSortedSet(new TreeSet<>(managed));
  }

  public static ObservationRequest of(SortedSet<Integer> managed) {
    return new ObservationRequest(managed, false, false, null);
  }

  /** Requests some guests as an import needs them: with the containers' raw LXC settings. */
  public static ObservationRequest whole(SortedSet<Integer> guests) {
    return new ObservationRequest(guests, false, true, null);
  }

  /** Returns a request that reads all other guests too. */
  public ObservationRequest andOthers() {
    return new ObservationRequest(managed, true, rawLines, earlier);
  }

  /**
   * Returns a request that only reads the guests that seem to have changed since the given
   * observation. If that observation is null, all requested guests are read.
   */
  public ObservationRequest since(@Nullable EarlierObservation before) {
    return new ObservationRequest(managed, everyConfig, rawLines, before);
  }

  /** Requests every guest with its configuration, including the containers' raw LXC settings. */
  public static ObservationRequest everything() {
    return whole(new TreeSet<>()).andOthers();
  }

  public boolean wants(int vmid) {
    return everyConfig || managed.contains(vmid);
  }
}
