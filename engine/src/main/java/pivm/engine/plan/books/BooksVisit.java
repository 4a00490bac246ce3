package pivm.engine.plan.books;

import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.plan.books.StoredHolds.Copy;
import pivm.engine.rails.Hold;
import pivm.proxmox.ProxmoxException;

/** One operation on the holds: it goes to the store and the pools, and notes if it misses those. */
final class BooksVisit {
  static final String NO_CONNECTION = "there is no connection to the cluster";

  private final StoredHolds own;
  private final @Nullable Pools pools;
  private @Nullable HoldPools seen;
  private @Nullable String clusterFailure;

  BooksVisit(StoredHolds own, @Nullable Pools pools) {
    this.own = own;
    this.pools = pools;
  }

  Reach reach() {
    return new Reach(clusterFailure);
  }

  /**
   * Reads both places, and updates this machine's copy.
   *
   * @param expectsPools false if the cluster has just been seen without holds
   */
  BooksReading read(boolean expectsPools) {
    // The copy comes first, or a hold that was set in between would look released.
    Map<Integer, Copy> here = own.read();
    if (pools == null) {
      return new BooksReading(here, null);
    }
    boolean agreed = here.values().stream().anyMatch(copy -> copy.agreed() != null);
    if (!expectsPools && !agreed) {
      return new BooksReading(here, Map.of());
    }
    HoldPools cluster = seen(pools);
    if (agreed && !cluster.isComplete()) {
      return new BooksReading(here, null);
    }
    try {
      own.follow(here, cluster.holds());
    } catch (UncheckedIOException readOnly) {
      // Without quorum, the copy stays behind. The reading is right nevertheless.
    }
    return new BooksReading(here, cluster.holds());
  }

  private HoldPools seen(Pools from) {
    if (seen == null) {
      seen = new HoldPools(from);
    }
    return seen;
  }

  /**
   * Gives some keys these holds, or none. This machine's copy comes first, so that the change is
   * sent later if the process ends here.
   *
   * @param replaces false for a hold that must stay, because it is newer than the decision
   */
  void write(Set<Integer> keys, Map<Integer, Hold> holds, Predicate<Hold> replaces) {
    Predicate<Copy> affected = copy -> copy.hold() == null || replaces.test(copy.hold());
    own.change(keys, (key, copy) -> affected.test(copy) ? copy.with(holds.get(key)) : copy);
    boolean sent = send(keys, holds.values());
    // A release that the token may not send must not wait for the next hold.
    boolean refused = Pools.RIGHTS.equals(clusterFailure) && holds.isEmpty();
    var shared = new TreeMap<>(holds);
    shared.replaceAll((_, hold) -> hold.forAnyEntry());
    if (sent || refused) {
      own.change(
          keys,
          (key, copy) ->
              Objects.equals(copy.hold(), holds.get(key))
                  ? new Copy(copy.hold(), copy.lapsed(), shared.get(key))
                  : copy);
    }
  }

  /** Sends the changes that the cluster lacks, and brings the copy up to date. */
  void share(BooksReading reading, Predicate<Hold> inForce) {
    if (reading.cluster() == null) {
      return;
    }
    var cluster = new TreeMap<>(reading.cluster());
    Set<Integer> keys = reading.unsent(inForce);
    if (!keys.isEmpty() && seen == null) {
      share(read(true), inForce);
      return;
    }
    List<Hold> holds =
        keys.stream().flatMap(key -> Stream.ofNullable(reading.merged(key))).toList();
    if (!keys.isEmpty() && send(keys, holds)) {
      cluster.keySet().removeAll(keys);
      holds.forEach(hold -> cluster.put(hold.vmid(), hold));
      own.follow(reading.own(), cluster);
    }
  }

  private boolean send(Set<Integer> keys, Collection<Hold> holds) {
    if (pools == null) {
      clusterFailure = NO_CONNECTION;
      return false;
    }
    try {
      HoldPools cluster = seen(pools);
      if (cluster.isComplete()) {
        cluster.replace(keys, holds);
        return true;
      }
      clusterFailure = Pools.RIGHTS;
    } catch (ProxmoxException | PivmException failed) {
      clusterFailure = Pools.reason(failed);
    }
    return false;
  }
}
