package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.install.NextTimers;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.memory.Run;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.SetupRecord;
import pivm.engine.report.DateText;
import pivm.engine.run.history.History;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Access;
import pivm.simulator.state.User;

/** The status summary apart from the guests: pending work and the next events. */
class StatusTest {
  private static final String NODE = "pve-1";

  @TempDir Path folder;
  private Path state;
  private Simulation simulation;
  private InProcess elsewhere;
  private InProcess node;

  @BeforeEach
  void start() throws IOException {
    state = folder.resolve("state");
    simulation = Simulation.start(Simulation.Options.standard().withGuests(0).withNodes(2));
    elsewhere =
        InProcess.in(folder)
            .with(InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", state.toString()));
    node = InProcess.in(folder).with(InProcess.onNode(simulation, folder));
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private static List<String> lines(InProcess pivm, String word) {
    InProcess.Result shown = pivm.run("status");
    assertThat(shown.exit()).as(shown.toString()).isEqualTo(ExitCode.DONE);
    String begin = "  " + word + "  ";
    return shown
        .out()
        .lines()
        .filter(line -> line.startsWith(begin))
        .map(line -> line.substring(begin.length()).strip())
        .toList();
  }

  @Test
  void aNodeIsShownAsFarAsTheTokenMayReadIt() {
    simulation
        .cluster()
        .change(all -> {
          all.access()
              .addUser("ops@pve")
              .tokens()
              .put("t", new User.Token("secret", false, 0, null));
          all.access().grant(new Access.Entry("/vms", "user", "ops@pve", "PVEAuditor", true));
          all.access().grant(new Access.Entry("/storage", "user", "ops@pve", "PVEAuditor", true));
        });
    InProcess.Result shown =
        InProcess.in(folder)
            .with(InProcess.over(simulation, "PIVM_TOKEN", "ops@pve!t=secret"))
            .run("node", "show", NODE);

    assertThat(shown.exit()).as(shown.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(shown.out()).contains("online", "local").doesNotContain("kernel");
    assertThat(shown.err()).contains("status of pve-1", "Sys.Audit");
  }

  @Test
  void aNodeWithoutRoomIsAtRiskEvenIfOvercommittingIsAccepted() {
    simulation.cluster().addGuest(Kind.QEMU, 200, NODE, "memory: 16384\n", true);
    var variables = new HashMap<>(elsewhere.environment());
    variables.putAll(
        Map.of("PIVM_RAILS_RAM_HEADROOM_PERCENT", "90", "PIVM_ACCEPTED_OVERCOMMIT", "idle"));
    InProcess tight = elsewhere.with(variables);

    assertThat(lines(tight, "At risk"))
        .singleElement()
        .asString()
        .startsWith("node pve-1")
        .endsWith("no more guests can be started on this node");
    assertThat(tight.run("status").out()).doesNotContain("No node or storage is near its limit");
  }

  private static Json.Obj json(InProcess pivm) {
    InProcess.Result shown = pivm.run("status", "--json");
    assertThat(shown.exit()).as(shown.toString()).isEqualTo(ExitCode.DONE);
    return JsonText.read(shown.out()).asObject();
  }

  @Test
  void aNetworkThatWaitsToBeConfirmedIsToldWithTheSecondsThatAreLeft() {
    assertThat(lines(node, "Open")).isEmpty();
    simulation
        .cluster()
        .change(cluster -> {
          var one = cluster.node(NODE);
          one.network().back().arm(cluster.time(), one, 90, "pivm-1");
        });
    assertThat(lines(node, "Open"))
        .singleElement()
        .satisfies(line ->
            assertThat(line)
                .matches(
                    "network of pve-1 reverts in \\d+ s unless you run: pivm network"
                        + " confirm pve-1"));
    assertThat(json(node).list("waits")).hasSize(1);
  }

  @Test
  void aNetworkThatIsOnlyWrittenAsPendingIsTold() throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.NETWORK.path()),
        "{\"nodes\": {\"pve-1\": [{\"iface\": \"vmbr5\", \"type\": \"bridge\"}]}}");
    var reads = new AtomicInteger();
    // The run is cut off once it has read what it wrote.
    simulation
        .cluster()
        .intercept((call, answer) ->
            call.path().endsWith("/network")
                    && (call.isWrite() || reads.get() > 0)
                    && reads.incrementAndGet() > 2
                ? SimResponse.empty(401, "cut off")
                : answer.apply(call));
    node.confirmed("network", "apply", "--yes");
    simulation.cluster().intercept((call, answer) -> answer.apply(call));
    assertThat(lines(node, "Open"))
        .contains(
            "network of pve-1: PIVM's pending changes have not been applied yet, but a restart would"
                + " activate them; run pivm network apply");
  }

