package pivm.engine.plan.books;

import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The records of one kind in the cluster's pools, at one moment. Those that were made together
 * share a pool, whose comment is a title and JSON.
 *
 * <p>No pool is ever edited, so machines that write at once need no lock. A new record is a new
 * pool. To take a record out of a pool, a machine creates one for the others, and deletes the old
 * one. Only one machine can delete it; the other deletes its own new pool, and starts again. A
 * crash in between leaves a record too many, never one too few.
 */
final class MarkerPools<T> {
  /**
   * How records are stored.
   *
   * @param prefix of the pools' names
   * @param content what is unknown if a comment is damaged
   * @param most the records in one pool, which keep a request far below 512 KiB (pve-http-server,
   *     {@code limit_max_post})
   */
  record Kind<T>(
      String prefix,
      String content,
      int most,
      Function<List<T>, String> title,
      Function<List<T>, Json> form,
      Function<Json, List<T>> read) {
    boolean has(String pool) {
      return pool.startsWith(prefix) && !pool.contains("/");
    }
  }

  private final Pools pools;
  private final Kind<T> kind;
  private final Map<String, String> listed;
  private final SortedMap<String, List<T>> byPool = new TreeMap<>();

  /** Reads the pools. */
  MarkerPools(Pools pools, Kind<T> kind) {
    this.pools = pools;
    this.kind = kind;
    this.listed = pools.comments().get();
    listed.forEach((name, comment) -> {
      if (kind.has(name)) {
        byPool.put(name, parse(name, comment));
      }
    });
  }

  /** False if there may be records that the user isn't allowed to see. */
  boolean isComplete() {
    return pools.showsAll(listed);
  }

  List<T> all() {
    return byPool.values().stream().flatMap(List::stream).distinct().toList();
  }

  /** Adds records that may share a pool. */
  void add(List<T> records) {
    records.stream().gather(Gatherers.windowFixed(kind.most())).forEach(this::create);
  }

  /** Removes some records, also from the pools that other machines copy them to meanwhile. */
  void remove(Predicate<T> which) {
    MarkerPools<T> seen = this;
    while (seen.removeSeen(which)) {
      var next = new MarkerPools<>(pools, kind);
      if (next.byPool.equals(seen.byPool)) {
        return;
      }
      seen = next;
    }
  }

  /** Deletes the pools that only have such records. */
  void removeWhole(Predicate<T> which) {
    byPool.forEach((name, records) -> {
      if (records.stream().allMatch(which)) {
        pools.delete(name);
      }
    });
  }

  /** Returns true if another machine may have copied one of the records to a new pool. */
  private boolean removeSeen(Predicate<T> which) {
    boolean copied = false;
    for (var pool : byPool.entrySet()) {
      List<T> others = pool.getValue().stream().filter(which.negate()).toList();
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

  private String create(List<T> records) {
    String name = kind.prefix() + UUID.randomUUID().toString().substring(0, 8);
    String form = ascii(JsonText.write(kind.form().apply(records)));
    pools.create(name, "PIVM: " + kind.title().apply(records) + " " + form);
    return name;
  }

  /** A node's commands don't decode their arguments as the API does. */
  private static String ascii(String json) {
    return json.chars()
        .mapToObj(one -> one < 127 ? Character.toString(one) : "\\u%04x".formatted(one))
        .collect(Collectors.joining());
  }

  private List<T> parse(String name, String comment) {
    List<T> records;
    try {
      records = kind.read().apply(JsonText.read(comment.replaceFirst("^[^\\[{]*", "")));
    } catch (JsonText.Malformed | IllegalArgumentException | DateTimeParseException damaged) {
      records = List.of();
    }
    if (records.isEmpty()) {
      throw Pools.damaged(name, kind.content());
    }
    return records;
  }
}
