package pivm.engine.plan.books;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.plan.books.StoredHolds.Copy;
import pivm.engine.rails.Hold;
import pivm.engine.rails.SharedValue;

/**
 * The holds in each place, and what follows from them.
 *
 * @param cluster null if the pools can't be seen
 */
record BooksReading(Map<Integer, Copy> own, @Nullable Map<Integer, Hold> cluster) {

  private SortedSet<Integer> keys() {
    var keys = new TreeSet<>(own.keySet());
    if (cluster != null) {
      keys.addAll(cluster.keySet());
    }
    return keys;
  }

  /** Returns the holds on guests. Those that were set here still name their entries. */
  SortedMap<Integer, Hold> holds(Instant now) {
    var holds = new TreeMap<Integer, Hold>();
    for (int vmid : keys().tailSet(HoldForm.ASSISTANTS + 1)) {
      Copy here = own.getOrDefault(vmid, Copy.NONE);
      Hold counts = merged(vmid);
      if (counts != null && counts.hasExpired(now)) {
        // It must not hide a hold that is waiting to be sent.
        counts =
            Stream.of(here.shared())
                .filter(one -> cluster == null || one.isChanged())
                .flatMap(one -> Stream.ofNullable(one.value()))
                .filter(one -> !one.hasExpired(now))
                .findFirst()
                .orElse(counts);
      }
      Hold hold = Objects.equals(counts, here.shared().value()) ? here.hold() : counts;
      if (hold != null) {
        holds.put(vmid, hold);
      }
    }
    return holds;
  }

  /** Returns every hold on a guest that one of the places has, whether it counts or not. */
  Stream<Hold> everywhere() {
    return Stream.concat(
            own.values().stream().flatMap(copy -> Stream.ofNullable(copy.hold())),
            cluster == null ? Stream.of() : cluster.values().stream())
        .filter(hold -> hold.vmid() != HoldForm.ASSISTANTS);
  }

  /** True if the pools have a hold on the guest, as far as is known. */
  boolean isInCluster(int vmid) {
    return cluster == null
        ? own.getOrDefault(vmid, Copy.NONE).agreed() != null
        : cluster.containsKey(vmid);
  }

  boolean assistantsStopped() {
    return merged(HoldForm.ASSISTANTS) != null;
  }

  @Nullable Hold merged(int key) {
    SharedValue<Hold> here = own.getOrDefault(key, Copy.NONE).shared();
    return cluster == null ? here.value() : here.merged(cluster.get(key));
  }

  /**
   * Returns the keys whose changes the cluster lacks. A hold that is tied to an entry is only among
   * them if it is known to be in force: stores keep holds that an edit has ended long ago.
   */
  SortedSet<Integer> unsent(Predicate<Hold> inForce) {
    SortedSet<Integer> keys = keys();
    keys.removeIf(key -> {
      Hold counts = merged(key);
      if (cluster == null || Objects.equals(counts, cluster.get(key))) {
        return true;
      }
      Hold here = own.getOrDefault(key, Copy.NONE).hold();
      return counts != null
          && key != HoldForm.ASSISTANTS
          && !(here != null && counts.equals(here.forAnyEntry()) && inForce.test(here));
    });
    return keys;
  }
}
