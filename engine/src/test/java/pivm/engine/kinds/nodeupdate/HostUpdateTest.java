package pivm.engine.kinds.nodeupdate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manager.pipeline.Pipeline;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanApplier;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.plan.HostOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.report.DateText;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PlanReport;
import pivm.engine.report.PlanText;
import pivm.engine.report.ScreenStyle;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.Node;
import pivm.simulator.state.SimulatedTime;

/** Updates the nodes of a simulated cluster one after the other. */
class HostUpdateTest {
  private static final String AGREED = "{\"reboot\": \"if-required\"}";

  @TempDir Path folder;
  private SimulatedCluster cluster = cluster("pve-01", "pve-02", "pve-03");
  private SimulatedNodes nodes = new SimulatedNodes(cluster);
  private SimulatedProxmox proxmox = new SimulatedProxmox(cluster, null);
  private WindowState window = WindowState.NONE;
  private StayingGuests chosen = StayingGuests.NONE;

  private static SimulatedCluster cluster(String... names) {
    var builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T04:00:00Z")))
            .nodes(names)
            .hardware(16, 64L << 30);
    guest(builder, 201, names[0]);
    guest(builder, 202, names[names.length - 1]);
    SimulatedCluster made = builder.build();
    made.advance(Duration.ofSeconds(15));
    return made;
  }

  private static void guest(SimulatedCluster.Builder builder, int vmid, String node) {
    builder.guest(
        Kind.QEMU,
        vmid,
        node,
        """
        boot: order=scsi0
        memory: 2048
        name: vm%1$d
        ostype: l26
        scsi0: local-lvm:vm-%1$d-disk-0,size=8G
        scsihw: virtio-scsi-single
        """
            .formatted(vmid),
        true);
  }

  private void use(SimulatedCluster other) {
    cluster = other;
    nodes = new SimulatedNodes(cluster);
    proxmox = new SimulatedProxmox(cluster, null);
  }

  private void node(String name, Consumer<Node> change) {
    cluster.change(state -> change.accept(state.node(name)));
  }

  private HostUpdate update(@Nullable String local) {
    return new HostUpdate(nodes, new FileStore(folder.resolve("state")), local)
        .with(() -> GuestRelations.NONE, chosen);
  }

  private PipelineContext around(HostUpdate update) {
    return new PipelineContext(
            proxmox,
            Observer.overAsRoot(proxmox),
            new Actor.Timer("pivm-hosts"),
            "root@pam",
            RailPolicy.defaults(),
            new FileStore(folder.resolve("state")),
            "test",
            WaitLimits.defaults().withParallelism(1, 1),
            reference -> "",
            (guest, _) -> {
              throw new IllegalStateException("no guest is destroyed: " + guest.subject());
            },
            ClusterLock.none(),
            GuestUnlocker.none(),
            proxmox)
        .with(
            new OperationWorkers(
                Map.of(
                    HostOperation.KIND, update.worker("/usr/bin/pivm", RailPolicy.defaults(), 4))),
            nodes);
  }

  private static HostUpdates manifest(String text) {
    ReadManifest<HostUpdates> read = UpdateReader.hosts("manifest", text);
    assertThat(read.findings()).isEmpty();
    return read.value();
  }

  private PlanningResult plan(String manifest, @Nullable String local, String... named)
      throws InterruptedException {
    return plan(manifest, local, false, List.of(named));
  }

  private PlanningResult plan(
      String manifest, @Nullable String local, boolean goesOn, List<String> named)
      throws InterruptedException {
    HostUpdate update = update(local);
    PipelineContext around = around(update);
    HostUpdate.Prepared prepared =
        update.prepare(
            around.observer(),
            proxmox,
            manifest(manifest),
            named,
            goesOn,
            window,
            RailPolicy.defaults(),
            proxmox.now());
    return new Pipeline(around)
        .planDirectly(
            new DesiredState(List.of()),
            new TreeSet<>(),
            (_, _) -> prepared.plan(),
            Pipeline.Consents.about(new TreeSet<>()));
  }

  private RunResult run(String manifest, @Nullable String local, String... named)
      throws InterruptedException {
    return run(plan(manifest, local, named), local);
  }

  private RunResult run(PlanningResult planned, @Nullable String local)
      throws InterruptedException {
    assertThat(planned.reviewed().blocked()).as(planned.reviewed().verdicts().toString()).isFalse();
    try (PlanApplier application = PlanApplier.begin(around(update(local)), "test")) {
      return application.run(planned, new StopSignal(), RunEventListener.none());
    }
  }

