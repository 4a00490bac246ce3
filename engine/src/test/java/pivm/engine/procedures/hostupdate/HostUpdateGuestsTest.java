package pivm.engine.procedures.hostupdate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.run.progress.RunResult;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.state.SimulatedTime;

/** The guests of a node during its update. */
class HostUpdateGuestsTest extends HostUpdateScene {
  private static final String SHUT_DOWN = "{\"reboot\": \"always\", \"drain\": \"shutdown\"}";

  private void pending(Consumer<GuestConfig> change) {
    cluster.change(state -> change.accept(Objects.requireNonNull(state.findGuest(201)).config()));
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
  void aSingleNodeShutsItsGuestsDownAndStartsThemAgain() throws InterruptedException {
    use(cluster("pve-01"));
    assertThat(plan("{}", null).reviewed().openConfirmations().getFirst().question())
        .contains("shut down")
        .doesNotContain("move");
    RunResult result = run(AGREED, null);
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(2));
    cluster.change(state -> assertThat(state.guests()).allMatch(guest -> guest.isRunning()));
  }

  @Test
  void aSingleNodesGuestsComeBackEvenIfTheyArePivmsWayToIt() throws InterruptedException {
    use(cluster("pve-01"));
    PlanningResult planned = plan(AGREED, null);
    var cutOff = new AtomicBoolean();
    cluster.intercept((request, answer) ->
        cutOff.getAndSet(
                cutOff.get() || (request.isWrite() && request.path().matches(".*/status(/.*)?")))
            ? SimResponse.empty(401, "cut off")
            : answer.apply(request));

    assertThat(run(planned, null).succeeded()).isFalse();
    cluster.advance(Duration.ofMinutes(10));

    node("pve-01", node -> assertThat(node.boots()).isEqualTo(2));
    cluster.change(state -> assertThat(state.guests()).allMatch(guest -> guest.isRunning()));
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
    assertThat(blocks(plan("{\"reboot\": \"always\"}", null, "pve-01")))
        .contains("vm 204 vm204 can't be moved: there is no room on other nodes")
        .doesNotContain("vm 203 vm203 can't be moved");
  }

  @Test
  void aNodeIsNotRestartedWhereItsGuestsWouldLoseADisk() throws InterruptedException {
    pending(config -> config.deleteLater("scsi0", false));

    assertThat(blocks(plan(SHUT_DOWN, null, "pve-01")))
        .contains("detach scsi0 (local-lvm:vm-201-disk-0)", "pivm guest reboot 201");
    assertThat(plan(AGREED, null, "pve-01").reviewed().blocked()).isFalse();
  }

  @Test
  void aPersonIsAskedBeforeARebootThatLeavesAGuestOff() throws InterruptedException {
    assertThat(plan(SHUT_DOWN, null, "pve-01").reviewed().openConfirmations()).isEmpty();
    config(201, "ide2", "local:iso/gone.iso,media=cdrom");

    PlanningResult planned = plan(SHUT_DOWN, null, "pve-01");

    assertThat(planned.reviewed().openConfirmations()).isNotEmpty();
    assertThat(planned.plan().changes().getFirst().notes())
        .anyMatch(note -> note.contains("vm201 is shut down, and wouldn't start again"));
  }

  @Test
  void aPersonIsAskedBeforeARebootOutsideTheWindowOfAGuest() throws InterruptedException {
    String entry =
        """
        [{"type": "vm", "vmid": 201, "hostname": "vm201", "restart": "window"}]
        """;
    declared = new GuestRelations(ManifestReader.read("", entry).value(), List.of());

    PlanningResult outside = plan(SHUT_DOWN, null, "pve-01");

    assertThat(outside.reviewed().openConfirmations()).isNotEmpty();
    assertThat(outside.plan().changes().getFirst().notes())
        .anyMatch(note -> note.endsWith("which these entries ask for: vm 201 vm201"));
    assertThat(plan(AGREED, null, "pve-01").reviewed().openConfirmations()).isEmpty();

    window = new WindowState(Duration.ofHours(1), null);
    PlanningResult inside = plan(SHUT_DOWN, null, "pve-01");

    assertThat(inside.reviewed().openConfirmations()).isEmpty();
    // The scene's runs have no window, as if it had closed since the plan.
    assertThat(run(inside, null).succeeded()).isFalse();
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(1));
  }

  @Test
  void whatTheStopOfItsGuestsMakesActiveIsTold() throws InterruptedException {
    pending(config -> config.putPending("cores", "2"));

    assertThat(plan(SHUT_DOWN, null, "pve-01").plan().changes().getFirst().notes())
        .contains("pending changes of vm 201 vm201 become active: cores none → 2");
  }

  @Test
  void aDiskThatIsRemovedSinceThePlanKeepsItsGuestRunning() throws InterruptedException {
    PlanningResult planned = plan(SHUT_DOWN, null, "pve-01");
    pending(config -> config.deleteLater("scsi0", false));

    RunResult result = run(planned, null);

    assertThat(step(result, "node/pve-01/emptied").message()).contains("detach scsi0");
    boolean running =
        cluster.with(state -> Objects.requireNonNull(state.findGuest(201)).isRunning());
    assertThat(running).isTrue();
  }

  @Test
  void ifAGuestCannotLeaveTheOthersReturnAndTheUpdateEnds() throws InterruptedException {
    var builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T04:00:00Z")))
            .nodes("pve-01", "pve-02", "pve-03")
            .hardware(16, 64L << 30);
    List.of(201, 202, 203).forEach(vmid -> guest(builder, vmid, "pve-01"));
    use(builder.build());
    cluster.advance(Duration.ofSeconds(15));
    cluster.intercept((request, answer) ->
        request.method().equals("POST") && request.path().endsWith("/202/migrate")
            ? new SimResponse(500, "tunnel failed", null, SimResponse.Outcome.ANSWERED)
            : answer.apply(request));

    RunResult result = run(AGREED, null);

    assertThat(step(result, "node/pve-01/emptied").message())
        .contains("tunnel failed", "it is not restarted");
    assertThat(step(result, "203/leave-pve-01").status()).isEqualTo(StepStatus.SKIPPED);
    assertThat(step(result, "201/return-pve-01").message()).startsWith("moved back");
    assertThat(step(result, "node/pve-02/archive").status()).isEqualTo(StepStatus.SKIPPED);
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(1));
    assertThat(update(null).open()).contains("pve-01");
  }
}
