package pivm.assistant;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.assistant.ClientTokens;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.TimeSource;
import pivm.server.manager.ClusterApi;
import pivm.server.manager.assistant.AssistantApi;
import pivm.server.service.AssistantService;
import pivm.server.service.ClusterList;
import pivm.server.service.ClusterService;
import pivm.server.socket.ServiceSocket;
import pivm.server.socket.SocketCaller;
import pivm.server.web.PageServer;

/** Both halves of a server that AI clients speak to, with the page beside them. */
final class TestServer implements AutoCloseable {
  private final Map<String, ClusterApi> pages = new TreeMap<>();
  private final AssistantApi tools = new AssistantApi("test");
  private final Map<String, AssistantApi.Site> sites = new HashMap<>();
  private final ServiceSocket toPages;
  private final ServiceSocket toTools;
  private final PageServer server;
  private final Map<String, Place> clusters;

  TestServer(Place place) throws Exception {
    this(place.folder, Map.of("", place));
  }

  /**
   * @param clusters by their names; the only one has none
   */
  TestServer(Path folder, Map<String, Place> clusters) throws Exception {
    this.clusters = new TreeMap<>(clusters);
    clusters.forEach((name, place) -> {
      sites.put(name, new AssistantApi.Site("", place.workspace()));
      pages.put(
          name,
          new ClusterApi(
              actor ->
                  ClusterManager.open(
                      place.workspace(),
                      new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
              ConfiguredEndpoints.named(place.workspace()),
              "test",
              TimeSource.system()));
    });
    tools.keep(sites);
    Path ofPages = folder.resolve("p");
    Path ofTools = folder.resolve("a");
    toPages =
        ServiceSocket.serveAll(
            ofPages, "rw-------", ClusterService.class, () -> new TreeMap<>(pages));
    toTools = ServiceSocket.serveAll(ofTools, "rw-------", AssistantService.class, tools::services);
    server =
        PageServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            null,
            Set.of(),
            new ClusterList() {
              @Override
              public List<String> names() {
                return List.copyOf(pages.keySet());
              }

              @Override
              public ClusterService of(String name) {
                return SocketCaller.of(ofPages, ClusterService.class, name);
              }
            },
            name -> SocketCaller.of(ofTools, AssistantService.class, name));
  }

  /** Starts what is due, and waits for its end. */
  void runScheduled() throws InterruptedException {
    for (ClusterApi page : pages.values()) {
      page.checkSchedule();
      while (page.isApplying()) {
        TimeSource.system().sleep(Duration.ofMillis(20));
      }
    }
  }

  /** Nobody looks after a cluster any more. */
  void leave(String cluster) {
    sites.remove(cluster);
    tools.keep(sites);
  }

  /** Only the process that listens is left. */
  void killManager() {
    toPages.close();
    toTools.close();
  }

  String root() {
    return "http://127.0.0.1:" + server.port();
  }

  String address() {
    return root() + "/mcp";
  }

  /** One that a person makes for a client. */
  String token(String user, Duration time) {
    return token("", user, time);
  }

  String token(String cluster, String user, Duration time) {
    return token(cluster, "gemini", user, time);
  }

  String token(String cluster, String client, String user, Duration time) {
    var person = new ManagerCaller(new Actor.Human("mara"), "test", NetworkConfirmation.NOBODY);
    Place place = clusters.getOrDefault(cluster, clusters.values().iterator().next());
    try (ClusterManager manager = ClusterManager.open(place.workspace(), person)) {
      return new ClientTokens(manager.context().store())
          .give(client, user, person.actor(), TimeSource.system().now().plus(time));
    }
  }

  @Override
  public void close() {
    server.close();
    toPages.close();
    toTools.close();
    tools.close();
    pages.values().forEach(ClusterApi::close);
  }
}
