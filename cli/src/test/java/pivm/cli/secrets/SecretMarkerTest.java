package pivm.cli.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.server.manager.ClusterApi;
import pivm.server.service.DatacenterView;
import pivm.server.service.PageRequest;
import pivm.server.socket.Asker;
import pivm.server.web.PageServer;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.ApiError;

/** Plants a marker in every secret field of every row, and finds it only in Proxmox. */
class SecretMarkerTest extends CollectionsFixture {
  private static final String MARKER = "marker-of-a-secret";

  /** The marker, and its Base64 at each of the three offsets. */
  private static final List<String> FORMS =
      Stream.concat(
              Stream.of(MARKER),
              Stream.of(0, 1, 2).map(at -> SecretForm.base64(MARKER.substring(at, at + 12))))
          .toList();

  private static final Map<String, String> SECRETS =
      Map.of(
          "TEXT",
          MARKER,
          "LOGIN",
          "user:" + MARKER,
          "LINES",
          "KEY=" + MARKER,
          "JSON",
          "{\"kdf\": null, \"data\": \""
              + MARKER
              + "\", \"fingerprint\": \""
              + "1a:".repeat(31)
              + "1a\"}",
          "PEM",
          "-----BEGIN " + MARKER);

  private static final List<List<String>> OBJECTS =
      """
      storage pbs type=pbs server=a datastore=b username=c@pbs password=env:TEXT encryption-key=env:JSON master-pubkey=env:PEM
      datacenter-options http_proxy=http://a.example:3128 http_proxy_login=env:LOGIN
      storage far type=rbd monhost=10.0.0.1 keyring=env:LINES
      metric-server flux type=influxdb server=a port=1 influxdbproto=https token=env:TEXT
      metric-server otel type=opentelemetry server=a port=1 otel-headers=env:JSON
      notification-target mail type=smtp server=a from-address=a@b.org mailto=a@b.org username=c password=env:TEXT
      notification-target push type=gotify server=https://a.example token=env:TEXT
      notification-target hook type=webhook url=https://a.example method=post secret.one=env:TEXT secret.two=env:LINES
      sdn-ipam ipam type=phpipam url=https://a.example section=1 token=env:TEXT
      sdn-dns-server names type=powerdns url=https://a.example key=env:TEXT
      realm corp type=ad domain=a.example server1=a bind_dn=cn=r password=env:TEXT
      realm sso type=openid issuer-url=https://a.example client-id=c client-key=env:TEXT
      user eva@pve password=env:TEXT
      node-file pve-1/etc/login content=env:TEXT
      node-mount pve-1/mnt/scans share=//nas/scans username=me password=env:TEXT
      acme-account ca contact=a@b.org directory=https://a.example eab-kid=k eab-hmac-key=env:TEXT
      acme-plugin dns type=dns api=cf data=env:LINES
      """
          .lines()
          .map(line -> List.of(line.split(" ", -1)))
          .toList();

  private static final List<ClusterCollection> ROWS =
      ClusterCollections.ALL.stream().filter(row -> !row.secrets().isEmpty()).toList();

  private final List<String> shown = new ArrayList<>();

  @Test
  void everySecretFieldHasASample() {
    for (ClusterCollection row : ROWS) {
      assertThat(
              OBJECTS.stream()
                  .filter(words -> words.getFirst().equals(ResourceKinds.of(row).command()))
                  .flatMap(List::stream)
                  .map(word -> word.replaceFirst("[.=].*", "")))
          .as(row.word())
          .containsAll(row.secrets().keySet());
    }
  }

