package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;

/** A clone only gets its own settings after it has been copied from its template. */
class RecreatedCloneTest {
  private static final String RECREATE = "guest recreate 300 --yes";
  private RestoreScene scene;

  @BeforeEach
  void cloneATemplate(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder);
    call(
        "/nodes/pve-1/qemu",
        "vmid=900",
        "name=base",
        "memory=256",
        "scsi0=local-lvm:1",
        "net0=virtio,bridge=vmbr0");
    call("/nodes/pve-1/qemu/900/template");
    scene.run(
        "guest add 300 type=vm hostname=app template=900 memory=384 state=running net0=virtio,bridge=vmbr0,firewall=1");
    assertThat(scene.run("apply --yes")).endsWith("exit DONE");
  }

  private void call(String path, String... parameters) {
    scene.api("POST", path, parameters);
    scene.simulation.cluster().advance(Duration.ofMinutes(1));
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"state=running", "state=", "state= ha=null"})
  void aResumeConfiguresItBeforeItStarts(String power) throws IOException {
    scene.run("guest set 300 " + power);
    String card = scene.guest(300, one -> one.config().get("net0", ""));
    String approved = RestoreScene.confirming(RECREATE, scene.run(RECREATE));
    assertThat(scene.killedAfter(approved, "900/clone", 300)).isTrue();

    assertThat(scene.approved("resume --yes")).endsWith("exit DONE");
    assertThat(scene.<String>guest(300, one -> one.config().get("memory", ""))).isEqualTo("384");
    assertThat(scene.config(300)).contains(card);
    assertThat(scene.<Boolean>guest(300, Guest::isRunning)).isTrue();
    assertThat(scene.run("plan --detailed-exitcode")).endsWith("exit DONE");
  }

  @Test
  void itKeepsItsAddressAndItsBackupHoweverOftenItIsInterrupted() throws IOException {
    String card = scene.guest(300, one -> one.config().get("net0", ""));
    String approved = RestoreScene.confirming(RECREATE, scene.run(RECREATE));
    assertThat(scene.killedAfter(approved, "900/clone", 300)).isTrue();
    assertThat(scene.run("snapshot 300 mine --yes")).endsWith("exit DONE");
    String resume = RestoreScene.confirming("resume --yes", scene.run("resume --yes"));
    assertThat(scene.killedAfter(resume, "vzdump", 300)).isTrue();

    assertThat(scene.approved("resume --yes")).endsWith("exit DONE");
    assertThat(scene.config(300)).contains(card, "memory: 384");
    assertThat(scene.approved("guest restore 300 --yes")).endsWith("exit DONE");
    assertThat(scene.config(300)).contains(card, "memory: 384");
  }

  @Test
  void itKeepsItsAddressIfItsSettingsAreRefusedAtFirst() {
    String card = scene.guest(300, one -> one.config().get("net0", ""));
    scene
        .simulation
        .cluster()
        .intercept((request, answer) ->
            request.isWrite() && request.path().endsWith("300/config")
                ? SimResponse.empty(400, "refused")
                : answer.apply(request));
    assertThat(scene.approved(RECREATE)).endsWith("exit FAILED");
    scene.simulation.cluster().intercept((request, answer) -> answer.apply(request));

    assertThat(scene.approved("resume --yes")).endsWith("exit DONE");
    assertThat(scene.config(300)).contains(card, "memory: 384");
  }

  @Test
  void aPlanSaysIfStorageIsNotTheTemplatesDisk() {
    call("/nodes/pve-1/qemu", "vmid=901", "name=old", "virtio0=local-lvm:1");
    call("/nodes/pve-1/qemu/901/template");
    scene.run("guest add 301 type=vm hostname=big template=901 storage=local-lvm:2");

    assertThat(scene.run("plan")).contains("is a further, empty disk", "declare virtio0");
  }

  @Test
  void itsBootOrderMayNameADataDisk() {
    scene.run("guest set 300 scsi1=local-lvm:1 boot=order=scsi0;scsi1 restart=allowed");
    assertThat(scene.run("apply --yes")).endsWith("exit DONE");

    assertThat(scene.approved(RECREATE)).endsWith("exit DONE");
    assertThat(scene.config(300)).contains("boot: order=scsi0;scsi1", "scsi1: local-lvm:");
  }
}