  private static StepResult step(RunResult result, String id) {
    return result.steps().stream().filter(one -> one.step().equals(id)).findFirst().orElseThrow();
  }

  private static String blocks(PlanningResult planned) {
    assertThat(planned.reviewed().blocked()).isTrue();
    return planned.reviewed().verdicts().toString();
  }

  @Test
  void eachNodeIsArchivedUpgradedDrainedRestartedAndFilledAgainThisOneLast()
      throws InterruptedException {
    PlanningResult planned = plan(AGREED, "pve-01");
    assertThat(planned.plan().steps().stream().map(Step::id).toList())
        .startsWith(
            "node/pve-02/archive",
            "node/pve-02/upgrade",
            "node/pve-02/drain",
            "node/pve-02/reboot",
            "node/pve-02/undrain",
            "node/pve-03/archive")
        .endsWith("node/pve-01/undrain");
    assertThat(planned.reviewed().openConfirmations()).isEmpty();
    assertThat(planned.plan().changes().getFirst().notes().toString())
        .contains("services: cron, dbus, ssh", "2 of 3 votes are left without pve-02");

    RunResult result = run(AGREED, "pve-01");
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    assertThat(step(result, "node/pve-03/upgrade").message())
        .isEqualTo("3 packages changed; 1 security fix; a restart is needed (libc6)");
    assertThat(step(result, "node/pve-03/reboot").message())
        .isEqualTo("pve-03 is back, healthy and part of the quorum");
    for (String name : List.of("pve-01", "pve-02", "pve-03")) {
      node(name, node -> assertThat(node.boots()).isEqualTo(2));
    }
    cluster.change(state -> {
      var first = Objects.requireNonNull(state.findGuest(201));
      assertThat(first.node()).isEqualTo("pve-01");
      assertThat(first.isRunning()).isTrue();
    });
    assertThat(update(null).open()).isEmpty();
    assertThat(update(null).last(null, proxmox.now()).objects())
        .extracting(one -> one.text("summary"))
        .containsOnly("3 packages changed; 1 security fix; restarted")
        .hasSize(3);
  }

