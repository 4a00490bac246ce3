package pivm.engine.model.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;

/**
 * Facts that are needed to plan and review a change, and that the first inventory doesn't contain.
 *
 * @param snapshots guests whose snapshots are needed
 * @param fresh guests whose current power state is needed, because the cluster's resource list lags
 *     by a few seconds. The status of their replication jobs is read too
 * @param volumes storages whose content is needed, by node; if a node has an empty list, only the
 *     free space of its storages is needed
 * @param nodes nodes whose bridges and memory details are needed
 * @param owners the guests whose backups are needed from backup servers; empty for all guests
 */
public record PlanningNeeds(
    SortedSet<Integer> snapshots,
    SortedSet<Integer> fresh,
    SortedMap<String, SortedSet<String>> volumes,
    SortedSet<String> nodes,
    SortedSet<Integer> owners) {

  public PlanningNeeds(
      SortedSet<Integer> snapshots,
      SortedSet<Integer> fresh,
      SortedMap<String, SortedSet<String>> volumes,
      SortedSet<String> nodes) {
    this(snapshots, fresh, volumes, nodes, new TreeSet<>());
  }

  public PlanningNeeds {
    owners = Collections.unmodifiableSortedSet(new TreeSet<>(owners));
    snapshots = Collections.unmodifiableSortedSet(new TreeSet<>(snapshots));
    fresh = Collections.unmodifiableSortedSet(new TreeSet<>(fresh));
    volumes = Collections.unmodifiableSortedMap(new TreeMap<>(volumes));
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }

  public static PlanningNeeds nothing() {
    return new PlanningNeeds(new TreeSet<>(), new TreeSet<>(), new TreeMap<>(), new TreeSet<>());
  }

  /** Requests only the free space of the nodes' storages. */
  public static PlanningNeeds room(Collection<String> nodes) {
    var storages = new TreeMap<String, SortedSet<String>>();
    nodes.forEach(node -> storages.put(node, new TreeSet<>()));
    return listed(storages);
  }

  /** The contents of storages, by node. */
  public static PlanningNeeds listed(SortedMap<String, SortedSet<String>> storages) {
    return new PlanningNeeds(new TreeSet<>(), new TreeSet<>(), storages, new TreeSet<>());
  }

  /** Requests the contents of the nodes' storages that allow backups. */
  public static PlanningNeeds backupsOn(Collection<String> nodes, Inventory inventory) {
    var storages = new TreeMap<String, SortedSet<String>>();
    for (String node : nodes) {
      storages.put(
          node,
          inventory.storages().values().stream()
              .filter(one -> one.onNode(node) && one.content().contains("backup"))
              .map(Storage::id)
              .collect(Collectors.toCollection(TreeSet::new)));
    }
    return listed(storages);
  }

  /** Requests the snapshots of certain guests, and nothing else. */
  public static PlanningNeeds snapshotsOf(SortedSet<Integer> guests) {
    return new PlanningNeeds(guests, new TreeSet<>(), new TreeMap<>(), new TreeSet<>());
  }

  /** Requests the power state of certain guests, and nothing else. */
  public static PlanningNeeds power(SortedSet<Integer> guests) {
    return new PlanningNeeds(new TreeSet<>(), guests, new TreeMap<>(), new TreeSet<>());
  }

  public boolean isEmpty() {
    return snapshots.isEmpty() && fresh.isEmpty() && volumes.isEmpty() && nodes.isEmpty();
  }

  /** Combines the needs of both. */
  public PlanningNeeds and(PlanningNeeds other) {
    var more = new TreeMap<>(volumes);
    other.volumes.forEach((node, storages) -> more.merge(node, storages, PlanningNeeds::both));
    return new PlanningNeeds(
        both(snapshots, other.snapshots),
        both(fresh, other.fresh),
        more,
        both(nodes, other.nodes),
        listsAll() || other.listsAll() ? new TreeSet<>() : both(owners, other.owners));
  }

  private boolean listsAll() {
    return owners.isEmpty() && volumes.values().stream().anyMatch(ids -> !ids.isEmpty());
  }

  /** Returns a copy that asks backup servers about some guests only, which is much faster. */
  public PlanningNeeds ofGuests(SortedSet<Integer> vmids) {
    return new PlanningNeeds(snapshots, fresh, volumes, nodes, vmids);
  }

  private static <T> SortedSet<T> both(SortedSet<T> one, SortedSet<T> other) {
    var both = new TreeSet<>(one);
    both.addAll(other);
    return both;
  }

  /**
   * The facts needed before any guest is changed: the guests, their nodes, and the contents of the
   * storages on those nodes, which may hold linked clones and backups.
   */
  public static PlanningNeeds forReview(SortedSet<Integer> guests, Inventory inventory) {
    var nodes = new TreeSet<String>();
    for (int vmid : guests) {
      ObservedGuest guest = inventory.guest(vmid);
      // A guest that doesn't exist yet may have backups on any node.
      nodes.addAll(guest == null ? inventory.nodes().keySet() : List.of(guest.node()));
    }
    nodes.removeIf(node -> !inventory.online(node));
    return new PlanningNeeds(guests, guests, inventory.storagesOn(nodes), nodes, guests);
  }
}
