package pivm.engine.answers.cluster;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.LoadReader;
import pivm.engine.observe.MoveReading;
import pivm.engine.observe.NodeDefaultsReading;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.trouble.NodeLog;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.NetworkParts;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.RebalancingMove;
import pivm.engine.run.history.NodeOutages;
import pivm.engine.run.workers.network.StagedStore;
import pivm.engine.run.workers.network.UnfinishedNetworkChange;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.NodeDns;
import pivm.proxmox.NodeStatus;
import pivm.proxmox.Proxmox;

/**
 * Describes nodes. Each part takes calls, so only those asked for are read.
 *
 * @param names must be in the inventory
 */
public record NodeQuery(Inventory seen, Collection<String> names, Set<Part> parts)
    implements Query<List<NodeReport>> {
  public enum Part {
    /** The load of the last hour. */
    HOUR,
    /** The load of the last day, and the tasks that strain disks now. */
    DAY,
    WEEK,
    MONTH,
    STATUS,
    STORAGES,
    INTERFACES,
    NAME_SERVERS
  }

  public NodeQuery(Inventory seen, Collection<String> names, Part... parts) {
    this(seen, names, Set.of(parts));
  }

  @Override
  public List<NodeReport> answer(ClusterSession cluster, Visibility viewer) {
    Inventory detailed =
        parts.contains(Part.STORAGES)
            ? cluster.connection().observer().details(seen, PlanningNeeds.room(names))
            : seen;
    RailPolicy policy = cluster.workspace().settings().railPolicy();
    return ParallelReads.mapSlow(
        List.copyOf(names),
        name -> read(name, detailed, cluster.connection().proxmox(), policy, viewer));
  }

  private NodeReport read(
      String name, Inventory detailed, Proxmox proxmox, RailPolicy policy, Visibility viewer) {
    Set<Part> wanted = seen.online(name) && viewer.seesFigures(name) ? parts : Set.of();
    NodeMemory.Known memory = viewer.seesFigures(name) ? NodeMemory.of(seen, name).known() : null;
    var loads = new LoadReader(proxmox);
    List<UnreadPart> unread = new ArrayList<>();
    return new NodeReport(
        Objects.requireNonNull(seen.node(name)),
        seen.cluster().isOutOfService(name),
        memory,
        memory == null ? 0 : memory.promised(policy.ramBasis()),
        memory == null ? 0 : RebalancingMove.room(memory, policy),
        seen.guests().values().stream()
            .filter(one -> one.node().equals(name) && viewer.seesGuest(one.vmid()))
            .toList(),
        wanted.contains(Part.DAY)
            ? seenBy(loads.node(name), viewer)
            : wanted.contains(Part.HOUR) ? loads.pressure(name, "hour") : null,
        detailed.storages().values().stream()
            .filter(one ->
                parts.contains(Part.STORAGES)
                    && one.onNode(name)
                    && viewer.rights().listsStorage(one.id()))
            .map(one -> StoragePlace.of(one, name))
            .toList(),
        wanted.contains(Part.WEEK) ? loads.weekOfNode(name) : null,
        wanted.contains(Part.MONTH) && memory != null
            ? loads.weeksOfNode(name, memory.total())
            : null,
        wanted.contains(Part.STATUS)
            ? orNull("status of " + name, unread, () -> NodeStatus.read(proxmox, name))
            : null,
        wanted.contains(Part.INTERFACES)
            ? orNull("interfaces of " + name, unread, () -> InterfaceEntry.read(proxmox, name))
            : null,
        wanted.contains(Part.NAME_SERVERS)
            ? Reading.attempt(() -> NodeDns.read(proxmox, name).servers())
                .orReport("name servers of " + name, unread::add, List.of())
            : List.of(),
        unread);
  }

  private static <T> @Nullable T orNull(String subject, List<UnreadPart> unread, Supplier<T> read) {
    return Reading.attempt(read)
        .map(Optional::of)
        .orReport(subject, unread::add, Optional.empty())
        .orElse(null);
  }

  /** Tasks name their guests. */
  public static NodeLoad seenBy(NodeLoad load, Visibility viewer) {
    return new NodeLoad(
        load.node(),
        load.series(),
        load.tasks().stream()
            .filter(task -> task.id().isEmpty() || viewer.seesGuest(task.vmid()))
            .toList(),
        load.unread());
  }

  /** Suggests a migration from a full node. */
  public record Relief(Inventory seen) implements Query<Optional<RebalancingMove>> {
    @Override
    public Optional<RebalancingMove> answer(ClusterSession cluster, Visibility viewer) {
      return Optional.ofNullable(
              MoveReading.relief(
                  cluster.connection().observer(),
                  seen,
                  cluster.workspace().settings().railPolicy()))
          .filter(move -> viewer.seesGuest(move.guest().vmid()));
    }
  }

  /**
   * Reads the end of a node's system log.
   *
   * @param asker the viewer's name, for the command that grants what is missing
   */
  public record Log(Inventory seen, NodeLog.Query filter, @Nullable String asker)
      implements Query<NodeLog.Excerpt> {
    @Override
    public NodeLog.Excerpt answer(ClusterSession cluster, Visibility viewer) {
      seen.nodes().keySet().stream()
          .filter(filter.node()::equalsIgnoreCase)
          .forEach(node -> NodeLog.requireRights(asker, viewer.rights(), node));
      return new NodeLog(cluster.connection().proxmox(), seen, cluster.connection().user())
          .read(filter);
    }
  }

  /** The seconds until each node reverts a change to its network that nobody has confirmed. */
  public static final Query<Map<String, Integer>> UNCONFIRMED =
      (cluster, viewer) -> {
        NetworkParts parts = cluster.parts().networks();
        var open = new LinkedHashMap<String, Integer>();
        for (var one :
            UnfinishedNetworkChange.findAll(
                parts.networks(), parts.store(), parts.back(), cluster.context().shell(), null)) {
          if (one.applied() && one.left() != null && viewer.seesFigures(one.node())) {
            open.put(one.node(), one.left());
          }
        }
        return open;
      };

  /** False if the records show that {@link #UNCONFIRMED} would find nothing. */
  public static final RecordQuery<Boolean> STAGED =
      (store, _) -> !new StagedStore(store).nodes().isEmpty();

  /** When each offline node was first seen so. Asking records it. */
  public static RecordQuery<Map<String, Instant>> offlineSince(Inventory seen, Instant now) {
    return (store, _) -> NodeOutages.seen(store, seen, now);
  }

  /** The time zones of the online nodes. */
  public record Zones(Inventory seen) implements Query<Collection<ZoneId>> {
    @Override
    public Collection<ZoneId> answer(ClusterSession cluster, Visibility viewer) {
      return NodeDefaultsReading.zones(cluster.connection().proxmox(), seen);
    }
  }
}
