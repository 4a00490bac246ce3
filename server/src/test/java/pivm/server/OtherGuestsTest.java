package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.action.Action;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.json.Json;
import pivm.server.web.PageServer;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Access;
import pivm.simulator.state.Pool;

/**
 * A user with rights on one guest learns nothing about any other. Everything about the others
 * contains a marker, which is then looked for on every page that the router knows.
 */
@Tag("long")
class OtherGuestsTest {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String ENTRY =
      "{\"type\": \"lxc\", \"vmid\": %d, \"hostname\": \"%s\", \"template\": \"%s\"%s}";

  /** The network of the other guests' addresses. */
  private static final String NETWORK = "10.77.";

  @TempDir Path folder;

  private final long seed = Long.getLong("pivm.seed", 20_261_226L);
  private final Random random = new Random(seed);
  private final String marker = "zq" + Integer.toString(random.nextInt(1 << 20, 1 << 24), 36);

  /** The user's guest, four other guests, one that is only declared, and a VMID that is unused. */
  private final List<Integer> vmids =
      random.ints(700_000, 800_000).distinct().limit(7).boxed().toList();

  private final int own = vmids.getFirst();
  private final Pattern secret =
      Pattern.compile(
          marker
              + "|"
              + Pattern.quote(NETWORK)
              + "|(?<![0-9a-f])(?:"
              + String.join("|", vmids.subList(1, 6).stream().map(String::valueOf).toList())
              + ")(?![0-9a-f])");

  private final Set<String> leaks = new TreeSet<>();
  private final Set<String> runs = new TreeSet<>();
  private final Set<String> proposals = new TreeSet<>();

  private final List<String> plans = new ArrayList<>();
  private List<String> tasks = List.of();

  @Test
  @Timeout(600)
  void noPageEventOrErrorTellsOfThem() throws Exception {
    System.out.println("seed " + seed);
    var options = Simulation.Options.standard().withGuests(0).withSpeed(1000);
    try (var site = new Site(folder, entries(512, "running", ""), options, false);
        var stream =
            new Socket(InetAddress.getLoopbackAddress(), URI.create(site.address()).getPort())) {
      plant(site);
      git("init", "-q", "-b", "main");
      commit("Import " + marker);
      Visitor root = site.root();
      Visitor owner = user(site, "mara", Set.of());
      // This user may also look at everything that isn't a guest.
      Visitor admin =
          user(
              site,
              "jonas",
              Set.of("Sys.Audit", "Sys.Modify", "Datastore.Audit", "Pool.Audit", "SDN.Audit"));
      String listen =
          "GET /events HTTP/1.1\r\nHost: 127.0.0.1:"
              + stream.getPort()
              + "\r\nCookie: "
              + owner.cookie()
              + "\r\n\r\n";
      stream.getOutputStream().write(listen.getBytes(StandardCharsets.UTF_8));

      site.declare(entries(640, "running", ""));
      String commit = commit("More memory for mine and the " + marker + "s");
      site.applyUnattended(new Actor.Commit(commit, List.of()));
      site.declare(entries(640, "absent", ""));
      commit = commit("Retire " + name(3));
      site.lookAnew();
      findRuns(root);
      crawl("after a commit's run", owner, admin);

      String token = root.form("/");
      String moving = own + "," + vmids.get(1) + "," + vmids.get(2) + "&stay=" + vmids.get(3);
      HttpResponse<String> begun = root.post("/nodes/pve-1/empty", token + "&moving=" + moving);
      assertThat(begun.statusCode()).as(begun.body()).isEqualTo(303);
      for (Visitor user : List.of(owner, admin)) {
        check("during a maintenance", "/run", user.get("/run").body());
      }
      site.awaitIdle();

      site.follow(folder, commit);
      String edit = "&what=set&f.memory=768&was.memory=640&of=";
      assertThat(
              root.post("/propose", token + edit + vmids.get(1) + "&title=" + marker).statusCode())
          .isEqualTo(303);
      site.simulation
          .cluster()
          .change(cluster -> cluster.guests().forEach(one -> one.config().put("memory", "700")));
      for (int vmid : List.of(own, vmids.get(2))) {
        plans.add(site.plannedByAssistant(moreCores(vmid)));
      }
      assertThat(owner.post("/propose", owner.form("/") + edit + own).statusCode()).isEqualTo(303);
      Pattern.compile("href=\"/proposals/(\\w+)")
          .matcher(root.get("/proposals").body())
          .results()
          .forEach(one -> proposals.add(one.group(1)));
      assertThat(proposals).hasSize(2);
      refuse(site);
      site.lookAnew();
      assertThat(root.get("/").body()).contains("Commit “Fix " + marker);
      findRuns(root);
      crawl("after a maintenance, with drift and a refused commit", owner, admin);
      assertThat(owner.get("/plans/" + plans.getFirst()).body()).contains("cores");
      actions(owner, own, "");
      actions(admin, own, vmids.get(1), "pve-1");
      assertThat(checkedPreview(owner, edit)).contains("768 MiB", "Open proposal");
      assertThat(root.get("/guests/" + own).body()).contains("vzdump-lxc-" + own);
      for (Visitor user : List.of(owner, admin)) {
        for (String page :
            List.of("/guests/" + own, "/storages/local", "/plan?do=restore&of=" + own)) {
          assertThat(user.get(page).body()).as(page).doesNotContain("vzdump-");
        }
      }

      String broken = entries(640, "absent", ", \"restart\": \"" + marker + "\"");
      site.declare(broken);
      String brokenCommit = commit("Break " + marker);
      site.declare(entries(640, "absent", ""));
      assertThat(preview(root, edit)).contains("restart is &#39;" + marker);
      assertThat(checkedPreview(owner, edit)).contains("The manifests have an error");
      assertThat(checkedPreview(owner, edit.replace("768", "much")))
          .contains("memory is &#39;much");

      InputStream sent = stream.getInputStream();
      String events = new String(sent.readNBytes(sent.available()), StandardCharsets.UTF_8);
      assertThat(events).contains("data:");
      check("in the events", "/events", events);

      site.declare(broken);
      site.follow(folder, brokenCommit);
      assertThat(root.get("/plan").body()).contains("restart is &#39;" + marker);
      assertThat(owner.get("/plan").body()).contains("The manifests have an error");
      crawl("with a broken manifest", owner);

      assertThat(leaks).as("seed %d", seed).isEmpty();
    }
  }

