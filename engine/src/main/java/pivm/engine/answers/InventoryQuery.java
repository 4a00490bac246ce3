package pivm.engine.answers;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.ClusterStatus;

/**
 * Reads the cluster's nodes, storages and guests. Only the guests are filtered for a viewer, so
 * questions about nodes and storages have queries of their own.
 */
public record InventoryQuery(ObservationRequest request) implements Query.Brief<Inventory> {
  /** The cluster without any guest's configuration. */
  public static final InventoryQuery OUTLINE = of(List.of());

  /** The cluster, with the configurations of some guests. */
  public static InventoryQuery of(Collection<Integer> vmids) {
    return new InventoryQuery(ObservationRequest.of(new TreeSet<>(vmids)));
  }

  @Override
  public Inventory answer(ClusterSession cluster, Visibility viewer) {
    return seenBy(cluster.connection().observer().observe(request), viewer);
  }

  static Inventory seenBy(Inventory seen, Visibility viewer) {
    if (viewer.seesAllGuests()) {
      return seen;
    }
    var guests = new TreeMap<>(seen.guests());
    guests.keySet().removeIf(vmid -> !viewer.seesGuest(vmid));
    return seen.withGuests(guests);
  }

  /** Adds details, such as snapshots or free space, to an inventory. */
  public record Details(Inventory seen, PlanningNeeds needs) implements Query<Inventory> {
    @Override
    public Inventory answer(ClusterSession cluster, Visibility viewer) {
      return cluster.connection().observer().details(seenBy(seen, viewer), needs);
    }
  }

  /** Adds the configurations that an inventory lacks, which takes a call for each guest. */
  public record Configured(Inventory seen) implements Query<Inventory> {
    @Override
    public Inventory answer(ClusterSession cluster, Visibility viewer) {
      return cluster.connection().observer().withAddresses(seenBy(seen, viewer));
    }
  }

  /** The names of the nodes that are online, which takes one call. */
  public static final Query<SortedSet<String>> ONLINE_NODES =
      (cluster, _) ->
          ClusterStatus.read(cluster.connection().proxmox()).online().stream()
              .map(ClusterStatus.Member::name)
              .collect(Collectors.toCollection(TreeSet::new));

  /** Every guest's name, node, tags and pool, which takes one call. */
  public record Listed() implements Query.Brief<List<ObservedGuest>> {
    @Override
    public List<ObservedGuest> answer(ClusterSession cluster, Visibility viewer) {
      return cluster.connection().observer().listed().stream()
          .filter(guest -> viewer.seesGuest(guest.vmid()))
          .toList();
    }
  }

  /** One guest as it is now, with its configuration but without snapshots. */
  public record One(int vmid) implements Query<Optional<ObservedGuest>> {
    @Override
    public Optional<ObservedGuest> answer(ClusterSession cluster, Visibility viewer) {
      return Optional.ofNullable(
          viewer.seesGuest(vmid) ? cluster.connection().observer().guest(vmid) : null);
    }
  }
}
