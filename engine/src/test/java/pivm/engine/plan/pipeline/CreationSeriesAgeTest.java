package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.collection.CollectionKind;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.engine.run.workers.collection.ObjectWorker;
import pivm.engine.run.workers.collection.SecretComparison;
import pivm.engine.run.workers.collection.SecretSender;
import pivm.engine.run.workers.collection.SecretVersions;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;

/** Creations only share their facts for a few seconds of simulated time. */
class CreationSeriesAgeTest {
  private static final ClusterCollection ROW = PoolRows.POOLS;

  @TempDir Path folder;
  private final SimulatedCluster cluster = Manager.cluster().build();
  private final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, Manager.TOKEN);
  private final RunServices services = RunServices.none();

  @ParameterizedTest
  @CsvSource({"0, false", "4, true"})
  void aRemovedStorageIsNoticedOnceTheFactsAreOld(int seconds, boolean noticed)
      throws InterruptedException {
    proxmox.call(
        ApiCall.post("/storage").with("storage", "nas").with("type", "dir").with("path", "/nas"));
    var worker =
        new ObjectWorker(ROW, new SecretSender(ROW, services.secrets(), new SecretVersions()));
    PipelineContext context =
        context(
            new OperationWorker() {
              @Override
              public WorkEnd work(Step step, WorkContext work) {
                if (step.id().equals("pools/b/create")) {
                  proxmox.call(ApiCall.delete("/storage/nas"));
                  proxmox.sleep(Duration.ofSeconds(seconds));
                }
                return worker.work(step, work);
              }

              @Override
              public CallSettlement settle(CutOff cutOff, WorkContext work) {
                return worker.settle(cutOff, work);
              }
            });
    try (PlanApplier applier = PlanApplier.begin(context, "test")) {
      RunResult result = applier.run(plan(context), new StopSignal(), RunEventListener.none());
      assertThat(result.steps().toString().contains("pool b was left unchanged"))
          .as("%s", result)
          .isEqualTo(noticed);
    }
  }

  private PlanningResult plan(PipelineContext context) throws InterruptedException {
    String manifest =
        "{'defaults': {'storage': 'nas'}, 'pools': [{'id': 'a'}, {'id': 'b'}]}".replace('\'', '"');
    var guests = new DesiredState(List.of());
    var pools =
        new CollectionKind(
            ROW,
            inventory -> new CollectionReading(proxmox, inventory),
            CollectionReader.read(ROW, "pools.json", manifest).value(),
            guests,
            new SecretComparison(ROW, services.secrets(), _ -> {}),
            false,
            RequestedFields.ALL,
            Sides.NONE);
    return new Pipeline(context)
        .plan(
            guests,
            new Pipeline.Scope(false, new TreeSet<>(), List.of(pools)),
            Pipeline.ReviewInput.none());
  }

  private PipelineContext context(OperationWorker worker) {
    return new PipelineContext(
        new RunConnection(proxmox, Observer.over(proxmox), "root@pam!pivm", null),
        new RunSettings(
            new Actor.Human("anna"), "test", RailPolicy.defaults(), WaitLimits.defaults()),
        services.withWorkers(new OperationWorkers(Map.of(ROW.kind(), worker))),
        proxmox,
        new FileStore(folder),
        new PreflightReader(
                proxmox,
                NodeShell.none(),
                proxmox,
                new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        NodeShell.none());
  }
}
