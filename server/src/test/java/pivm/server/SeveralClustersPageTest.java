package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.CookieManager;
import java.net.CookiePolicy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.testing.DirectApi;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.TimeSource;
import pivm.server.manager.ClusterApis;
import pivm.server.service.ClusterList;
import pivm.server.service.ClusterService;
import pivm.server.socket.ServiceSocket;
import pivm.server.socket.SocketCaller;
import pivm.server.web.PageServer;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Access;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.User;

/** One manager shows the pages of several clusters, to those who may see each. */
class SeveralClustersPageTest {
  private static final String MARA = "mara@corp";

  @TempDir Path folder;
  private final Map<String, Simulation> clusters = new TreeMap<>();
  private final HttpClient browser =
      HttpClient.newBuilder()
          .cookieHandler(new CookieManager(null, CookiePolicy.ACCEPT_ALL))
          .followRedirects(HttpClient.Redirect.NORMAL)
          .build();
  private ClusterApis desks;
  private ServiceSocket socket;
  private PageServer pages;

  @BeforeEach
  void start() throws Exception {
    desks = new ClusterApis("test", TimeSource.system());
    for (String name : List.of("berlin", "hamburg")) {
      Simulation one = Simulation.start(Simulation.Options.standard().withSpeed(100));
      clusters.put(name, one);
      declareNothing(folder.resolve(name));
      one.cluster()
          .change(cluster -> {
            cluster
                .guest(Kind.LXC, "pve-1", 100)
                .config()
                .put("net0", "name=eth0,bridge=vmbr0,ip=10.0.0.7/24,ip6=auto");
            cluster.access().addUser(MARA).password("mara");
            String path = name.equals("berlin") ? "/" : "/vms/101";
            cluster.access().grant(new Access.Entry(path, "user", MARA, "PVEAuditor", true));
          });
    }
    keep("corp", "corp");
    Path path = folder.resolve("s");
    socket = ServiceSocket.serveAll(path, "rw-------", ClusterService.class, desks::services);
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
  }

  @AfterEach
  void end() {
    pages.close();
    socket.close();
    desks.close();
    clusters.values().forEach(Simulation::close);
  }

  private static void declareNothing(Path folder) throws IOException {
    Path manifest = folder.resolve("compute/guest/proxmox_dsc_state.json");
    Files.createDirectories(manifest.resolveSibling(""));
    Files.writeString(manifest, "[]\n");
  }

  /** Has the manager look after both, with the realms that each shares. */
  private void keep(String berlin, String hamburg) {
    var places = new TreeMap<String, ClusterApis.Components>();
    clusters.forEach((name, one) -> {
      Path own = folder.resolve(name);
      Workspace workspace =
          new Workspace(
              own,
              own,
              own,
              Map.of(
                  "PIVM_ENDPOINT", DirectApi.endpoint(one),
                  "PIVM_TOKEN", one.token(),
                  "PIVM_FINGERPRINT", one.fingerprint(),
                  "PIVM_SETUP_STATE_DIR", own.resolve("state").toString()),
              Map.of(),
              _ -> {});
      places.put(
          name,
          new ClusterApis.Components(
              berlin + hamburg,
              actor ->
                  ClusterManager.open(
                      workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
              ConfiguredEndpoints.named(workspace),
              Set.of(name.equals("berlin") ? berlin : hamburg),
              () -> {},
              new GitProposals(workspace, "test", TimeSource.system())));
    });
    desks.keep(places);
  }

  private String get(String path) throws Exception {
    return browser
        .send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pages.port() + path)).build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private String login(String cluster, String user, String password) throws Exception {
    return post(
        "/clusters/" + cluster + "/login",
        "user=" + Site.encoded(user) + "&password=" + password + "&code=");
  }

  private String post(String path, String form) throws Exception {
    return browser
        .send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pages.port() + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private Simulation hamburg() {
    return Objects.requireNonNull(clusters.get("hamburg"));
  }

  private static User mara(Cluster cluster) {
    return Objects.requireNonNull(cluster.access().users().get(MARA));
  }

  @Test
  void peopleChooseAClusterAndLogInThere() throws Exception {
    assertThat(get("/"))
        .contains("2 clusters", "/clusters/berlin/", "/clusters/hamburg/", "Log in");
    assertThat(get("/clusters/berlin/")).contains("Log in to berlin");
    assertThat(login("berlin", "root@pam", "simulated"))
        .contains(
            "href=\"/clusters/berlin/guests\"",
            "src=\"/clusters/berlin/live.js\"",
            "href=\"/clusters\"")
        .doesNotContain("href=\"/guests");
    assertThat(get("/clusters/berlin/guests/101"))
        .contains("vm101", "formaction=\"/clusters/berlin/propose\"");
    // Everybody's root is another one.
    assertThat(get("/clusters/hamburg/")).contains("Log in to hamburg");
  }

  @Test
  void whoIsTheSameOnBothLogsInOnceAndMayWhatTheyMayThere() throws Exception {
    login("berlin", MARA, "mara");
    assertThat(get("/clusters/berlin/guests")).contains("ct100", "vm101");
    assertThat(get("/clusters/hamburg/guests")).contains("vm101").doesNotContain("ct100");

    String form = get("/clusters/hamburg/guests/101");
    String token = form.replaceFirst("(?s).*name=\"token\" value=\"([^\"]+)\".*", "$1");
    post("/clusters/hamburg/logout", "token=" + Site.encoded(token));
    assertThat(get("/clusters/berlin/guests")).contains("Log in to berlin");
  }

  @Test
  void anAccountThatIsDisabledThereLetsNobodyIn() throws Exception {
    hamburg().cluster().change(cluster -> mara(cluster).enabled(false));
    login("berlin", MARA, "mara");
    assertThat(get("/clusters/hamburg/guests")).contains("Log in to hamburg");
  }

  /** It could be another cluster's, which would learn it by being asked. */
  @Test
  void aTicketOfProxmoxsOwnPageIsShownToNoCluster() throws Exception {
    String ticket = hamburg().cluster().with(cluster -> cluster.access().newTicket(mara(cluster)));
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + pages.port() + "/clusters/hamburg/guests"))
            .header("Cookie", "PVEAuthCookie=" + Site.encoded(ticket))
            .build();
    try (HttpClient other = HttpClient.newHttpClient()) {
      assertThat(other.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .contains("Log in to hamburg");
    }
  }

