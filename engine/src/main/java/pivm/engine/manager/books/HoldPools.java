package pivm.engine.manager.books;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.rails.Hold;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The cluster's holds at one moment. Guests that were held together share a pool.
 *
 * <p>No pool is ever edited, so machines that write at once need no lock. A new hold is a new pool.
 * To take a guest out of a pool, a machine creates one for the others, and deletes the old one.
 * Only one machine can delete it; the other deletes its own new pool, and starts again. A crash in
 * between leaves a hold too many, never one too few.
 */
final class HoldPools {
  /** Keeps a request far below 512 KiB (pve-http-server, {@code limit_max_post}). */
  private static final int MOST_IN_A_POOL = 1000;

  /** Of two holds that were set at once, the one that forbids more counts. */
  private static final Comparator<Hold> STRENGTH =
      Comparator.comparing((Hold hold) -> !hold.isManualChange())
          .thenComparing(hold -> Objects.requireNonNullElse(hold.until(), Instant.MAX));

  private final Pools pools;
  private final Map<String, String> listed;
  private final SortedMap<String, List<Hold>> byPool = new TreeMap<>();

  /** Reads the pools. */
  HoldPools(Pools pools) {
    this.pools = pools;
    this.listed = pools.comments().get();
    listed.forEach((name, comment) -> {
      if (isOwn(name)) {
        byPool.put(name, parse(name, comment));
      }
    });
  }

  static boolean isOwn(String pool) {
    return pool.startsWith(Cluster.HOLD_POOLS) && !pool.contains("/");
  }

  /** False if there may be holds that the user isn't allowed to see. */
  boolean isComplete() {
    return pools.showsAll(listed);
  }

  SortedMap<Integer, Hold> holds() {
    var holds = new TreeMap<Integer, Hold>();
    all().forEach(hold -> holds.merge(hold.vmid(), hold, BinaryOperator.maxBy(STRENGTH)));
    return holds;
  }

  private Set<Hold> all() {
    return byPool.values().stream()
        .flatMap(List::stream)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Replaces the holds on some guests. Those that were set since this reading stay. */
  void replace(Set<Integer> guests, Collection<Hold> holds) {
    Set<Hold> old = all();
    List<Hold> wanted = holds.stream().map(Hold::forAnyEntry).toList();
    wanted.stream()
        .filter(hold -> !old.contains(hold))
        .collect(Collectors.groupingBy(HoldForm::inPool, LinkedHashMap::new, Collectors.toList()))
        .values()
        .forEach(alike ->
            alike.stream().gather(Gatherers.windowFixed(MOST_IN_A_POOL)).forEach(this::create));
    wanted.forEach(old::remove);
    old.removeIf(hold -> !guests.contains(hold.vmid()));
    HoldPools seen = this;
    while (seen.remove(old)) {
      HoldPools next = new HoldPools(pools);
      if (next.byPool.equals(seen.byPool)) {
        return;
      }
      seen = next;
    }
  }

  /** Deletes the pools whose holds have all expired. */
  void removeExpired(Instant now) {
    byPool.forEach((name, holds) -> {
      if (holds.stream().allMatch(hold -> hold.until() != null && hold.until().isBefore(now))) {
        pools.delete(name);
      }
    });
  }

  /** Returns true if another machine may have copied one of the holds to a new pool meanwhile. */
  private boolean remove(Set<Hold> holds) {
    boolean copied = false;
    for (var pool : byPool.entrySet()) {
      List<Hold> others = pool.getValue().stream().filter(hold -> !holds.contains(hold)).toList();
      if (others.size() < pool.getValue().size()) {
        String successor = others.isEmpty() ? null : create(others);
        if (!pools.delete(pool.getKey()) && successor != null) {
          pools.delete(successor);
        }
        copied |= pool.getValue().size() > 1;
      }
    }
    return copied;
  }

  private String create(List<Hold> alike) {
    String name = Cluster.HOLD_POOLS + UUID.randomUUID().toString().substring(0, 8);
    Json.Builder form =
        Json.object()
            .put("vmids", Json.array(alike.stream().map(hold -> Json.of(hold.vmid())).toList()));
    boolean stop = alike.contains(HoldForm.STOP);
    if (!stop) {
      HoldForm.inPool(alike.getFirst()).members().forEach(form::put);
      form.put(HoldForm.GUESTS, HoldForm.guests(alike));
    }
    pools.create(
        name,
        (stop ? "PIVM: assistants are stopped " : "PIVM: on hold ")
            + ascii(JsonText.write(form.build())));
    return name;
  }

  /** A node's commands don't decode their arguments as the API does. */
  static String ascii(String json) {
    return json.chars()
        .mapToObj(one -> one < 127 ? Character.toString(one) : "\\u%04x".formatted(one))
        .collect(Collectors.joining());
  }

  private static List<Hold> parse(String name, String comment) {
    List<Hold> holds;
    try {
      Json.Obj form =
          JsonText.read(comment.substring(Math.max(0, comment.indexOf('{')))).asObject();
      holds =
          form.list("vmids").stream().map(vmid -> HoldForm.read(vmid, form).forAnyEntry()).toList();
    } catch (JsonText.Malformed | IllegalArgumentException damaged) {
      holds = List.of();
    }
    if (holds.isEmpty()) {
      throw Pools.damaged(name, "which guests are on hold");
    }
    return holds;
  }
}
