package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.request.Request;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.simulator.Simulation;
import pivm.simulator.state.Access;

/** A user who approved something in advance must still have the permission when the run starts. */
class ApproverRightsTest {
  private static final String MARA = "mara@pve";

  @TempDir Path folder;
  private Simulation simulation;
  private Map<String, String> around = Map.of();

  @BeforeEach
  void start() throws Exception {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    around =
        InProcess.over(
            simulation,
            "PIVM_ACTOR",
            "timer:guests",
            "PIVM_SETUP_STATE_DIR",
            folder.resolve("state").toString());
    simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser(MARA).password("mara");
          cluster.access().grant(new Access.Entry("/", "user", MARA, "PVEVMAdmin", true));
        });
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[{\"type\": \"vm\", \"vmid\": 101, \"template\": \"local:iso/EXISTING\","
            + " \"memory\": 4096}]");
    try (ClusterManager manager = manager(new Actor.Human(MARA))) {
      manager
          .approvals()
          .approve(
              manager.plan(Request.Reconcile.of(ResourceKinds.GUESTS).askingRestarts()), List.of());
      assertThat(manager.answers().approvals()).isNotEmpty();
    }
  }

  private ClusterManager manager(Actor actor) {
    Workspace workspace = new Workspace(folder, folder, folder, around, Map.of(), _ -> {});
    return ClusterManager.open(
        workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result apply() {
    return InProcess.in(folder).with(around).run("apply", "guests");
  }

  private String memory() {
    return simulation
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.findGuest(101)).config().get("memory", ""));
  }

  @Test
  void whoStillMayHasItDone() {
    assertThat(apply().exit()).isEqualTo(ExitCode.DONE);
    assertThat(memory()).isEqualTo("4096");
  }

  @Test
  void whoHasLostTheRightHasNothingDone() {
    simulation
        .cluster()
        .change(cluster -> {
          cluster.access().revoke(new Access.Entry("/", "user", MARA, "PVEVMAdmin", true));
          cluster.access().grant(new Access.Entry("/", "user", MARA, "PVEAuditor", true));
        });
    assertThat(apply().err()).contains("No longer approved", MARA, "They may not");
    assertThat(memory()).isEqualTo("2048");
  }

  @Test
  void whoseAccountIsDisabledHasNothingDone() {
    simulation
        .cluster()
        .change(
            cluster -> Objects.requireNonNull(cluster.access().users().get(MARA)).enabled(false));
    assertThat(apply().err()).contains("No longer approved", MARA);
    assertThat(memory()).isEqualTo("2048");
  }

  /** A user withdraws the approval while the run waits for another one. */
  private record Withdrawing(ClusterManager manager) implements ApplyClient {
    @Override
    public void settled(List<RunResumer.Report> reports) {}

    @Override
    public PlanDecision decide(PreparedPlan prepared) {
      return new PlanDecision.Run();
    }

    @Override
    public void begins(PreparedPlan agreed) {
      List<Answer> all = manager.answers().approvals();
      manager.answers().forget(all.stream().map(Answer::question).toList());
    }

    @Override
    public ProgressListener follow(StopSignal stop) {
      return new ProgressListener(_ -> {}, () -> {});
    }
  }

  @Test
  void whatIsWithdrawnWhileItsRunWaitsIsNotDone() {
    try (ClusterManager manager = manager(new Actor.Timer("guests"))) {
      assertThatThrownBy(() ->
              manager.apply(
                  Request.Reconcile.of(ResourceKinds.GUESTS), List.of(), new Withdrawing(manager)))
          .isInstanceOf(PivmException.class)
          .hasMessageContaining("has just been withdrawn");
    }
    assertThat(memory()).isEqualTo("2048");
  }
}
