package pivm.engine.run.workers.firstboot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.run.progress.RunResult;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Volume;

/** Sets up a VM through cloud-init and leaves no trace of it in the VM's configuration. */
class CloudInitSetupTest {
  private static final String WEB =
      """
      [{"type": "vm", "vmid": 310, "hostname": "web-1", "state": "running", "node": "pve-01",
        "template": "local:import/debian-13-cloud.qcow2", "storage": "local-lvm:16",
        "cloud_init": {"ipconfig0": "ip=dhcp"}, "options": {"agent": 1},
        "setup": {"packages": ["nginx"], "script": "web.sh"}}]
      """;

  @TempDir Path folder;
  private SetupWorld world;

  @BeforeEach
  void start() {
    world = new SetupWorld(folder, 310, WEB);
  }

  private List<String> snippets() {
    return world
        .cluster()
        .with(state ->
            state.storages().get("local").space("pve-01").volumes().stream()
                .filter(volume -> volume.content().equals("snippets"))
                .map(Volume::name)
                .toList());
  }

  private void assertNothingIsLeft() {
    world.guest(guest -> assertThat(guest.config().get("cicustom")).isNull());
    assertThat(snippets()).isEmpty();
  }

  private void assertSetUpOnce() throws InterruptedException {
    world.guest(guest -> {
      assertThat(guest.system().setups())
          .singleElement()
          .satisfies(one -> {
            assertThat(one.packages()).containsExactly("nginx");
            assertThat(one.script()).isEqualTo(SetupWorld.SCRIPT);
          });
      assertThat(guest.system().services()).contains("nginx");
      assertThat(Objects.requireNonNull(guest.cloudInit()).vendor()).isEmpty();
    });
    assertNothingIsLeft();
    assertThat(world.steps()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "1, \"hotplug\": \"disk,network,usb,cloudinit\""})
  void itsFirstStartSetsItUpAndNoLaterOne(String options) throws InterruptedException {
    world.manifest(WEB.replace("\"agent\": 1", "\"agent\": " + options));
    assertThat(world.steps()).containsSubsequence("310/hand-over", "310/start", "310/setup");
    RunResult result = world.apply();
    assertThat(result.steps().getLast().message()).isEqualTo("installed nginx");
    assertSetUpOnce();
    world.power("stop", "start");
    assertThat(world.begun()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"put, was not passed", "poll, installed nginx", "drop, installed nginx"})
  void aRunThatIsKilledIsTakenUpAgain(String verb, String found) throws InterruptedException {
    world.killedAt(verb, 1);
    assertThat(world.settle())
        .singleElement()
        .satisfies(one -> assertThat(one.evidence()).contains(found));
    assertThat(world.apply().succeeded()).isTrue();
    assertSetUpOnce();
  }

  @Test
  void whatFailsIsToldWithItsOutput() throws InterruptedException {
    world.killedAt("poll", 1);
    world.guest(guest -> guest.system().trouble(ContainerSystem.Trouble.NO_NETWORK));
    assertThat(world.settle())
        .singleElement()
        .satisfies(one ->
            assertThat(one.evidence()).contains("it has no default route", "pivm guest setup 310"));
  }

  @Test
  void withoutAGuestAgentItIsToldThatNobodyKnows() throws InterruptedException {
    world.manifest(WEB.replace("\"agent\": 1", "\"onboot\": 1"));
    assertThat(world.plan().plan().changes().toString()).contains("the result can't be checked");
    RunResult result = world.apply();
    assertThat(result.succeeded()).isTrue();
    assertThat(result.steps().getLast().message()).contains("the result is unknown");
    assertNothingIsLeft();
    assertThat(world.steps()).isEmpty();
  }

  @Test
  void anAgentThatNeverAnswersIsAFailure() throws InterruptedException {
    world.killedAt("poll", 1);
    world.guest(guest -> guest.cooperative(false));
    assertThat(world.settle())
        .singleElement()
        .satisfies(one ->
            assertThat(one.evidence())
                .contains(
                    "PIVM can't tell whether its setup has finished", "agent is not running"));
    assertNothingIsLeft();
  }

  @Test
  void whatARunHasLeftIsTakenOut() throws InterruptedException {
    String without = WEB.replaceFirst(",\\s*\"setup\".*\\}\\}\\]", "}]");
    world.manifest(without);
    world.apply();
    world.guest(
        guest -> guest.config().put("cicustom", "vendor=local:snippets/pivm-setup-310-1790000000"));
    assertThat(world.steps()).containsExactly("310/take-back");
    assertThat(world.apply().succeeded()).isTrue();
    assertNothingIsLeft();
    world.guest(guest -> guest.config().put("cicustom", "vendor=local:snippets/web.yaml"));
    assertThat(world.steps()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"ipconfig0\" | \"cicustom\": \"user=local:snippets/a\", \"ipconfig0\" | already has custom cloud-init files",
        "\"cloud_init\": {\"ipconfig0\": \"ip=dhcp\"}, | '' | needs a cloud-init drive",
        "\"agent\": 1 | \"ostype\": \"win11\" | only works on Linux",
        "\"agent\": 1 | \"citype\": \"opennebula\" | remove citype"
      })
  void whatCloudInitCouldNotDoIsToldBeforeAnythingIsMade(String part, String other, String why)
      throws InterruptedException {
    world.manifest(WEB.replace(part, other));
    assertThat(world.plan().plan().steps()).isEmpty();
    assertThat(world.plan().plan().obstacles())
        .singleElement()
        .extracting(Obstacle::message)
        .asString()
        .contains(why);
  }

  @Test
  void aNodeWithoutAStorageForItIsToldTheCommandThatAllowsIt() throws InterruptedException {
    world
        .cluster()
        .change(state ->
            state.storages().get("local").options().put("content", "import,images,vztmpl"));
    assertThat(world.plan().plan().obstacles())
        .singleElement()
        .extracting(Obstacle::message)
        .asString()
        .contains("pvesm set local --content images,import,snippets,vztmpl");
  }
}