  private String name(int index) {
    return index == 0 ? "mine" : marker + "-" + index;
  }

  /** The user's guest needs one guest, and is needed by another. The fourth is undeclared. */
  private String entries(int memory, String third, String more) {
    String usual = ", \"state\": \"running\", \"memory\": " + memory;
    return String.join(
        ",\n",
        ENTRY.formatted(own, name(0), "EXISTING", usual + ", \"needs\": [" + vmids.get(1) + "]"),
        ENTRY.formatted(vmids.get(1), name(1), "EXISTING", usual + more),
        ENTRY.formatted(vmids.get(2), name(2), "EXISTING", usual + ", \"needs\": [" + own + "]"),
        ENTRY.formatted(vmids.get(3), name(3), "EXISTING", ", \"state\": \"" + third + "\""),
        ENTRY.formatted(vmids.get(5), name(5), "local:vztmpl/" + marker + ".tar.zst", ""));
  }

  private void plant(Site site) {
    var cluster = site.simulation.cluster();
    for (int i = 0; i < 5; i++) {
      int vmid = vmids.get(i);
      String word = i == 0 ? "mine" : marker;
      String config =
          """
          arch: amd64
          hostname: %s
          memory: 512
          net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:0%d,ip=%s0.%d/24,type=veth
          ostype: debian
          rootfs: local-lvm:vm-%d-disk-0,size=1G
          tags: %s
          unprivileged: 1
          """
              .formatted(name(i), i, i == 0 ? "10.1." : NETWORK, i + 1, vmid, word);
      String snapshot = "\n[" + word + "]\n" + config + "snaptime: 1790000000\n";
      cluster.addGuest(
          Kind.LXC,
          vmid,
          i == 4 ? "pve-2" : "pve-1",
          "#" + word + "\n" + config + (i >= 3 ? snapshot : ""),
          true);
      cluster.addBackup(vmid, "local", Duration.ofHours(3));
    }
    List<Integer> existing = vmids.subList(0, 5);
    String members = String.join(",", existing.stream().map(String::valueOf).toList());
    cluster.change(all -> {
      all.pools().computeIfAbsent("shared", _ -> new Pool()).guests().addAll(existing);
      all.backupJobs()
          .put(
              "nightly",
              new TreeMap<>(Map.of("schedule", "02:00", "storage", "local", "vmid", members)));
      all.statistics().update();
    });
  }

