package pivm.simulator.api.guest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.Node;

/**
 * Simulates a power loss on nodes and their guests, including how HA reacts and what happens at the
 * next boot.
 */
public final class PowerLoss {
  private static final Duration WATCHDOG = Duration.ofMinutes(1);
  private static final Duration FENCING = Duration.ofMinutes(2);
  private static final Duration START = Duration.ofSeconds(20);
  private static final Set<String> KEPT_LOCKS = Set.of("create", "destroyed", "disk", "fstrim");

  private PowerLoss() {}

  /**
   * Takes a node and its guests down. If the cluster keeps its quorum, HA recovers the node's
   * resources.
   */
  public static void crash(Cluster cluster, Node node) {
    off(cluster, node);
    cluster.time().after(WATCHDOG, () -> fenceWithoutQuorum(cluster));
    cluster.time().after(FENCING, () -> recover(cluster, node));
  }

  /**
   * Starts nodes, followed by the guests that are set to start at boot and the guests that HA
   * starts.
   */
  public static void boot(Cluster cluster, List<Node> nodes) {
    nodes.forEach(node -> node.booted(cluster.time().millis()));
    cluster.changed();
    for (Guest guest : cluster.guests()) {
      if (!cluster.isQuorate()
          || guest.isRunning()
          || !nodes.contains(cluster.node(guest.node()))) {
        continue;
      }
      if ("backup".equals(guest.lock())) {
        guest.config().remove("lock");
      }
      HaResource resource = cluster.haOf(guest);
      if (resource != null && !resource.requestedState().equals("ignored")) {
        start(cluster, resource, guest, new ArrayList<>());
      } else if (guest.config().flag("onboot") && !guest.isTemplate()) {
        Power.startTask(cluster, guest, "root@pam");
      }
    }
  }

  private static void off(Cluster cluster, Node node) {
    cluster.guests().stream().filter(one -> one.node().equals(node.name())).forEach(Guest::stopped);
    node.online(false);
    cluster.changed();
  }

  /** Without quorum, a node with active HA resources resets itself, and its guests stay stopped. */
  private static void fenceWithoutQuorum(Cluster cluster) {
    if (cluster.isQuorate()) {
      return;
    }
    for (HaResource resource : cluster.haResources().values()) {
      Guest guest = HaApi.guestOf(cluster, resource.sid());
      if (guest != null && resource.requestedState().equals("started")) {
        Node node = cluster.node(guest.node());
        if (node.isOnline()) {
          off(cluster, node);
          node.booted(cluster.time().millis());
        }
      }
    }
  }

  private static void recover(Cluster cluster, Node lost) {
    if (lost.isOnline() || !cluster.isQuorate()) {
      return;
    }
    List<Runnable> starts = new ArrayList<>();
    Set<String> stopping = new HashSet<>();
    for (HaResource resource : cluster.haResources().values()) {
      Guest guest = HaApi.guestOf(cluster, resource.sid());
      boolean recovered = Set.of("started", "stopped").contains(resource.requestedState());
      if (guest == null || !recovered || !guest.node().equals(lost.name())) {
        continue;
      }
      String target = new HaChoice(cluster, stopping).node(resource.sid(), List.of());
      resource.crmState(target == null ? "recovery" : resource.requestedState());
      if (target != null) {
        if (!KEPT_LOCKS.contains(String.valueOf(guest.lock()))) {
          guest.config().remove("lock");
        }
        stopping.add(resource.sid());
        cluster.moveGuest(guest, target);
        starts.add(() -> start(cluster, resource, guest, new ArrayList<>()));
      }
    }
    starts.forEach(Runnable::run);
  }

  private static void start(Cluster cluster, HaResource resource, Guest guest, List<String> tried) {
    if (!resource.requestedState().equals("started")) {
      return;
    }
    Power.startTask(cluster, guest, "root@pam");
    cluster
        .time()
        .after(
            START,
            () -> {
              if (!guest.isRunning() && cluster.node(guest.node()).isOnline()) {
                relocate(cluster, resource, guest, tried);
              }
            });
  }

  private static void relocate(
      Cluster cluster, HaResource resource, Guest guest, List<String> tried) {
    tried.add(guest.node());
    int most = Integer.parseInt(resource.options().getOrDefault("max_relocate", "1"));
    String next =
        tried.size() > most ? null : new HaChoice(cluster, Set.of()).node(resource.sid(), tried);
    if (next == null) {
      resource.crmState("error");
    } else {
      Migration.byHa(cluster, guest, next).afterwards(() -> start(cluster, resource, guest, tried));
    }
  }
}
