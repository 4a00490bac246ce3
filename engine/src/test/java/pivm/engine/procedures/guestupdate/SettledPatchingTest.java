package pivm.engine.procedures.guestupdate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.memory.Duty;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.Owed;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.request.EndedUpdates;
import pivm.engine.request.Request;
import pivm.engine.run.RunResumer;
import pivm.engine.run.history.History;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.simulator.state.ContainerSystem;

/** Upgrades whose run was killed get the same result as if it had continued. */
class SettledPatchingTest {
  private static final String ROLLBACK = "{\"rollback_on_failure\": true}";

  @TempDir Path folder;

  private PatchingWorld failing(List<Integer> stopped, int... running) {
    var world = new PatchingWorld(folder, stopped, running);
    world.system(202, system -> system.trouble(ContainerSystem.Trouble.LOSES_SERVICE));
    return world;
  }

  private static void killed(PatchingWorld world, String manifest) {
    var polls = new AtomicInteger();
    world.nodes.fault((_, task) -> {
      if (task.command().contains("poll") && polls.incrementAndGet() == 1) {
        throw new IllegalStateException("killed");
      }
      return null;
    });
    assertThatThrownBy(() -> world.patch(manifest)).hasMessageContaining("killed");
    world.nodes.fault((_, _) -> null);
    world.proxmox.sleep(Duration.ofMinutes(2));
  }

  private static RunResumer.Finding finding(List<RunResumer.Report> reports) {
    return reports.getFirst().findings().getFirst();
  }

  @Test
  void aFailedUpgradeGoesBackToItsRunsSnapshotWhereThatIsAskedFor() throws InterruptedException {
    var world = failing(List.of(), 202);
    killed(world, ROLLBACK);
    RunResumer.Finding found = finding(world.settle());
    assertThat(found.decision()).isEqualTo("failed");
    assertThat(found.evidence()).contains("rolled back to pre_automation_backup from this run");
    assertThat(world.versions("openssl")).containsEntry(202, "3.5.1-1");
    assertThat(world.running(202)).isTrue();
    assertThat(world.last().getFirst().text("summary", "")).contains("rolled back");
  }

  @Test
  void whatWasStartedForItIsAtRestAgainAfterTheRollback() throws InterruptedException {
    var world = failing(List.of(202));
    killed(world, "{\"rollback_on_failure\": true, \"stopped\": \"start-patch-stop\"}");
    assertThat(finding(world.settle()).evidence()).contains("rolled back");
    assertThat(world.versions("openssl")).containsEntry(202, "3.5.1-1");
    assertThat(world.running(202)).isFalse();
  }

  @Test
  void whereItIsNotAskedForNothingIsRolledBack() throws InterruptedException {
    var world = failing(List.of(), 202);
    killed(world, "{}");
    assertThat(finding(world.settle()).evidence())
        .contains("down since: ssh")
        .doesNotContain("rolled");
    assertThat(world.versions("openssl")).containsEntry(202, "3.5.4-1");
  }

  /**
   * The container itself reports it, so it doesn't matter when and on which node the run was
   * killed.
   */
  @Test
  void aRestartThatTheKilledRunDidNotComeToIsDoneByTheNextAndNothingElse()
      throws InterruptedException {
    var world = new PatchingWorld(folder, 201);
    killed(world, "{\"reboot\": \"if-required\"}");
    world.settle();
    world.byTimer();
    PlanningResult planned = world.plan("{\"reboot\": \"if-required\"}");
    assertThat(planned.plan().steps().stream().map(Step::id))
        .containsExactly("201/reboot-if-required");
    assertThat(planned.reviewed().openConfirmations()).isEmpty();
    RunResult result = world.patch(planned);
    assertThat(result.steps().getFirst().message()).isEqualTo("restarted for libc6");
    assertThat(world.tasks(201, "vzreboot")).hasSize(1);
    world.system(201, system -> assertThat(system.begun()).isEqualTo(1));
    assertThat(world.last().getFirst().text("summary", "")).isEqualTo("restarted for libc6");
    assertThat(world.plan("{\"reboot\": \"if-required\"}").plan().steps()).isEmpty();
  }

