package pivm.engine.procedures.hostupdate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.HaResource;

/** Updates the nodes of a simulated cluster one after the other. */
class HostUpdateTest extends HostUpdateScene {
  @Test
  void eachNodeIsArchivedUpgradedDrainedRestartedAndFilledAgainThisOneLast()
      throws InterruptedException {
    PlanningResult planned = plan(AGREED, "pve-01");
    assertThat(planned.plan().steps().stream().map(Step::id).toList())
        .startsWith(
            "node/pve-02/archive",
            "node/pve-02/upgrade",
            "node/pve-02/drain",
            "node/pve-02/emptied",
            "node/pve-02/reboot",
            "node/pve-02/undrain",
            "node/pve-02/returned",
            "node/pve-03/archive")
        .endsWith(
            "node/pve-01/drain",
            "201/leave-pve-01",
            "node/pve-01/emptied",
            "node/pve-01/reboot",
            "node/pve-01/undrain",
            "201/return-pve-01",
            "node/pve-01/returned");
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

  @Test
  void aNodeIsOnlyBackAfterItsDelayForGuests() throws InterruptedException {
    proxmox.call(ApiCall.put("/nodes/pve-02/config").with("startall-onboot-delay", 300));

    RunResult result = run(AGREED, null, "pve-02");

    assertThat(result.succeeded()).as(result.toString()).isTrue();
    cluster.change(state ->
        assertThat(state.node("pve-02").uptime(state.time().millis())).isBetween(300L, 900L));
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
    try (PlanApplier applier = PlanApplier.begin(context(update("pve-01")), "test")) {
      assertThat(applier.settle(new StopSignal()).getFirst().findings())
          .singleElement()
          .satisfies(finding -> {
            assertThat(finding.decision()).isEqualTo("done");
            assertThat(finding.evidence()).contains("is back, healthy and part of the quorum");
          });
    }
    PlanningResult rest = plan(AGREED, "pve-01", true, update("pve-01").open());
    assertThat(rest.plan().steps())
        .extracting(Step::id)
        .containsExactly("node/pve-01/undrain", "201/return-pve-01", "node/pve-01/returned");
    assertThat(rest.reviewed().openConfirmations()).isEmpty();
    assertThat(run(rest, "pve-01").succeeded()).isTrue();
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(2));
    cluster.change(state ->
        assertThat(Objects.requireNonNull(state.findGuest(201)).node()).isEqualTo("pve-01"));
    assertThat(update("pve-01").open()).isEmpty();
  }
}