  @Test
  void withNothingToUpgradeNobodyIsMovedAndNothingRestarted() throws InterruptedException {
    for (String name : List.of("pve-01", "pve-02", "pve-03")) {
      node(name, node -> node.system().install());
    }
    RunResult result = run(AGREED, null);
    assertThat(step(result, "node/pve-01/upgrade").message()).isEqualTo("already up to date");
    assertThat(step(result, "node/pve-01/drain").message()).contains("its guests stay");
    assertThat(step(result, "node/pve-01/reboot").message()).isEqualTo("no restart is needed");
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(1));
  }

  @Test
  void guestsOfHaAreMovedByItsMaintenanceAndComeBack() throws InterruptedException {
    cluster.change(state -> {
      var resource = new HaResource("vm:201");
      resource.options().put("state", "started");
      resource.crmState("started");
      state.haResources().put("vm:201", resource);
    });
    RunResult result = run(AGREED, null, "pve-01");
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    node("pve-01", node -> assertThat(node.inMaintenance()).isFalse());
    cluster.advance(Duration.ofMinutes(5));
    cluster.change(state ->
        assertThat(Objects.requireNonNull(state.findGuest(201)).node()).isEqualTo("pve-01"));
  }

  @Test
  void whatWouldHarmTheClusterIsRefusedBeforeAnythingIsDone() throws InterruptedException {
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.REMOVES));
    assertThat(blocks(plan(AGREED, null, "pve-01"))).contains("would remove proxmox-ve");
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.BROKEN));
    assertThat(blocks(plan(AGREED, null, "pve-01"))).contains("dpkg was interrupted");
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.NONE));
    assertThat(blocks(plan("{\"min_free_mib\": 900000}", null, "pve-01")))
        .contains("MiB free, but needs 900000");
    assertThat(blocks(plan(AGREED, null, "pve-09"))).contains("there is no node with that name");
    assertThat(blocks(plan("{\"window\": true}", null, "pve-01"))).contains("maintenance window");
  }

  @Test
  void aNodeWithoutWhichThereIsNoQuorumIsNotRestarted() throws InterruptedException {
    use(cluster("pve-01", "pve-02"));
    assertThat(blocks(plan(AGREED, null, "pve-02")))
        .contains("lose quorum", "1 of 2 votes are left without pve-02", "QDevice");
    assertThat(plan("{\"reboot\": \"never\"}", null).reviewed().blocked()).isFalse();
  }

  private void device(String algorithm, String state) {
    cluster.intercept((request, answer) ->
        request.path().endsWith("/config/qdevice")
            ? SimResponse.ok(Doc.of("Algorithm", algorithm).put("State", state))
            : answer.apply(request));
  }

  @Test
  void theVotesOfAQDeviceThatIsDownAreMissed() throws InterruptedException {
    device("LMS", "Connect failed");
    assertThat(blocks(plan(AGREED, null, "pve-02")))
        .contains("lose quorum", "2 of 5 votes are left without pve-02", "not connected");
    device("LMS", "Connected");
    assertThat(plan(AGREED, null, "pve-02").reviewed().blocked()).isFalse();
    use(cluster("pve-01", "pve-02"));
    device("Fifty-Fifty split", "Connected");
    assertThat(plan(AGREED, null, "pve-02").reviewed().blocked()).isFalse();
  }

  @Test
  void aNodeWaitsUntilCephHasRecoveredFromTheOneBefore() throws InterruptedException {
    cluster.change(state -> {
      state.ceph().install(Duration.ofMinutes(20));
      state.ceph().flag("noout", true);
    });
    RunResult result = run(AGREED, null);
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    long[] booted = new long[3];
    for (int i = 0; i < 3; i++) {
      int place = i;
      node("pve-0" + (i + 1), node -> booted[place] = node.bootedMillis() / 60_000);
    }
    assertThat(booted[1] - booted[0]).isGreaterThanOrEqualTo(20);
    assertThat(booted[2] - booted[1]).isGreaterThanOrEqualTo(20);
  }

  @Test
  void nooutIsSetForEachRestartAndALongRecoveryIsWaitedForWhileItProgresses()
      throws InterruptedException {
    cluster.change(state -> state.ceph().install(Duration.ofMinutes(5)));
    List<Boolean> noout = new ArrayList<>();
    cluster.intercept((request, answer) -> {
      if (request.method().equals("POST") && request.path().matches(".*/nodes/[^/]+/status")) {
        noout.add(cluster.with(state -> state.ceph().has("noout")));
      }
      return answer.apply(request);
    });

    RunResult result = run("{\"reboot\": \"always\", \"drain\": \"none\", \"timeout\": 2}", null);

    assertThat(result.succeeded()).as(result.toString()).isTrue();
    noout.add(cluster.with(state -> state.ceph().has("noout")));
    assertThat(noout).containsExactly(true, true, true, false);
  }

  @Test
  void aNodeIsNotRestartedIfCephCannotDoWithoutItsOsd() throws InterruptedException {
    cluster.change(state -> {
      state.ceph().install(Duration.ZERO);
      state.ceph().minSize(3);
    });

    RunResult result = run("{\"reboot\": \"always\", \"timeout\": 2}", null, "pve-01");

    assertThat(step(result, "node/pve-01/drain").message()).contains("Ceph depends on osd.0");
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(1));
  }

  @Test
  void aGuestThatCannotMoveIsShutDownOrKeepsItsNodeFromRestarting() throws InterruptedException {
    config(201, "hostpci0", "0000:01:00.0");
    config(202, "hostpci0", "0000:01:00.0");
    chosen = StayingGuests.NONE.and(201, true).and(202, false);

    RunResult result = run(AGREED, null);

    assertThat(result.succeeded()).as(result.toString()).isTrue();
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(2));
    node("pve-02", node -> assertThat(node.boots()).isEqualTo(2));
    node("pve-03", node -> assertThat(node.boots()).isEqualTo(1));
    assertThat(step(result, "node/pve-03/upgrade").message()).contains("a restart is needed");
    cluster.change(state -> assertThat(state.guests()).allMatch(guest -> guest.isRunning()));
  }

  @Test
  void theUpdateStopsWhereCephDoesNotRecover() throws InterruptedException {
    cluster.change(state -> state.ceph().install(Duration.ofDays(200)));
    RunResult result = run(AGREED, null);
    assertThat(step(result, "node/pve-01/reboot").status()).isEqualTo(StepStatus.DONE);
    assertThat(step(result, "node/pve-02/drain").message())
        .contains("pve-02 was not restarted", "129 placement groups recovering, degraded")
        .contains("the other nodes are not updated");
    node("pve-02", node -> assertThat(node.boots()).isEqualTo(1));
    node("pve-03", node -> assertThat(node.boots()).isEqualTo(1));
  }

  @Test
  void aNodeWithSeveralThingsInItsWayIsCountedOnce() throws InterruptedException {
    use(cluster("pve-01", "pve-02"));
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.BROKEN));
    PlanningResult planned = plan("{\"min_free_mib\": 900000, \"reboot\": \"always\"}", null);
    assertThat(planned.reviewed().verdicts()).hasSizeGreaterThan(4);
    var report =
        PlanReport.of(
            planned.reviewed(), planned.inventory(), planned.preflights(), planned.took());
    var dates = new DateText(ZoneOffset.UTC, proxmox.now(), true);
    assertThat(PlanText.of(report, new OutputMedium(120, ScreenStyle.PLAIN, false, dates), null))
        .startsWith("2 nodes to change: 2 are blocked");
  }

  @Test
  void aSingleNodeHasNobodyToTakeItsGuests() throws InterruptedException {
    use(cluster("pve-01"));
    assertThat(blocks(plan(AGREED, null))).contains("there is no other node", "vm 201 vm201");
    PlanningResult planned = plan("{\"reboot\": \"if-required\", \"drain\": \"shutdown\"}", null);
    assertThat(planned.reviewed().blocked()).isFalse();
  }

  @Test
  void guestsThatCannotBeMovedAreForetold() throws InterruptedException {
    config(201, "ide2", "local:iso/debian.iso,media=cdrom");
    config(201, "hostpci0", "0000:01:00.0");
    config(201, "serial0", "/dev/ttyS0");
    config(201, "usb0", "host=spice");
    assertThat(blocks(plan(AGREED, null, "pve-01")))
        .contains("vm 201 vm201 can't be moved")
        .contains("hostpci0 is a PCI device on its node")
        .contains("serial0 is a serial device on its node")
        .contains("ide2 contains local:iso/debian.iso, which is on a local storage of pve-01")
        .contains("empty the drive first")
        .doesNotContain("usb0");
    assertThat(plan("{\"reboot\": \"if-required\", \"drain\": \"shutdown\"}", null, "pve-01"))
        .satisfies(planned -> assertThat(planned.reviewed().blocked()).isFalse());
  }

  private void config(int vmid, String key, String value) {
    cluster.change(state -> Objects.requireNonNull(state.findGuest(vmid)).config().put(key, value));
  }

  @Test
  void severalGuestsAreNotPromisedTheSameRoom() throws InterruptedException {
    var builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T04:00:00Z")))
            .nodes("pve-01", "pve-02")
            .hardware(16, 8L << 30);
    List.of(201, 202, 203, 204).forEach(vmid -> guest(builder, vmid, "pve-01"));
    use(builder.build());
    cluster.advance(Duration.ofSeconds(15));
    // Each guest fits on pve-02 on its own, which can allocate 80 % of its 8 GiB, but not all
    // together.
    assertThat(blocks(plan(AGREED, null, "pve-01")))
        .contains("vm 204 vm204 can't be moved: there is no room on other nodes")
        .doesNotContain("vm 203 vm203 can't be moved");
  }

  @Test
  void theEnterpriseRepositoryWithoutASubscriptionIsToldBeforeAnythingIsDone()
      throws InterruptedException {
    nodes.fault((_, task) ->
        task.command().contains("refresh")
            ? "E: The repository 'https://enterprise.proxmox.com' is not signed: 401 Unauthorized"
            : null);
    nodes.adding("facts", "repository enterprise\n");
    assertThat(blocks(plan(AGREED, null, "pve-01")))
        .contains("its package lists can't be read", "401 Unauthorized")
        .contains("no active subscription (notfound)", "no-subscription repository");
    nodes.fault((_, _) -> null);
    PlanningResult planned = plan(AGREED, null, "pve-01");
    assertThat(planned.reviewed().blocked()).isFalse();
    assertThat(planned.plan().changes().getFirst().notes())
        .anySatisfy(note -> assertThat(note).startsWith("warning: it uses"));
  }

  @Test
  void votesThatCannotBeReadAreNoQuorum() throws InterruptedException {
    cluster.intercept((request, answer) ->
        request.path().contains("/cluster/config/nodes")
            ? new SimResponse(403, "Permission check failed", null, SimResponse.Outcome.ANSWERED)
            : answer.apply(request));
    assertThat(blocks(plan(AGREED, null, "pve-01"))).contains("the votes could not be read");
  }

  @Test
  void withoutTheManifestsWordARestartIsAskedFor() throws InterruptedException {
    assertThat(plan("{}", null).reviewed().openConfirmations())
        .hasSize(3)
        .allSatisfy(asked -> assertThat(asked.question()).contains("reboot if required node pve-"));
  }

  @Test
  void aFailedUpgradeStopsTheLine() throws InterruptedException {
    node("pve-01", node -> node.system().trouble(ContainerSystem.Trouble.FAILS));
    RunResult result = run(AGREED, null);
    assertThat(step(result, "node/pve-01/upgrade").status()).isEqualTo(StepStatus.FAILED);
    assertThat(step(result, "node/pve-02/archive").status()).isEqualTo(StepStatus.SKIPPED);
    node("pve-02", node -> assertThat(node.system().begun()).isZero());
  }

  @Test
  void aNodeThatDoesNotComeBackStopsTheLine() throws InterruptedException {
    node("pve-01", node -> node.system().healthy(true));
    nodes.fault((name, task) ->
        name.equals("pve-01") && task.command().contains("state") ? "no route to host" : null);
    RunResult result = run("{\"reboot\": \"if-required\", \"timeout\": 10}", null);
    assertThat(step(result, "node/pve-01/reboot").message())
        .contains("is not responding (no route to host)", "within 10 minutes");
    assertThat(step(result, "node/pve-02/archive").status()).isEqualTo(StepStatus.SKIPPED);
  }

  @Test
  void aRunThatItsOwnRestartCutOffIsSettledAndGoesOn() throws InterruptedException {
    var states = new AtomicInteger();
    nodes.fault((name, task) -> {
      if (name.equals("pve-01")
          && task.command().contains("state")
          && states.incrementAndGet() == 1) {
        throw new IllegalStateException("the node is gone");
      }
      return null;
    });
    assertThatThrownBy(() -> run(AGREED, "pve-01")).hasMessageContaining("the node is gone");
    assertThat(update("pve-01").open()).containsExactly("pve-01");
    nodes.fault((_, _) -> null);
    try (PlanApplier application = PlanApplier.begin(around(update("pve-01")), "test")) {
      assertThat(application.settle(new StopSignal()).getFirst().findings())
          .singleElement()
          .satisfies(finding -> {
            assertThat(finding.decision()).isEqualTo("done");
            assertThat(finding.evidence()).contains("is back, healthy and part of the quorum");
          });
    }
    PlanningResult rest = plan(AGREED, "pve-01", true, update("pve-01").open());
    assertThat(rest.plan().steps()).extracting(Step::id).containsExactly("node/pve-01/undrain");
    assertThat(rest.reviewed().openConfirmations()).isEmpty();
    assertThat(run(rest, "pve-01").succeeded()).isTrue();
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(2));
    cluster.change(state ->
        assertThat(Objects.requireNonNull(state.findGuest(201)).node()).isEqualTo("pve-01"));
    assertThat(update("pve-01").open()).isEmpty();
  }

  private static final String SHUT_DOWN = "{\"reboot\": \"always\", \"drain\": \"shutdown\"}";

  private void pending(Consumer<GuestConfig> change) {
    cluster.change(state -> change.accept(Objects.requireNonNull(state.findGuest(201)).config()));
  }

  @Test
  void aNodeIsNotRestartedWhereItsGuestsWouldLoseADisk() throws InterruptedException {
    pending(config -> config.deleteLater("scsi0", false));

    assertThat(blocks(plan(SHUT_DOWN, null, "pve-01")))
        .contains("detach scsi0 (local-lvm:vm-201-disk-0)", "pivm guest reboot 201");
    assertThat(plan(AGREED, null, "pve-01").reviewed().blocked()).isFalse();
  }

  @Test
  void whatTheStopOfItsGuestsMakesActiveIsTold() throws InterruptedException {
    pending(config -> config.putPending("cores", "2"));

    assertThat(plan(SHUT_DOWN, null, "pve-01").plan().changes().getFirst().notes())
        .contains("pending changes of vm 201 vm201 take effect: cores none → 2");
  }

  @Test
  void aDiskThatIsRemovedSinceThePlanKeepsItsGuestRunning() throws InterruptedException {
    PlanningResult planned = plan(SHUT_DOWN, null, "pve-01");
    pending(config -> config.deleteLater("scsi0", false));

    RunResult result = run(planned, null);

    assertThat(step(result, "node/pve-01/drain").message()).contains("detach scsi0");
    boolean running =
        cluster.with(state -> Objects.requireNonNull(state.findGuest(201)).isRunning());
    assertThat(running).isTrue();
  }
}