  private Visitor user(Site site, String name, Set<String> elsewhere) throws Exception {
    String user = name + "@pve";
    site.simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser(user).password(name);
          cluster.access().roles().put(name, elsewhere);
          cluster.access().grant(new Access.Entry("/", "user", user, name, true));
          cluster.access().grant(new Access.Entry("/vms/" + own, "user", user, "PVEVMAdmin", true));
        });
    var visitor = new Visitor(site);
    assertThat(visitor.login(user, name).statusCode()).isEqualTo(303);
    return visitor;
  }

  private static String moreCores(int vmid) {
    return "{\"changes\": [{\"action\": \"change\", \"kind\": \"guest\", \"id\": \"%d\", \"set\": [\"cores=3\"]}]}"
        .formatted(vmid);
  }

  /** Records what the agent says about a commit with an error in another guest's entry. */
  private void refuse(Site site) throws InterruptedException {
    String error =
        MANIFEST + ":2:9: lxc " + vmids.get(1) + " " + name(1) + ": " + NETWORK + "0.300";
    Json.Obj status =
        Json.object()
            .put("state", "REFUSED")
            .put("sentence", "Commit “Fix " + marker + "s” was not applied: " + error)
            .put("details", Json.array(List.of(Json.of(error))))
            .build();
    var caller = new ManagerCaller(new Actor.Timer("test"), "test", NetworkConfirmation.NOBODY);
    try (ClusterManager manager = ClusterManager.open(site.workspace(Map.of()), caller)) {
      manager.context().store().change("gitops", all -> all.asObject().with("status", status));
    }
  }

  private void findRuns(Visitor root) throws Exception {
    tasks =
        Pattern.compile("href=\"/tasks/(\\w+)")
            .matcher(root.get("/tasks").body())
            .results()
            .map(one -> one.group(1))
            .limit(3)
            .toList();
    String history = root.get("/history").body();
    assertThat(history).containsPattern(secret);
    Pattern.compile("href=\"/run/([\\w-]+)\"")
        .matcher(history)
        .results()
        .forEach(run -> runs.add(run.group(1)));
  }

  private void crawl(String when, Visitor... users) throws Exception {
    List<String> paths = new ArrayList<>();
    for (String page : PageServer.pages()) {
      Matcher place = Pattern.compile("\\{(\\w+)}").matcher(page);
      if (place.find()) {
        values(place.group(1)).forEach(value -> paths.add(page.replace(place.group(), value)));
      } else {
        paths.add(page);
      }
    }
    paths.addAll(
        List.of(
            "/guests?q=zq",
            "/guests?q=10.7",
            "/guests?q=7",
            "/guests?q=pool:shared",
            "/guests?q=job:nightly",
            "/guests/selected?of=" + own + "," + vmids.get(2),
            "/history?q=zq",
            "/datacenter/edit?kind=replication-jobs",
            "/datacenter/edit?kind=permissions",
            "/guests?sort=load",
            "/firewall?from=guests",
            "/firewall?from=10.0.0.0/8&to=mine",
            "/datacenter/edit?kind=backup-jobs&id=nightly",
            "/datacenter/edit?kind=pools&id=shared"));
    runs.forEach(run -> paths.add("/plan?do=undo&of=" + run));
    for (Visitor user : users) {
      for (String path : paths) {
        visit(when, user, path);
      }
    }
  }

  private List<String> values(String placeholder) {
    return switch (placeholder) {
      case "vmid" -> List.of("" + own, "" + vmids.get(1));
      case "node" -> List.of("pve-1", "pve-2");
      case "storage" -> List.of("local", "local-lvm");
      case "run" -> List.copyOf(runs);
      case "plan" -> plans;
      case "task" -> tasks;
      case "proposal" -> List.copyOf(proposals);
      case "kind" -> List.of("storages", "pools", "backup-jobs");
      default -> throw new IllegalArgumentException("add values for {" + placeholder + "}");
    };
  }

  private String preview(Visitor user, String edit) throws Exception {
    return user.post("/guests/" + own + "/edit", user.form("/") + edit + own)
        .body()
        .replaceFirst("(?s).*>Preview<", "");
  }

  private String checkedPreview(Visitor user, String edit) throws Exception {
    String preview = preview(user, edit);
    check("in a preview", edit, preview);
    return preview;
  }

  /** Asks for the plan of every action. */
  private void actions(Visitor user, Object... targets) throws Exception {
    for (Action action : Action.values()) {
      String word = action.word();

      for (Object target : targets) {
        visit("in an action's plan", user, "/plan?do=" + word + "&of=" + target);
      }
    }
  }

  /** A page about another guest repeats its VMID, and must be that of an unused VMID. */
  private void visit(String when, Visitor user, String path) throws Exception {
    String other = "" + vmids.get(1);
    HttpResponse<String> answer = user.get(path);
    if (path.contains(other)) {
      String unused = "" + vmids.getLast();
      assertThat(answer.statusCode())
          .as(path)
          .isEqualTo(user.get(path.replace(other, unused)).statusCode());
    }
    check(when, path, path.contains(other) ? answer.body().replace(other, "") : answer.body());
  }

  private void check(String when, String path, String text) {
    Matcher found = secret.matcher(text);
    if (found.find()) {
      String around =
          text.substring(
              Math.max(0, found.start() - 80), Math.min(text.length(), found.end() + 40));
      leaks.add(when + ", " + path + ": " + around);
    }
  }

  private String commit(String title) throws Exception {
    git("add", MANIFEST);
    git("commit", "-qm", title);
    return git("rev-parse", "HEAD");
  }

  private String git(String... words) throws Exception {
    var command =
        new ArrayList<>(List.of("git", "-c", "user.name=Anna", "-c", "user.email=a@example.org"));
    command.addAll(List.of(words));
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said.strip();
  }
}