  @Test
  void bothMustSayThatARealmIsTheSame() throws Exception {
    keep("corp", "other");
    login("berlin", MARA, "mara");
    assertThat(get("/clusters/hamburg/guests")).contains("Log in to hamburg");
  }

  @Test
  void oneThatIsAwayKeepsNobodyFromTheOthers() throws Exception {
    login("berlin", MARA, "mara");
    hamburg().close();
    assertThat(get("/clusters")).contains("berlin", "hamburg");
    assertThat(get("/clusters/berlin/guests")).contains("vm101");
  }

  /** The list doesn't wait for a cluster's first observation, so its own pages are opened first. */
  private void read(String page) throws Exception {
    for (String name : clusters.keySet()) {
      get("/clusters/" + name + page);
    }
  }

  @Test
  void oneSearchFindsWhatAPersonMaySeeInEachCluster() throws Exception {
    Files.writeString(
        folder.resolve("berlin/compute/guest/proxmox_dsc_state.json"),
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\"}]");
    keep("other", "other");
    keep("corp", "corp");
    assertThat(get("/clusters?q=ct100"))
        .contains("you are not logged in to them: berlin, hamburg")
        .doesNotContain("guests/100");
    login("berlin", MARA, "mara");
    read("/guests");

    assertThat(get("/clusters?q=VM101"))
        .contains(
            "2 guests in 2 clusters match",
            "/clusters/berlin/guests/101",
            "/clusters/hamburg/guests/101");
    assertThat(get("/clusters?q=ct100")).contains("<td>pve-1</td><td>10.0.0.7</td>");
    assertThat(get("/clusters?q="))
        .contains("7 guests in 2 clusters")
        .doesNotContain("/clusters/hamburg/guests/100");
    assertThat(get("/clusters?q=%3Cb%3E%22")).contains("No guest matches").doesNotContain("<b>\"");
  }

  @Test
  void aGuestThatHaCannotRecoverPutsItsClusterAtRisk() throws Exception {
    for (Simulation one : clusters.values()) {
      one.cluster()
          .change(cluster -> cluster.haResources().put("ct:100", new HaResource("ct:100")));
    }
    keep("other", "other");
    keep("corp", "corp");
    login("berlin", MARA, "mara");
    read("/guests");

    assertThat(get("/clusters/berlin/outages"))
        .contains(
            "If pve-1 fails, 1 guest would not come back",
            "its disk is on the local storage local-lvm",
            "/clusters/berlin/guests/100");
    assertThat(get("/clusters/hamburg/outages"))
        .contains("this requires Sys.Audit")
        .doesNotContain("ct100");
    assertThat(get("/clusters"))
        .contains("berlin is at risk.", "href=\"/clusters/berlin/outages\"", "3 nodes, 1 guest<")
        .doesNotContain("hamburg/outages");
    assertThat(get("/clusters?only=at-risk")).doesNotContain("/clusters/hamburg/");
  }

  private void awaitText(String path, String text) throws Exception {
    Site.until(() -> get(path).contains(text));
  }

  @Test
  void anOutageIsToldToThoseWhoAreNotLoggedInThere() throws Exception {
    hamburg().close();
    keep("other", "other");
    login("berlin", "root@pam", "simulated");
    awaitText("/clusters", "<h1>hamburg has been unreachable since ");
    assertThat(get("/clusters/hamburg/"))
        .contains("Log in to hamburg", "hamburg has been unreachable since ");
  }

  @Test
  void aLoginOutlastsASecondClusterAndDoesNotOpenIt() throws Exception {
    Simulation second = hamburg();
    clusters.remove("hamburg");
    keep("corp", "corp");
    clusters.put("hamburg", second);
    assertThat(post("/login", "user=root%40pam&password=simulated")).contains("Log out");
    keep("corp", "corp");
    awaitText("/clusters", "/clusters/hamburg/");
    assertThat(get("/clusters/hamburg/guests")).contains("Log in to hamburg");
    assertThat(get("/clusters/berlin/guests")).contains("vm101");
  }
}
