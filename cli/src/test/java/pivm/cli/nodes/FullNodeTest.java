package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.ExitCode;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;

/** On a node that has promised its memory twice over, the memory rail only limits growth. */
@Tag("long")
class FullNodeTest {

  private static final String TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst";

  @TempDir Path folder;

  private RestoreScene scene() throws IOException {
    var scene = new RestoreScene(Shape.HOMELAB, folder);
    scene
        .simulation
        .cluster()
        .change(cluster -> cluster.backupJobs().values().forEach(job -> job.put("enabled", "0")));
    scene.declare(
        """
        [{"vmid": 101, "type": "lxc", "hostname": "wiki", "template": "%s", "storage": "local-lvm:8",
          "memory": %s, "restart": "allowed", "state": "running"}]
        """
            .formatted(TEMPLATE, scene.guest(101, guest -> guest.config().get("memory", ""))));
    return scene;
  }

  private static String run(RestoreScene scene, String line) {
    String result = scene.run(line);
    return result.contains("--confirm") ? scene.run(RestoreScene.confirming(line, result)) : result;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "guest reboot 101 --yes",
        "guest set 101 options.tty=3; apply --yes",
        "snapshot 101 one --yes; rollback 101 one",
        "snapshot 100 one --yes; rollback 100 one",
        "guest restore 101 --start",
        "guest recreate 101",
        "node maintenance pve-1; node maintenance pve-1 --end --yes",
        "guest shutdown 101; undo --yes",
        "guest set 101 memory=256; apply --yes; undo --yes",
        "guest shutdown 100; guest stop 101; guest start 100 --yes; guest start 101 --yes"
      })
  void whatRanBeforeRunsAgain(String lines) throws IOException {
    try (var scene = scene()) {
      for (String line : lines.split("; ", -1)) {
        assertThat(run(scene, line)).as(line).endsWith("exit DONE").doesNotContain("won't start");
      }
      assertThat(List.of(100, 101)).allMatch(vmid -> scene.guest(vmid, Guest::isRunning));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest restore 101 --start", "guest recreate 101"})
  void aKilledRunStartsItsGuestWhenItIsResumed(String line) throws IOException {
    try (var scene = scene()) {
      var down = new AtomicBoolean();
      assertThat(
              scene.killed(
                  RestoreScene.confirming(line, scene.run(line)),
                  call -> down.getAndSet(call.path().endsWith("/status/shutdown"))))
          .isTrue();
      assertThat(run(scene, "resume --yes")).endsWith("exit DONE");
      assertThat(scene.<Boolean>guest(101, Guest::isRunning)).isTrue();
    }
  }

  @Test
  void growthIsRefusedWithTheNameOfTheSetting() throws IOException {
    try (var scene = scene()) {
      scene.run("guest set 101 memory=+512");
      assertThat(scene.run("apply --yes"))
          .contains("set rails.ramBasis to 'used'")
          .doesNotEndWith("exit DONE");
      scene.approved("guest shutdown 101");
      scene.set(104, "memory", "4096");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest start 101 --yes"))
          .contains("must stay free")
          .doesNotEndWith("exit DONE");
    }
  }

  @Test
  void aShutdownThatCannotBeReversedSaysSo() throws IOException {
    try (var scene = scene()) {
      scene.api("PUT", "/nodes/pve-1/qemu/100/config", "memory=12288");
      assertThat(scene.run("guest shutdown 100")).contains("won't start it again");
    }
  }

  @Test
  void onlyANewFolderCountsTheMemoryInUse() throws IOException {
    String add = "guest add new --image " + TEMPLATE + " --yes";
    try (var scene = scene()) {
      scene.run("init --no-git");
      assertThat(folder.resolve("variables.json")).content().doesNotContain("ramBasis");
      var fresh =
          InProcess.asPerson(Files.createDirectory(folder.resolve("new")), scene.simulation);
      fresh.run("init", "--no-git", "--storage", "local-lvm");
      InProcess.Result added = fresh.run(add.split(" "));
      assertThat(added.exit()).as(added.toString()).isEqualTo(ExitCode.DONE);
      assertThat(fresh.run("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    }
  }
}
