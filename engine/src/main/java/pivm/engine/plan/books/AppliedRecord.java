package pivm.engine.plan.books;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.AppliedValues;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.ProxmoxException;

/**
 * The pool that holds a cluster's {@link AppliedValues}. It only exists where something reverts
 * changes unattended, which creates it. From then on, every run writes to it under the cluster's
 * lock, before its first step. An instance reads it at most once.
 */
public final class AppliedRecord {
  public static final String POOL = Cluster.LOCK_POOLS + "applied";

  private static final String TITLE = "PIVM: what runs have set, which no timer reverts. ";

  private final Store store;
  private final @Nullable Pools pools;
  private final @Nullable Observer observer;
  private final Consumer<String> remarks;
  private final Map<String, Optional<AppliedValues>> read = new ConcurrentHashMap<>();
  private final Map<Integer, Boolean> foreignRuns = new ConcurrentHashMap<>();

  AppliedRecord(
      Store store, @Nullable Pools pools, @Nullable Observer observer, Consumer<String> remarks) {
    this.store = store;
    this.pools = pools;
    this.observer = observer;
    this.remarks = remarks;
  }

  private Optional<AppliedValues> values() {
    return read.computeIfAbsent(
        POOL,
        name ->
            Optional.ofNullable(pools)
                .map(all -> all.comments().get().get(name))
                .map(AppliedValues::parse));
  }

  /** True if a run has caused a difference. Until the pool exists, only snapshots can tell. */
  public boolean explains(Difference difference) {
    int vmid = difference.about().address().vmid();
    return values()
        .map(known -> known.explain(difference))
        .orElseGet(() -> vmid != 0 && foreignRuns.computeIfAbsent(vmid, this::hasForeignSnapshot));
  }

  private boolean hasForeignSnapshot(int vmid) {
    var vmids = new TreeSet<>(List.of(vmid));
    ObservedGuest guest =
        observer == null
            ? null
            : observer
                .details(observer.observe(vmids), PlanningNeeds.snapshotsOf(vmids))
                .guest(vmid);
    return guest != null
        && Objects.requireNonNullElse(guest.snapshots(), List.<Snapshot>of()).stream()
            .filter(one -> OwnSnapshot.is(one))
            .map(one -> OwnSnapshot.Label.of(one.description()))
            .anyMatch(label ->
                !label.run().isEmpty()
                    && !(Actor.parse(label.actor()) instanceof Actor.Timer)
                    && new History(store).run(label.run()).isEmpty());
  }

  /**
   * Asks all machines to record their runs from now on.
   *
   * @param explained the differences that runs have caused so far
   */
  public void begin(Inventory seen, List<Difference> explained) {
    if (pools != null
        && !seen.cluster().pools().contains(POOL)
        && seen.rights().has("/pool/" + POOL, "Pool.Allocate")) {
      try {
        pools.create(POOL, TITLE + AppliedValues.NONE.explaining(explained).text());
      } catch (ProxmoxException failed) {
        // Another node was first, or the next timer's run tries again.
      }
    }
  }

  /** Records what a run is about to do, if the cluster has the pool. */
  public void add(Request request, ReviewedPlan reviewed, Inventory seen) {
    Set<String> present = seen.cluster().pools();
    // Under git, an action holds its guest, and whoever releases that wants git's values back.
    boolean held = present.contains(Cluster.SOURCE_POOL) && !(request instanceof Request.Reconcile);
    if (pools == null || !present.contains(POOL) || held || request.urgent()) {
      return;
    }
    try {
      AppliedValues before = values().orElse(null);
      AppliedValues after =
          before == null ? null : before.after(reviewed.plan(), reviewed.runnable());
      if (after != null && !after.equals(before)) {
        pools.update(POOL, TITLE + after.text());
      }
    } catch (ProxmoxException failed) {
      remarks.accept(
          "warning: a timer with other manifests may revert this, because the pool %s can't be written: %s."
              .formatted(POOL, Pools.reason(failed)));
    }
  }
}
