package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.agent.GitAgents;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.fleet.Fleet;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.TimeSource;
import pivm.server.manager.ClusterApis;
import pivm.server.manager.SharedCluster;
import pivm.server.service.ClusterList;
import pivm.server.service.ClusterService;
import pivm.server.socket.ServiceSocket;
import pivm.server.socket.SocketCaller;
import pivm.server.web.PageServer;

/** A manager with short leases and a web page, in this process. */
final class TestManager implements AutoCloseable {
  final Fleet fleet;
  private final GitAgents agents;
  private final ManagedClusters clusters;
  private final ClusterApis apis = new ClusterApis("test", TimeSource.system(), 1);
  private @Nullable FutureTask<Boolean> running;
  private @Nullable PageServer pages;
  private @Nullable ServiceSocket socket;

  /**
   * @param reports receives each status that its agents report
   */
  TestManager(Workspace workspace, Consumer<String> reports) {
    fleet =
        new Fleet(
            workspace, Objects.requireNonNull(Stores.database(workspace)), Duration.ofSeconds(3));
    clusters = new ManagedClusters(workspace);
    agents =
        new GitAgents(
            clusters::all,
            new GitAgents.Listener() {
              @Override
              public void onStatus(ManagedCluster cluster, SyncStatus status) {
                reports.accept(cluster.sentence(status.sentence()));
              }

              @Override
              public RunEventListener events(ManagedCluster cluster) {
                return RunEventListener.none();
              }
            },
            () -> {},
            "test",
            false);
  }

  TestManager start() {
    running =
        new FutureTask<>(() -> {
          agents.run(fleet, clusters, "");
          return true;
        });
    Thread.ofPlatform().start(running);
    return this;
  }

  /** Serves the page, with room for one cluster in memory, and returns its port. */
  int serve(Path path) throws Exception {
    var places = new TreeMap<String, ClusterApis.Components>();
    for (ManagedCluster one : clusters.all()) {
      places.put(
          one.name(),
          new ClusterApis.Components(
              "",
              actor ->
                  ClusterManager.open(
                      FollowedManifests.of(one).shown(),
                      new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
              ConfiguredEndpoints.named(one.settings()),
              Set.of(),
              () -> {},
              new GitProposals(one.settings(), "test", TimeSource.system()),
              new SharedCluster(fleet, one)));
    }
    apis.keep(places);
    socket = ServiceSocket.serveAll(path, "rw-------", ClusterService.class, apis::services);
    pages =
        PageServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            null,
            Set.of(),
            new ClusterList() {
              @Override
              public List<String> names() {
                return SocketCaller.names(path);
              }

              @Override
              public ClusterService of(String name) {
                return SocketCaller.of(path, ClusterService.class, name);
              }
            },
            null);
    return pages.port();
  }

  @Override
  public void close() {
    agents.end();
    try (fleet;
        apis;
        var _ = socket;
        var _ = pages) {
      assertThat(running).succeedsWithin(Duration.ofMinutes(1));
    }
  }
}
