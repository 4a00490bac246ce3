package pivm.engine.plan.pipeline;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.PoolLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.SimulatedTime;

/** A user with PIVM and a simulated cluster. */
public final class Manager {
  public static final String TOKEN = "root@pam!pivm=secret";

  public final SimulatedProxmox proxmox;
  final PipelineContext context;
  final Pipeline pipeline;

  public Manager(SimulatedCluster cluster, Path state) {
    this(cluster, state, proxmox -> proxmox);
  }

  /**
   * @param way can modify the connection to the cluster
   */
  public Manager(SimulatedCluster cluster, Path state, Function<SimulatedProxmox, Proxmox> way) {
    this(cluster, state, way, TOKEN);
  }

  /**
   * @param token {@code USER@REALM!NAME=SECRET}
   */
  Manager(
      SimulatedCluster cluster, Path state, Function<SimulatedProxmox, Proxmox> way, String token) {
    this(cluster, state, way, token, RailPolicy.defaults());
  }

  Manager(
      SimulatedCluster cluster,
      Path state,
      Function<SimulatedProxmox, Proxmox> way,
      String token,
      RailPolicy policy) {
    this(cluster, new FileStore(state), "tester " + state.getFileName(), way, token, policy);
  }

  /**
   * @param holder name of the lock's owner, as shown to others
   */
  Manager(
      SimulatedCluster cluster,
      Store store,
      String holder,
      Function<SimulatedProxmox, Proxmox> way,
      String token,
      RailPolicy policy) {
    this.proxmox = new SimulatedProxmox(cluster, token);
    Proxmox seen = way.apply(proxmox);
    this.context =
        new PipelineContext(
            new RunConnection(
                seen, Observer.over(seen), token.substring(0, token.indexOf('=')), null),
            new RunSettings(
                new Actor.Human("tester"),
                "test",
                policy,
                WaitLimits.defaults().withParallelism(1, 1)),
            new RunServices(
                reference -> "secret of " + reference,
                GuestUnlocker.none(),
                OperationWorkers.none()),
            proxmox,
            store,
            new PreflightReader(
                    proxmox,
                    NodeShell.none(),
                    proxmox,
                    new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
                ::read,
            PoolLock.over(seen, proxmox, holder, store),
            NodeShell.none());
    this.pipeline = new Pipeline(context);
  }

  public static SimulatedCluster.Builder cluster() {
    return SimulatedCluster.builder()
        .seed(1)
        .time(SimulatedTime.manual(Instant.parse("2026-11-24T12:00:00Z")))
        .nodes("pve-01", "pve-02")
        .hardware(16, 64L << 30)
        .token("root@pam!pivm", "secret");
  }

  static DesiredState read(String manifest) {
    ReadManifest<DesiredState> read = ManifestReader.read("guests.json", manifest);
    if (read.hasErrors()) {
      throw new AssertionError("the test's manifest is wrong: " + read.findings());
    }
    return read.value();
  }

  public PlanningResult plan(String manifest) throws InterruptedException {
    return pipeline.plan(read(manifest), Pipeline.ReviewInput.none());
  }

  /** Applies a manifest and confirms every question. */
  public RunResult apply(String manifest) throws InterruptedException {
    return run(plan(manifest));
  }

  public RunResult run(PlanningResult planned) throws InterruptedException {
    return run(pipeline, context, planned);
  }

  static RunResult run(Pipeline pipeline, PipelineContext context, PlanningResult planned)
      throws InterruptedException {
    List<Answer> given = new ArrayList<>();
    planned
        .reviewed()
        .openConfirmations()
        .forEach(question -> given.add(Answer.typed(question, Answer.When.NOW, question.word())));
    PlanningResult confirmed = given.isEmpty() ? planned : pipeline.again(planned, given);
    try (PlanApplier applier = PlanApplier.begin(context, "test")) {
      return applier.run(confirmed, new StopSignal(), RunEventListener.none());
    }
  }

  public @Nullable String config(String path, String key) {
    return proxmox.call(ApiCall.get(path + "/config")).asObject().text(key);
  }
}
