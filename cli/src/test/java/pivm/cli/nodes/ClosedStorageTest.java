package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.shape.Shape;

/** Plans that use a storage, and also disable, remove or narrow it. */
class ClosedStorageTest {
  private static final String DISABLED = "'type': 'dir', 'path': '/spare', 'disable': true";
  private static final String NARROWED = "'type': 'dir', 'path': '/spare', 'content': 'iso'";
  private static final String REMOVED = "'state': 'absent'";

  @TempDir Path folder;
  private RestoreScene scene;

  @BeforeEach
  void start() throws IOException {
    scene = new RestoreScene(Shape.HOMELAB, folder, "Datastore.Allocate");
    scene.api("PUT", "/cluster/backup/nightly", "schedule=2099-01-01");
    scene.api(
        "POST",
        "/storage",
        "storage=spare",
        "type=dir",
        "path=/spare",
        "content=images,iso,vztmpl");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private void spare(String fields) throws IOException {
    SafeFile.write(
        folder.resolve("cluster/storages.json"),
        ("{'storages': [{'id': 'spare', " + fields + "}]}").replace('\'', '"'));
  }

  private void guest(int vmid, String fields) throws IOException {
    scene.declare(
        "[{'type': 'vm', 'vmid': %d, 'hostname': '%s', %s}]"
            .formatted(vmid, vmid == 106 ? "docker" : "new", fields)
            .replace('\'', '"'));
  }

  private void disk(String value) throws IOException {
    guest(106, "'options': {'scsi5': '" + value + "'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {DISABLED + "|which is disabled", NARROWED + "|allow", REMOVED + "|also needs it"})
  void nothingNewGoesThere(String fields, String reason) throws IOException {
    spare(fields);
    disk("spare:1");
    assertThat(scene.run("plan")).contains("locked", reason);
    guest(900, "'storage': 'spare:1'");
    assertThat(scene.run("plan")).contains("locked");
    disk("local-lvm:1");
    scene.run("apply guests --yes");
    disk("spare:1");
    assertThat(scene.run("plan")).contains("locked", reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {DISABLED, NARROWED, REMOVED})
  void noImageIsFetchedThere(String fields) throws IOException {
    spare(fields);
    scene.declare("[]");
    SafeFile.write(
        folder.resolve("storage/host/proxmox_iso_sync.json"),
        "[{'os': 'debian', 'source_page': 'pveam', 'pattern': 'debian-13-standard_.*', 'node': 'pve-1', 'storage': 'spare'}]"
            .replace('\'', '"'));
    assertThat(scene.run("plan")).contains("also needs it");
  }

  @Test
  void otherContentCanBeClosed() throws IOException {
    spare("'type': 'dir', 'path': '/spare', 'content': 'images'");
    disk("spare:1");
    assertThat(scene.approved("apply --yes")).endsWith("exit DONE");
  }

  @Test
  void aDiskLeavesBeforeItsStorageIsDisabled() throws IOException {
    disk("spare:1");
    assertThat(scene.run("apply --yes")).endsWith("exit DONE");
    spare(DISABLED);
    disk("local-lvm:1");
    String plan = scene.run("apply --yes");
    assertThat(scene.run(RestoreScene.confirming("apply --yes", plan)))
        .contains("Only after docker");
    assertThat(
            scene.run(
                "apply --yes" + plan.replaceFirst(".*command with( --confirm .*?) +exit .*", "$1")))
        .endsWith("exit DONE");
    assertThat(scene.config(106)).contains("scsi5: local-lvm:");
  }
}
