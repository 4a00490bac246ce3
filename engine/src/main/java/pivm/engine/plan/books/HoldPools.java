package pivm.engine.plan.books;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.rails.Hold;
import pivm.proxmox.json.Json;

/** The cluster's holds at one moment. Guests that were held alike share a pool. */
final class HoldPools {
  private static final MarkerPools.Kind<Hold> KIND =
      new MarkerPools.Kind<>(
          Cluster.HOLD_POOLS,
          "which guests are on hold",
          1000,
          alike -> alike.contains(HoldForm.STOP) ? "assistants are stopped" : "on hold",
          HoldPools::form,
          HoldPools::read);

  /** Of two holds that were set at once, the one that forbids more counts. */
  private static final Comparator<Hold> STRENGTH =
      Comparator.comparing((Hold hold) -> !hold.isManualChange())
          .thenComparing(hold -> Objects.requireNonNullElse(hold.until(), Instant.MAX));

  private final MarkerPools<Hold> pools;

  /** Reads the pools. */
  HoldPools(Pools pools) {
    this.pools = new MarkerPools<>(pools, KIND);
  }

  static boolean isOwn(String pool) {
    return KIND.has(pool);
  }

  /** False if there may be holds that the user isn't allowed to see. */
  boolean isComplete() {
    return pools.isComplete();
  }

  SortedMap<Integer, Hold> holds() {
    var holds = new TreeMap<Integer, Hold>();
    pools.all().forEach(hold -> holds.merge(hold.vmid(), hold, BinaryOperator.maxBy(STRENGTH)));
    return holds;
  }

  /** Replaces the holds on some guests. Those that were set since this reading stay. */
  void replace(Set<Integer> guests, Collection<Hold> holds) {
    Set<Hold> old = new HashSet<>(pools.all());
    List<Hold> wanted = holds.stream().map(Hold::forAnyEntry).toList();
    wanted.stream()
        .filter(hold -> !old.contains(hold))
        .collect(Collectors.groupingBy(HoldForm::inPool, LinkedHashMap::new, Collectors.toList()))
        .values()
        .forEach(pools::add);
    wanted.forEach(old::remove);
    pools.remove(hold -> old.contains(hold) && guests.contains(hold.vmid()));
  }

  /** Deletes the pools whose holds have all expired. */
  void removeExpired(Instant now) {
    pools.removeWhole(hold -> hold.until() != null && hold.until().isBefore(now));
  }

  private static Json form(List<Hold> alike) {
    Json.Builder form = Json.object().put("vmids", Json.array(alike, hold -> Json.of(hold.vmid())));
    if (!alike.contains(HoldForm.STOP)) {
      HoldForm.inPool(alike.getFirst()).members().forEach(form::put);
      form.put(HoldForm.GUESTS, HoldForm.guests(alike));
    }
    return form.build();
  }

  private static List<Hold> read(Json form) {
    return form.asObject().list("vmids").stream()
        .map(vmid -> HoldForm.read(vmid, form.asObject()).forAnyEntry())
        .toList();
  }
}