  @Test
  void nobodyIsShownTheMarker() throws Exception {
    var environment = new HashMap<>(InProcess.onNode(simulation, folder));
    environment.putAll(SECRETS);
    InProcess root = here().with(environment);
    logArguments();
    for (List<String> words : OBJECTS) {
      var line = new ArrayList<>(words);
      line.add(1, isOnly(words) ? "set" : "add");
      done(root.run(line.toArray(String[]::new)));
    }
    for (String option : List.of("--json", "--markdown", "--commands")) {
      done(root.run("plan", option));
    }
    askPageAndAssistant(environment);

    var refusing = new AtomicBoolean(true);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          String sent = request.parameters().toString();
          return refusing.get() && FORMS.stream().anyMatch(sent::contains)
              ? SimResponse.error(ApiError.die("can't use " + sent))
              : answer.apply(request);
        });
    shown.add(root.confirmed("apply", "--yes").toString());
    assertThat(shown.getLast()).contains("(hidden)");
    refusing.set(false);
    done(root.confirmed("apply", "--yes"));
    done(root.run("plan", "--detailed-exitcode"));
    done(root.run("history", "--json"));
    for (List<String> words : OBJECTS) {
      done(
          isOnly(words)
              ? root.run(words.getFirst(), "show")
              : root.run(words.getFirst(), "show", words.get(1), "--json"));
    }
    askPageAndAssistant(environment);
    assertThat(shown.getLast()).contains(OBJECTS.getLast().get(1));

    for (ClusterCollection row : ROWS) {
      Files.deleteIfExists(folder.resolve(row.manifest()));
    }
    done(root.run("import", "cluster/", "--print"));
    done(root.run("secret", "init"));
    done(root.run("import", "cluster/"));
    done(root.run("plan", "--detailed-exitcode"));

    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file :
          files
              .filter(Files::isRegularFile)
              .filter(one ->
                  !one.startsWith(folder.resolve("pve"))
                      || one.startsWith(folder.resolve("pve/priv/pivm")))
              .toList()) {
        shown.add(file + Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    assertThat(folder.resolve("arguments")).content().contains("/storage");
    shown.forEach(text -> assertThat(text).doesNotContain(FORMS));
  }

  private static boolean isOnly(List<String> words) {
    return words.get(1).contains("=");
  }

  private void done(InProcess.Result result) {
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    shown.add(result.toString());
  }

  /** Makes the node's commands record what other processes see of them. */
  private void logArguments() throws IOException {
    for (String command : List.of("bin/pvesh", "bin/pvesm", "bin/sh")) {
      List<String> lines = new ArrayList<>(Files.readAllLines(folder.resolve(command)));
      lines.add(
          1,
          "open SEEN, '/proc/self/cmdline'; open LOG, '>>"
              + folder.resolve("arguments")
              + "'; print LOG <SEEN>; close LOG;");
      Files.write(folder.resolve(command), lines);
    }
  }

  private void askPageAndAssistant(Map<String, String> environment) throws Exception {
    var workspace = new Workspace(folder, folder, folder, environment, Map.of(), shown::add);
    var api = new Workspace(folder, folder, folder, here().environment(), Map.of(), shown::add);
    try (var page =
            new ClusterApi(
                actor ->
                    ClusterManager.open(
                        workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
                ConfiguredEndpoints.named(api),
                "test",
                TimeSource.system());
        var assistant = new AssistantTools(workspace, "test", TimeSource.system())) {
      var visitor = Objects.requireNonNull(page.login("root@pam", "simulated", "").visitor());
      shown.add(page.plans().plan(visitor, PageRequest.ALL).toString());
      ROWS.forEach(row ->
          shown.add(new Asker(page, visitor).ask(DatacenterView.class, row.word()).toString()));
      readHtml(page);
      for (List<String> words : OBJECTS) {
        shown.add(
            assistant
                .call(
                    "gemini-cli",
                    "show_infrastructure",
                    Json.object()
                        .put("kind", words.getFirst().replace('-', '_'))
                        .putIfPresent("id", isOnly(words) ? null : words.get(1))
                        .build())
                .text());
      }
    }
  }

  private void readHtml(ClusterApi service) throws Exception {
    var paths = new LinkedHashSet<>(List.of("/", "/plan", "/run", "/history", "/datacenter"));
    for (ClusterCollection row : ROWS) {
      paths.add("/datacenter/" + row.family().word());
      OBJECTS.stream()
          .filter(words -> words.getFirst().equals(ResourceKinds.of(row).command()))
          .map(words -> isOnly(words) ? row.example().split(" ", 2)[0] : words.get(1))
          .forEach(id -> paths.add("/datacenter/edit?kind=" + row.word() + "&id=" + id));
    }
    try (var server =
            PageServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                Set.of(),
                service);
        var browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build()) {
      URI site = URI.create("http://127.0.0.1:" + server.port());
      browser.send(
          HttpRequest.newBuilder(site.resolve("/login"))
              .header("Content-Type", "application/x-www-form-urlencoded")
              .POST(HttpRequest.BodyPublishers.ofString("user=root@pam&password=simulated"))
              .build(),
          HttpResponse.BodyHandlers.discarding());
      var html = new StringBuilder();
      for (String path : paths) {
        HttpResponse<String> page =
            browser.send(
                HttpRequest.newBuilder(site.resolve(path)).build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(page.statusCode()).as(path).isEqualTo(200);
        html.append(page.body());
      }
      assertThat(html).contains("value=\"c@pbs\"", "value=\"http://a.example:3128\"");
      shown.add(html.toString());
    }
  }
}