  @Test
  void aResumeOnlyRestartsAGuestWhoseUpgradeHasEnded() throws InterruptedException {
    String manifest = "{\"reboot\": \"if-required\"}";
    var world = new PatchingWorld(folder, 201);
    killed(world, manifest);
    world.settle();
    var guests = new TreeSet<>(List.of(201));
    var open =
        new OpenRequest(
            "plan",
            Instant.EPOCH,
            Instant.MAX,
            new Request.UpdateContainers(guests),
            OpenRequest.Folder.ANY,
            List.of(new Duty.Changes(List.of(Address.guest(201)), null, Map.of())));
    Run run = new History(world.context().store()).before(null).findFirst().orElseThrow();
    assertThat(new Owed(open, run).rest())
        .isEqualTo(new Request.UpdateContainers(guests, new EndedUpdates(guests, new TreeSet<>())));
  }

  @Test
  void aRestartThatIsDueIsOnlyToldWhereTheManifestDoesNotConsent() throws InterruptedException {
    var world = new PatchingWorld(folder, 201);
    killed(world, "{}");
    world.settle();
    world.byTimer();
    assertThat(world.plan("{}").plan().steps()).isEmpty();
    var prepared = world.prepare("{}");
    prepared.plan(
        world.context().observer().observe(ObservationRequest.of(prepared.guests())),
        new DesiredState(List.of()));
    assertThat(prepared.left().get(201))
        .contains("patched within the last three hours", "still needs a restart (libc6)", "never");
  }

  @Test
  void anUpgradeThatFindsNothingStillRestartsForTheOneBefore() throws InterruptedException {
    var world = new PatchingWorld(folder, 201);
    world.patch("{}");
    RunResult result = world.patch("{\"reboot\": \"if-required\"}");
    assertThat(result.steps().getLast().message()).isEqualTo("restarted for libc6");
  }

  @Test
  void longAfterNothingIsRolledBackButTold() throws InterruptedException {
    var world = failing(List.of(), 202);
    killed(world, ROLLBACK);
    world.proxmox.sleep(Duration.ofHours(5));
    assertThat(finding(world.settle()).evidence()).contains("not rolled back", "pivm rollback 202");
    assertThat(world.versions("openssl")).containsEntry(202, "3.5.4-1");
  }

  @Test
  void whileAnotherManagerWorksItIsLeftToTheNextRun() throws InterruptedException {
    var world = failing(List.of(), 202);
    killed(world, ROLLBACK);
    world.lock((_, _) -> {
      throw new ClusterLock.Busy("another PIVM works on this cluster");
    });
    assertThatThrownBy(world::settle).isInstanceOf(ClusterLock.Busy.class);
    world.lock((_, _) -> ClusterLock.NONE);
    assertThat(finding(world.settle()).evidence()).contains("rolled back");
  }

  /** The response to the rollback request is lost with the run, but its task is found again. */
  @Test
  void aRollbackThatTheRunHadBegunIsNotDoneTwice() throws InterruptedException {
    var world = failing(List.of(), 202);
    world.way(proxmox -> new Killed(proxmox, "/rollback", true));
    assertThatThrownBy(() -> world.patch(ROLLBACK)).hasMessageContaining("killed");
    world.way(proxmox -> proxmox);
    world.proxmox.sleep(Duration.ofMinutes(2));
    assertThat(finding(world.settle()).evidence())
        .isEqualTo("its upgrade failed; rolled back to pre_automation_backup from this run");
    assertThat(world.tasks(202, "vzrollback")).hasSize(1);
  }

  @Test
  void aRollbackThatTheRunOnlyMeantToBeginIsDone() throws InterruptedException {
    var world = failing(List.of(), 202);
    world.way(proxmox -> new Killed(proxmox, "/rollback", false));
    assertThatThrownBy(() -> world.patch(ROLLBACK)).hasMessageContaining("killed");
    world.way(proxmox -> proxmox);
    assertThat(finding(world.settle()).evidence()).contains("rolled back to");
    assertThat(world.tasks(202, "vzrollback")).hasSize(1);
    assertThat(world.versions("openssl")).containsEntry(202, "3.5.1-1");
  }

  /**
   * Kills the run at a certain call.
   *
   * @param sent true if the call still reaches Proxmox
   */
  private record Killed(Proxmox proxmox, String path, boolean sent) implements Proxmox {
    @Override
    public Response answer(ApiCall call) {
      if (!call.path().endsWith(path)) {
        return proxmox.answer(call);
      }
      if (sent) {
        proxmox.answer(call);
      }
      throw new IllegalStateException("killed");
    }

    @Override
    public void close() {}
  }
}
