package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.RestoreScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** A change that somebody left pending in Proxmox is not shown as a value from git. */
class UndeclaredPendingTest {
  @TempDir Path folder;

  @Test
  void anUndeclaredKeyHasOneRowAndNoValueInGit() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      var environment =
          InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
      var pivm = new InProcess(folder, environment, new Terminal(true, true, true, 120, false), "");
      SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]");
      assertThat(pivm.run("import", "101").exit()).isEqualTo(ExitCode.DONE);
      simulation
          .cluster()
          .with(cluster -> {
            Objects.requireNonNull(cluster.findGuest(101)).config().putPending("vga", "qxl");
            return true;
          });

      assertThat(rows(pivm.run("drift"))).singleElement().asString().containsOnlyOnce("qxl");
      assertThat(rows(pivm.run("plan", "101")))
          .singleElement()
          .asString()
          .matches("vga +qxl +left alone; waits for a restart.*");
      assertThat(rows(pivm.run("guest", "show", "101")))
          .singleElement()
          .asString()
          .matches("vga +qxl +none");
    }
  }

  private static List<String> rows(InProcess.Result result) {
    return result.out().lines().filter(line -> line.contains("qxl")).toList();
  }

  @Test
  void revertingAnEntryDoesNotAttachItsDiskTwice() throws IOException {
    try (var scene = new RestoreScene(Shape.HOMELAB, folder)) {
      scene.run("import 100");
      String volume =
          scene.guest(100, guest -> String.valueOf(guest.config().get("scsi0"))).split(",", 2)[0];
      scene.api("PUT", "/nodes/pve-1/qemu/100/config", "hotplug=0");
      scene.api("PUT", "/nodes/pve-1/qemu/100/config", "delete=scsi0", "sata0=" + volume);

      assertThat(scene.run("apply --yes"))
          .contains("has the same volume as")
          .endsWith("exit BLOCKED");
    }
  }
}
