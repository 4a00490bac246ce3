package pivm.engine.procedures.guestupdate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.simulator.state.ContainerSystem;

class VmPatchingTest {
  private static final String ALL =
      "{\"vms\": \"*\", \"reboot\": \"if-required\", \"rollback_on_failure\": true}";
  private static final String OLD = "3.5.1-1";
  private static final String NEW = "3.5.4-1";
  private static final String RANGE =
      "[{\"type\": \"vm\", \"vmid\": \"9001-9003\", \"template\": \"EXISTING\"}]";

  @TempDir Path folder;

  private PatchingWorld world(String guests, int... vmids) {
    var world = new PatchingWorld(folder, vmids);
    world.vms(guests);
    return world;
  }

  @Test
  void aVmGetsASnapshotItsPackagesAndARestartWithoutAShellOnItsNode() throws InterruptedException {
    PatchingWorld world = world("[]", 201, 9000);
    PlanningResult planned = world.plan(ALL);
    assertThat(planned.plan().steps().stream().map(Step::id))
        .containsExactly("9000/snapshot", "9000/upgrade", "9000/reboot-if-required");
    assertThat(planned.plan().steps())
        .noneMatch(step -> step.operation() instanceof Work work && work.needsShell());
    RunResult result = world.patch(planned);
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    assertThat(result.steps().getLast().message()).isEqualTo("restarted for libc6");
    assertThat(world.versions("openssl")).isEqualTo(Map.of(201, OLD, 9000, NEW));
    assertThat(world.last().getFirst().text("subject")).isEqualTo("vm 9000");
  }

  @Test
  void noVmIsPatchedUnlessItIsSelected() throws InterruptedException {
    var world = new PatchingWorld(folder, 201, 9001);
    world.patch(ALL);
    world.vms("[]");
    assertThat(world.plan("{\"include\": \"*\"}").plan().steps()).isEmpty();
    assertThat(world.versions("openssl")).isEqualTo(Map.of(201, NEW, 9001, OLD));
  }

  @Test
  void aFailedVmGoesBackAndTheRestOfItsGroupIsLeftAlone() throws InterruptedException {
    PatchingWorld world = world(RANGE, 9001, 9002, 9003, 9004);
    world.system(9002, system -> system.trouble(ContainerSystem.Trouble.LOSES_SERVICE));
    RunResult result = world.patch(ALL);
    assertThat(result.toString()).contains("rolled back to");
    assertThat(world.versions("openssl"))
        .isEqualTo(Map.of(9001, NEW, 9002, OLD, 9003, OLD, 9004, NEW));
    assertThat(world.running(9002)).isTrue();
    world.system(9003, system -> assertThat(system.begun()).isZero());
  }

  @Test
  void theGuestsOfAGroupTakeTurnsAndThoseThatAreNeededGoFirst() throws InterruptedException {
    String guests =
        """
        [{"type": "vm", "vmid": 9001, "template": "EXISTING", "needs": 9002},
         {"type": "vm", "vmid": 9002, "template": "EXISTING"}]
        """;
    PlanningResult planned =
        world(guests, 9001, 9002, 9003)
            .plan("{\"vms\": \"*\", \"groups\": \"9001-9002\", \"reboot\": \"if-required\"}");
    Map<String, Step> steps = new HashMap<>();
    planned.plan().steps().forEach(step -> steps.put(step.id(), step));
    assertThat(Objects.requireNonNull(steps.get("9001/snapshot")).after())
        .containsExactly("9002/reboot-if-required");
    assertThat(Objects.requireNonNull(steps.get("9003/snapshot")).after()).isEmpty();
  }

  @Test
  void vmsWhoseNamesOnlyDifferInANumberTakeTurns() throws InterruptedException {
    PatchingWorld world = world("[]", 9001, 9002);
    world.cluster.change(all ->
        List.of(1, 2)
            .forEach(number ->
                Objects.requireNonNull(all.findGuest(9000 + number))
                    .config()
                    .put("name", "dns-" + number)));

    assertThat(world.plan("{\"vms\": \"*\"}").plan().steps())
        .filteredOn(step -> step.id().endsWith("/snapshot") && !step.after().isEmpty())
        .hasSize(1);
  }

  @Test
  void windowsAndAVmWithoutAgentAreNamed() throws InterruptedException {
    PatchingWorld world = world("[]", 9007, 9008);
    ContainerPatching.Prepared prepared = world.prepare(ALL);
    Inventory seen = world.context().observer().observe(ObservationRequest.of(prepared.guests()));
    Plan plan = prepared.plan(seen, new DesiredState(List.of()));
    assertThat(plan.steps()).isEmpty();
    assertThat(prepared.left().get(9007)).startsWith("its guest agent is disabled");
    assertThat(prepared.left().get(9008)).startsWith("Windows isn't supported");
    assertThat(plan.coverage().complete()).isFalse();
  }

  @Test
  void anUpgradeWhoseConnectionIsLostIsSettledAndNotRepeated() throws InterruptedException {
    PatchingWorld world = world("[]", 9001);
    world.way(real ->
        new Proxmox() {
          private boolean begun;

          @Override
          public Response answer(ApiCall call) {
            if (begun && call.path().contains("/agent/")) {
              throw new ProxmoxException.Unreachable(call, "no route", false, null);
            }
            begun |= call.parameters().getOrDefault("input-data", "").contains("pivm-patch begin");
            return real.answer(call);
          }

          @Override
          public void close() {}
        });
    assertThat(world.patch(ALL).count(StepStatus.UNSETTLED)).isOne();
    world.way(real -> real);
    assertThat(world.settle().getFirst().findings().getFirst().decision()).isEqualTo("done");
    world.system(9001, system -> assertThat(system.begun()).isOne());
    assertThat(world.versions("openssl")).isEqualTo(Map.of(9001, NEW));
  }
}
