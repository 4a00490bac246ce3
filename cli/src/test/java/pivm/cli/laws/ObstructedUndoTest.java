package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a run didn't do itself must not keep it from going back. */
class ObstructedUndoTest {
  private static final String APPLY = "pivm apply --yes";
  private static final String UNDO = "pivm undo --yes";

  @TempDir Path folder;
  private SimulatedTestbed testbed;
  private Scene scene;

  @BeforeEach
  void begin() throws IOException {
    testbed = new SimulatedTestbed("1", folder);
    scene = new Scene(testbed, folder);
    new Walk(List.of(), List.of()).prepare(scene, new Tally());
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  @Test
  void aVmThatCannotStartNeedsNoBackupToGoBack() {
    scene.prepare(
        "qm set 100 --scsi1 laws-spare:1,format=raw --hotplug disk",
        "qm set 100 --vga virtio",
        "alter no-start 100 'vga: virtio'",
        "alter wait 48",
        "maybe pivm guest reboot 100 --yes");
    assertThat(scene.dump().runs("100")).as(scene.transcript(2)).isFalse();

    scene.prepare(UNDO);

    assertThat(scene.dump().runs("100")).isTrue();
    assertThat(scene.lastOutput()).contains("no snapshot or backup");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pivm pool remove lab",
        "write cluster/pools.json '{\"pools\": [{\"id\": \"lab\", \"state\": \"absent\"}]}'"
      })
  void aPoolComesBackWithItsDeclaredPermission(String removal) {
    scene.prepare(
        "pveum user add anna@pve",
        "pivm pool add lab",
        "pivm permission add anna@pve:/pool/lab roles=PVEVMUser",
        APPLY,
        removal,
        "pivm plan",
        "pivm apply pools --yes");
    assertThat(testbed.get("/access/acl").toString()).doesNotContain("/pool/lab");

    scene.prepare(UNDO);

    assertThat(testbed.get("/access/acl").toString()).as(scene.transcript(2)).contains("/pool/lab");
    assertThat(scene.manifestTexts().get("cluster/permissions.json"))
        .as(scene.transcript(2))
        .contains("/pool/lab");
    assertThat(scene.transcript(2)).doesNotContain("Can't be undone");
    scene.prepare("pivm plan --detailed-exitcode");
  }
}
