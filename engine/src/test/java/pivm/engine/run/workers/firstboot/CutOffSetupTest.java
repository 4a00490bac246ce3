package pivm.engine.run.workers.firstboot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.progress.RunResult;
import pivm.simulator.state.ContainerSystem;

/** If a run is killed around a guest's first start, the setup runs exactly once or is reported. */
class CutOffSetupTest {
  private static final String WEB =
      """
      [{"type": "lxc", "vmid": 210, "hostname": "web-1", "state": "running", "node": "pve-01",
        "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
        "setup": {"packages": ["nginx"], "script": "web.sh"}}]
      """;

  @TempDir Path folder;
  private SetupWorld world;

  @BeforeEach
  void start() {
    world = new SetupWorld(folder, 210, WEB);
  }

  @Test
  void oneThatWasNotBegunIsStillToBeDone() throws InterruptedException {
    world.killedAt("begin", 1);
    assertThat(world.settle())
        .singleElement()
        .satisfies(one -> assertThat(one.evidence()).contains("not started"));
    assertThat(world.steps()).containsExactly("210/setup");
    assertThat(world.apply().succeeded()).isTrue();
    assertThat(world.begun()).isEqualTo(1);
    assertThat(world.steps()).isEmpty();
  }

  @Test
  void oneThatWentOnByItselfIsFoundAndNotRunAgain() throws InterruptedException {
    world.killedAt("poll", 1);
    assertThat(world.settle())
        .singleElement()
        .satisfies(one -> assertThat(one.evidence()).contains("installed nginx"));
    assertThat(world.steps()).isEmpty();
    assertThat(world.begun()).isEqualTo(1);
  }

  @Test
  void oneThatWasCutOffInTheMiddleIsToldWithTheCommandThatRunsItAgain()
      throws InterruptedException {
    world.killedAt("poll", 1);
    world.power("stop", "start");
    assertThat(world.settle())
        .singleElement()
        .satisfies(one -> assertThat(one.evidence()).contains("pivm guest setup 210"));
    assertThat(world.steps()).isEmpty();
    assertThat(world.begun()).isEqualTo(1);
  }

  @Test
  void aScriptThatWasChangedSinceItWasPlannedIsNotRun() throws InterruptedException {
    PlanningResult before = world.plan();
    RunResult result = world.apply(before, "rm -rf /\n");
    assertThat(result.steps().getLast().message()).contains("has changed since the plan was made");
    assertThat(world.begun()).isZero();
    assertThat(world.steps()).containsExactly("210/setup");
  }

  @Test
  void aStartedContainerWithoutItsNetworkSaysSo() throws InterruptedException {
    world.killedAt("begin", 1);
    world.settle();
    world.guest(guest -> guest.system().trouble(ContainerSystem.Trouble.NO_NETWORK));
    RunResult result = world.apply();
    assertThat(result.succeeded()).isFalse();
    assertThat(result.steps().getLast().message())
        .contains("it has no default route", "pivm guest setup 210");
    assertThat(world.steps()).isEmpty();
  }
}