  @Test
  void nodesWhoseUpdateDidNotEndAreToldWithWhatIsToBeTakenBackThere() throws IOException {
    // The state after an update was killed while it drained the first node.
    SafeFile.write(
        state.resolve("updates/hosts.json"),
        """
        {"nodes": {"pve-1": {"maintenance": true, "moved": [101]}}, "open": ["pve-1", "pve-2"]}
        """);
    assertThat(lines(elsewhere, "Open"))
        .containsExactly(
            "node pve-1 is left with HA maintenance, guests moved away: 101: its update did not"
                + " finish; pivm update hosts --continue",
            "node pve-2: its update did not finish; pivm update hosts --continue");
    assertThat(json(elsewhere).list("waits")).hasSize(2);
  }

  @Test
  void aRunThatGoesOnIsToldApartFromOneThatWasKilled() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 210, "hostname": "web", "memory": 512, "cores": 1,
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
          "storage": "local-lvm:4", "state": "stopped"}]
        """);
    assertThat(elsewhere.run("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    FileStore cluster = FileStores.all(state).getFirst();
    Run whole = new History(cluster).runs().getFirst();
    Path journal = cluster.folder().resolve("runs").resolve(whole.id() + ".jsonl");
    List<String> lines = Files.readAllLines(journal);
    Files.write(journal, lines.subList(0, lines.size() - 1));

    assertThat(lines(elsewhere, "Last run"))
        .singleElement()
        .satisfies(line -> assertThat(line).contains("not ended: web created"));
    assertThat(elsewhere.run("status").out()).contains("Next: pivm resume");
    try (var held = cluster.lock("apply")) {
      assertThat(held).isNotNull();
      assertThat(lines(elsewhere, "Last run"))
          .singleElement()
          .asString()
          .matches(
              "still running, since \\S+ by .*: process "
                  + ProcessHandle.current().pid()
                  + ", apply");
      assertThat(elsewhere.run("status").out()).contains("Next: pivm history " + whole.id());
    }
  }

  @Test
  void timersAreToldOnlyWherePivmIsSetUp() throws IOException {
    assertThat(lines(elsewhere, "Timers")).isEmpty();
    assertThat(json(elsewhere).get("timers")).isEqualTo(Json.Null.NULL);
    SafeFile.write(state.resolve(SetupRecord.FILE), "");
    assertThat(lines(elsewhere, "Timers")).hasSize(1);
    assertThat(json(elsewhere).get("timers").asObject().has("next")).isTrue();
    SafeFile.write(
        folder.resolve(ResourceKinds.HOST_UPDATES.path()),
        "{\"schedule\": \"every now and then\"}");
    // The line is about what is installed, whatever a folder declares.
    assertThat(lines(elsewhere, "Timers")).containsExactly("all off");
  }

  private static ScheduledJob job(String unit, String calendar) {
    return new ScheduledJob(
        unit, "", List.of(), calendar, "0", true, ScheduledJob.Confinement.READER);
  }

  @Test
  void theTimerThatRunsFirstIsToldFirst() {
    var timers =
        NextTimers.of(
            List.of(
                job("pivm-hosts", "Sun 04:00"),
                job("pivm-never", "2020-01-01"),
                job("pivm-drift", "*:5/15")),
            Instant.parse("2026-01-16T23:50:00Z"),
            ZoneOffset.UTC);
    var dates = new DateText(ZoneOffset.UTC, timers.now(), false);
    assertThat(timers.text(dates)).isEqualTo("pivm-drift Saturday 00:05, pivm-hosts Sunday 04:00");
    assertThat(JsonText.write(timers.form()))
        .isEqualTo(
            "{\"next\":[{\"unit\":\"pivm-drift\",\"at\":\"2026-01-17T00:05:00Z\",\"in\":900},"
                + "{\"unit\":\"pivm-hosts\",\"at\":\"2026-01-18T04:00:00Z\",\"in\":101400}]}");
    var off = NextTimers.of(List.of(), Instant.EPOCH, ZoneOffset.UTC);
    assertThat(off.text(dates)).isEqualTo("all off");
    assertThat(JsonText.write(off.form())).isEqualTo("{\"next\":[]}");
  }
}
