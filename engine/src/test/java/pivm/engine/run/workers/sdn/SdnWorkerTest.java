package pivm.engine.run.workers.sdn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.collection.CollectionPlanner;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.engine.kinds.collection.DueSecrets;
import pivm.engine.kinds.datacenter.sdn.SdnCommit;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.kinds.datacenter.sdn.SdnState;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.engine.run.workers.collection.CommittedObjectWorker;
import pivm.engine.run.workers.network.NodeNetworks;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.SimulatedTime;

class SdnWorkerTest {
  private static final String SDN = "/cluster/sdn";
  private final SimulatedCluster cluster =
      SimulatedCluster.builder()
          .seed(1)
          .time(SimulatedTime.manual(Instant.parse("2026-11-24T01:00:00Z")))
          .nodes("pve-1", "pve-2")
          .build();
  private final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, null);
  private DesiredState guests = new DesiredState(List.of());
  private Consumer<ApiCall> afterWrite = _ -> {};
  private int writes;
  @TempDir Path folder;

  @BeforeEach
  void applyASubnet() {
    proxmox.call(
        ApiCall.post(SDN + "/zones")
            .with("zone", "nat")
            .with("type", "simple")
            .with("ipam", "pve")
            .with("dhcp", "dnsmasq"));
    proxmox.call(ApiCall.post(SDN + "/vnets").with("vnet", "old").with("zone", "nat"));
    proxmox.call(
        ApiCall.post(SDN + "/vnets/old/subnets")
            .with("type", "subnet")
            .with("subnet", "10.1.0.0/24")
            .with("gateway", "10.1.0.1"));
    proxmox.call(ApiCall.put(SDN));
    cluster.advance(Duration.ofSeconds(15));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7})
  void aKilledRunIsCompletedOrDiscarded(int write) throws InterruptedException {
    kill(write, plan("vmbr0"));
    assertSettled(write >= 6);
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 7, 8, 9, 10, 11, 12})
  void aKilledRunWithABrokenVnetIsReverted(int write) throws InterruptedException {
    // A plan believes in the bridge of an existing zone.
    proxmox.call(
        ApiCall.post(SDN + "/zones")
            .with("zone", "lost")
            .with("type", "vlan")
            .with("bridge", "vmbr9"));
    proxmox.call(ApiCall.put(SDN));
    cluster.advance(Duration.ofSeconds(15));
    kill(write, plan("vmbr9"));
    assertSettled(false);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 6, 7})
  void aLostAnswerIsSettledInTheSameRun(int write) throws InterruptedException {
    Faults.in(cluster).atWrite(write, new Fault.LoseAnswer());
    assertThat(apply(plan("vmbr0"))).contains(write >= 6 ? "is applied" : "left unchanged");
    assertSettled(write >= 6);
  }

  @Test
  void aLockWhoseTokenWasLostIsReported() throws InterruptedException {
    Faults.in(cluster).atWrite(1, new Fault.LoseAnswer());
    assertThat(apply(plan("vmbr0"))).contains("token was lost", "--force 1");
  }

  @Test
  void anotherLockIsKept() throws InterruptedException {
    proxmox.call(ApiCall.post(SDN + "/lock"));
    assertThat(apply(plan("vmbr0"))).contains("locked by somebody else");
    assertThatThrownBy(() -> proxmox.call(ApiCall.post(SDN + "/lock")))
        .hasMessageContaining("invalid lock token");
  }

  @Test
  void aFabricThatSomebodyAddsAfterThePlanStaysPending() throws InterruptedException {
    PlanningResult planned = plan("vmbr0");
    addFabric();
    assertThat(apply(planned)).contains("somebody has edited SDN fabric mesh");
    assertThat(pending()).containsExactly("SDN fabric mesh");
    proxmox.call(ApiCall.post(SDN + "/lock"));
  }

  @Test
  void theEditsOfWhoeverBreaksTheLockAreNeitherAppliedNorDropped() throws InterruptedException {
    afterWrite =
        _ -> {
          if (writes == 3) {
            proxmox.call(ApiCall.delete(SDN + "/lock").with("force", "1"));
            addFabric();
          }
        };
    assertThat(apply(plan("vmbr0"))).contains("still pending");
    assertThat(pending()).contains("SDN fabric mesh");
  }

  @Test
  void interfacesEditedAfterThePlanAreNotActivated() throws InterruptedException {
    PlanningResult planned = plan("vmbr0");
    proxmox.call(
        ApiCall.post("/nodes/pve-2/network").with("iface", "vmbr5").with("type", "bridge"));
    assertThat(apply(planned)).contains("pve-2 has pending network changes");
    assertSettled(false);
  }

  @Test
  void aFailedReloadCountsAlthoughTheTaskSucceeds() throws InterruptedException {
    cluster.change(state -> state.node("pve-2").network().reloadError("ifreload failed"));
    assertThat(apply(plan("vmbr0"))).contains("pve-2 failed to reload", "was reverted");
    assertSettled(false);
  }

  @Test
  void aGuestThatFailsAfterwardsRevertsTheChange() throws InterruptedException {
    cluster.addGuest(
        Kind.QEMU,
        100,
        "pve-1",
        "name: web\nagent: 1\nnet0: virtio=BC:24:11:00:00:01,bridge=old\n",
        true);
    cluster.advance(Duration.ofMinutes(5));
    guests =
        ManifestReader.read(
                "g",
                "[{\"type\": \"vm\", \"vmid\": 100, \"template\": \"EXISTING\", \"health\": {\"agent\": true}}]")
            .value();
    afterWrite =
        _ -> {
          if (writes == 6) {
            proxmox.call(ApiCall.post("/nodes/pve-1/qemu/100/status/stop"));
            proxmox.sleep(Duration.ofSeconds(15));
          }
        };
    assertThat(apply(plan("vmbr0"))).contains("is no longer healthy", "was reverted");
    assertSettled(false);
  }

  @Test
  void leavingOneObjectOutLeavesItsTransactionOut() throws InterruptedException {
    Plan rest = plan("vmbr0").without(List.of("sdn-vnets/shop/create")).plan();
    assertThat(rest.steps()).isEmpty();
    assertThat(rest.obstacles()).hasSize(1);
  }

  private void addFabric() {
    proxmox.call(
        ApiCall.post(SDN + "/fabrics/fabric")
            .with("id", "mesh")
            .with("protocol", "openfabric")
            .with("ip_prefix", "10.9.0.0/24"));
  }

  private List<String> pending() {
    return new SdnState(new CollectionReading(proxmox, Observer.overAsRoot(proxmox))).pending();
  }

  /** Proxmox only grants the lock if it is free and nothing is pending. */
  private void assertSettled(boolean applied) {
    proxmox.call(ApiCall.post(SDN + "/lock"));
    assertThat(proxmox.call(ApiCall.get(SDN + "/vnets")).objects()).hasSize(applied ? 2 : 1);
    assertThat(proxmox.call(ApiCall.get(SDN + "/ipams/pve/status")).objects())
        .hasSize(applied ? 0 : 1);
  }

  private void kill(int write, PlanningResult planned) throws InterruptedException {
    afterWrite =
        _ -> {
          if (writes == write) {
            throw new IllegalStateException("killed");
          }
        };
    assertThatThrownBy(() -> apply(planned)).hasMessageContaining("killed");
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      assertThat(applier.settle(new StopSignal()).getFirst().settled()).isTrue();
    }
  }

  private PlanningResult plan(String bridge) throws InterruptedException {
    var pipeline = new Pipeline(context());
    PlanningResult planned =
        pipeline.planDirectly(
            guests,
            new TreeSet<>(),
            (inventory, _) ->
                new Planner(
                        SdnRows.FAMILY.rows().stream()
                            .<KindPlanner>map(row ->
                                new CollectionPlanner(
                                    row,
                                    CollectionReader.read(row, "sdn.json", manifest(bridge))
                                        .value(),
                                    guests,
                                    new CollectionReading(proxmox, inventory),
                                    RequestedFields.ALL,
                                    DueSecrets.NONE,
                                    Sides.NONE))
                            .toList())
                    .plan(guests, inventory, pipeline.options()),
            Pipeline.ReviewInput.none());
    return pipeline.again(
        planned, planned.reviewed().openConfirmations().stream().map(Answer::byId).toList());
  }

  /** Returns the transaction's result. */
  private String apply(PlanningResult planned) throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      return applier
          .run(planned, new StopSignal(), RunEventListener.none())
          .steps()
          .getFirst()
          .message();
    }
  }

  private PipelineContext context() {
    var watched =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            try {
              return proxmox.answer(call);
            } finally {
              if (!call.isRead() && call.path().startsWith(SDN)) {
                writes++;
                afterWrite.accept(call);
              }
            }
          }

          @Override
          public void close() {}
        };
    NodeShell shell = NodeShell.none();
    var workers = new HashMap<ObjectKind, OperationWorker>();
    SdnRows.FAMILY.rows().forEach(row -> workers.put(row.kind(), new CommittedObjectWorker()));
    workers.put(
        SdnCommit.KIND,
        new SdnWorker(new NodeNetworks(proxmox, shell, false), false, () -> guests, shell, false));
    return new PipelineContext(
        new RunConnection(watched, Observer.overAsRoot(proxmox), "root@pam", null),
        new RunSettings(
            new Actor.Human("test"), "test", RailPolicy.defaults(), WaitLimits.defaults()),
        new RunServices(_ -> "", GuestUnlocker.none(), new OperationWorkers(workers)),
        proxmox,
        new FileStore(folder),
        new PreflightReader(
                proxmox,
                NodeShell.none(),
                proxmox,
                new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        shell);
  }

  private static String manifest(String bridge) {
    return """
    {"zones": [{"id": "lan", "type": "vlan", "bridge": "%s"}],
     "vnets": [{"id": "shop", "zone": "lan", "tag": 20}],
     "subnets": [{"id": "old/10.1.0.0/24", "state": "absent"}]}
    """
        .formatted(bridge);
  }
}
