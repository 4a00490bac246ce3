package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.GuestsFixture;
import pivm.engine.ExitCode;
import pivm.simulator.LocalRegistry;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

/** The commands for a container that follows an image. */
@Order(1)
class OciContainerTest extends GuestsFixture {
  private final LocalRegistry registry = new LocalRegistry();

  @BeforeEach
  void create() throws IOException {
    declare(
        """
        [{"type": "lxc", "vmid": 210, "hostname": "web", "template": "oci:%s", "storage": "local-lvm:2",
          "state": "running", "options": {"mp0": "local-lvm:1,mp=/data", "env": "TZ=CET"}}]
        """
            .formatted(registry.image("1")));
    registry.push(simulation.cluster(), "1", "1", "/one", "");
    assertThat(pivm.run("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
  }

  @AfterEach
  void closeRegistry() {
    registry.close();
  }

  @Test
  void anUndoBringsBackThePreviousRootDiskAndPinsItsImage() throws IOException {
    String root = value(210, "rootfs");
    String env = value(210, "env");
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    declare(Files.readString(manifest()).replace("CET", "EST"));
    assertThat(pivm.run("plan").out())
        .contains("needs approval", "image 1@", "root disk is replaced");
    done("apply", "--yes");
    assertThat(value(210, "env")).contains("VERSION=2", "TZ=EST");
    registry.refuse(503);
    assertThat(pivm.run("plan").out())
        .contains("image can't be compared")
        .doesNotContainIgnoringCase("no differences.");
    done("undo", "--yes");
    assertThat(value(210, "rootfs")).isEqualTo(root);
    assertThat(value(210, "env")).isEqualTo(env);
    assertThat(manifest()).content().contains(LocalRegistry.digest("1"), "TZ=CET");
    done("drift");
  }

  @Test
  void aRecreatedContainerIsImportedWithItsImageAndItsOwnVariables() throws IOException {
    registry.push(simulation.cluster(), "1", "2", "/two", "lxc.init.uid: 1000\n");
    done("guest", "recreate", "210", "--yes");
    assertThat(value(210, "lxc.init.uid")).isEqualTo("1000");
    declare("[]");
    done("import", "210");
    assertThat(manifest())
        .content()
        .contains(LocalRegistry.digest("2"), "\"TZ=CET\"")
        .doesNotContain("entrypoint");
    done("drift");
  }

  @Test
  void aContainerIsAddedByItsImage() {
    done("guest", "add", "wiki", "--image", "oci:" + registry.image("1"), "--yes");
    assertThat(manifest()).content().containsPattern("(?s)oci:.*wiki.*oci:");
    done("drift");
  }

  @Test
  void anEntryTakesOverTheImageThatRuns() throws IOException {
    registry.push(simulation.cluster(), "2", "2", "/two", "");
    declare(Files.readString(manifest()).replace("web:1", "web:2").replace("CET", "EST"));
    done("import", "210", "--discard-edits");
    assertThat(manifest()).content().contains("web:1", "TZ=CET").doesNotContain("PIVM_IMAGE");
    done("drift");
  }

  @Test
  void anUpdatedContainerIsRecreatedWithoutItsPreviousRootDisk() {
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    done("apply", "--yes");
    done("guest", "recreate", "210", "--yes");
    assertThat(value(210, "unused255")).isEqualTo("unset");
    done("drift");
  }

  @Test
  void anUndoKeepsTheDeclaredEntrypointOfAContainerWhoseImageWasUnknown() throws IOException {
    String root = value(210, "rootfs");
    change(210, guest -> guest.config().putAll(Map.of("env", "TZ=CET")));
    declare(Files.readString(manifest()).replace("\"env\"", "\"entrypoint\": \"/one\", \"env\""));
    registry.push(simulation.cluster(), "1", "2", "/one", "");
    done("apply", "--yes");
    assertThat(value(210, "rootfs")).isNotEqualTo(root);
    InProcess.Result undone = pivm.confirmed("undo", "--yes");
    assertThat(value(210, "rootfs")).as("%s", undone).isEqualTo(root);
    assertThat(value(210, "entrypoint")).isEqualTo("/one");
  }

  private void forgetImage(String env) {
    simulation
        .cluster()
        .change(
            all -> Objects.requireNonNull(all.findGuest(210)).config().putAll(Map.of("env", env)));
  }

  private void declareEntrypoint(String json) throws IOException {
    declare(
        Files.readString(manifest()).replace("\"env\"", "\"entrypoint\": " + json + ", \"env\""));
  }

  @Test
  void anAdoptedContainerKeepsItsOldImagesSettingsAfterAnUndo() throws IOException {
    forgetImage("TZ=CET\0VERSION=1");
    declareEntrypoint("null");
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    done("apply", "--yes");
    assertThat(value(210, "entrypoint")).isEqualTo("/two");
    assertThat(pivm.confirmed("undo", "--yes").toString()).contains("still names the image");
    pivm.run("apply", "--yes");
    assertThat(value(210, "entrypoint")).isEqualTo("/one");
    assertThat(value(210, "env")).isEqualTo("TZ=CET\0VERSION=1");
  }

  @Test
  void anAdoptedContainersPasswordIsKeptAndNeverStored() throws IOException {
    forgetImage("DB_PASSWORD=sesame");
    registry.push(
        simulation.cluster(), "1", "2", "/two", "lxc.environment.runtime: DB_PASSWORD=default\n");
    assertThat(pivm.run("plan", "--json").out()).contains("leave env out").doesNotContain("sesame");
    declare(Files.readString(manifest()).replace(", \"env\": \"TZ=CET\"", ""));
    done("apply", "--yes");
    assertThat(value(210, "env")).contains("DB_PASSWORD=sesame", "VERSION=2");
    try (var files = Files.walk(folder)) {
      assertThat(files.filter(Files::isRegularFile))
          .allSatisfy(file ->
              assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("sesame"));
    }
  }

  @Test
  void anUndoRevertsAnEntrypointThatChangedWithTheImage() throws IOException {
    declareEntrypoint("\"/two\"");
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    assertThat(pivm.run("plan").out())
        .contains(
            "overrides the image's entrypoint and env.TZ",
            "set the key to null",
            "VMID from 999000000");
    done("apply", "--yes");
    done("undo", "--yes");
    assertThat(value(210, "entrypoint")).isEqualTo("/one");
    done("drift");
  }

  @Test
  void theOrderOfVariablesIsNoDifference() throws IOException {
    forgetImage("TZ=CET\0A=1");
    declare("[]");
    done("import", "210");
    forgetImage("A=1\0TZ=CET");
    done("drift");
  }

  @Test
  void aDeclaredPasswordIsNeitherShownNorStored() throws IOException {
    declare(
        Files.readString(manifest())
            .replace("\"state\"", "\"restart\": \"allowed\", \"state\"")
            .replace("CET", "CET\\u0000DB_PASSWORD=sesame"));
    String declared = Files.readString(manifest());
    keepsSecret("plan --json", "apply --yes", "undo --yes");
    declare(declared);
    keepsSecret("apply --yes", "guest recreate 210 --yes");
    declare(declared.replace("CET", "EST"));
    keepsSecret("drift", "apply --yes", "undo --yes");
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    keepsSecret("apply --yes", "undo --yes", "history --json", "guest show 210");
    assertThat(value(210, "env")).contains("DB_PASSWORD=sesame", "VERSION=1");
    declare(declared);
    registry.push(simulation.cluster(), "1", "3", "/bin/false", "");
    keepsSecret("apply --yes");
    assertThat(value(210, "env")).contains("DB_PASSWORD=sesame", "VERSION=1");
  }

  @Test
  void aPasswordInACommandIsForgottenAfterItsRun() throws IOException {
    declare("[]");
    String set = "guest set 210 options.env=DB_PASSWORD=sesame --direct";
    keepsSecret(set + " --yes", "history --json");
    assertThat(pivm.run("guest", "show", "210").out()).contains("DB_PASSWORD");
  }

  private void keepsSecret(String... commands) throws IOException {
    for (String command : commands) {
      String[] words = command.split(" ", -1);
      InProcess.Result result = command.endsWith("--yes") ? pivm.confirmed(words) : pivm.run(words);
      assertThat(result.toString()).as(command).doesNotContain("sesame");
      try (var files = Files.walk(folder)) {
        assertThat(files.filter(file -> Files.isRegularFile(file) && !file.equals(manifest())))
            .as(command)
            .allSatisfy(file ->
                assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("sesame"));
      }
    }
  }

  @Test
  void aPulledImageIsNoTraceOfALostContainer() throws IOException {
    declare(Files.readString(manifest()).replace("210", "211").replace("\"web\"", "\"wiki\""));
    Faults.in(simulation.cluster())
        .once(
            call -> call.method().equals("POST") && call.path().endsWith("/lxc"),
            new Fault.ErrorResponse(400, "Parameter verification failed."));
    InProcess.Result failed = pivm.run("apply", "--yes");
    assertThat(failed.exit()).as(failed.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(pivm.run("undo", "--dry-run").out()).contains("211: removed");
    done("apply", "--yes");
    assertThat(value(211, "hostname")).isEqualTo("wiki");
  }

  @Test
  void noImageIsPulledForALostContainer() {
    simulation.cluster().change(all -> all.removeGuest(Objects.requireNonNull(all.findGuest(210))));
    InProcess.Result result = pivm.run("apply", "--yes");
    assertThat(result.out().replaceAll("\\s+", " "))
        .containsOnlyOnce("no longer exists")
        .doesNotContain("changed in");
  }

  @Test
  void aTimeZoneThatContainersDontTakeIsInvalid() throws IOException {
    declare(Files.readString(manifest()).replace("\"env\"", "\"timezone\": \"Etc/UTC\", \"env\""));
    assertThat(pivm.run("validate").toString()).contains("host, UTC or");
  }

  @Test
  void aFractionalSizeStaysAsItWasWritten() throws IOException {
    declare(
        Files.readString(manifest())
            .replace("\"env\"", "\"mp1\": \"local-lvm:0.1,mp=/a\", \"env\""));
    assertThat(done("apply", "--yes").out()).contains("local-lvm:0.1,");
    declare(Files.readString(manifest()).replace("mp=/a", "mp=/b"));
    ends(ExitCode.PARTLY_DONE, "apply", "--yes");
    done("undo", "--yes");
    assertThat(manifest()).content().contains("local-lvm:0.1,mp=/a");
  }

  @Test
  void anImportLeavesOutPasswordsAndAnUpdateKeepsThem() throws IOException {
    forgetImage(value(210, "env") + "\0DB_PASSWORD=sesame");
    assertThat(pivm.run("import", "210").toString()).doesNotContain("sesame");
    assertThat(manifest()).content().contains("TZ=CET").doesNotContain("sesame");

    declare("{\"defaults\": {\"options\": {\"env\": \"A=1\"}}, \"guests\": []}");
    assertThat(done("import", "210").err()).contains("seems to hold a password");
    assertThat(manifest()).content().doesNotContain("sesame");
    done("drift");
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    declare(Files.readString(manifest()).replaceAll("@sha256:\\w+", ""));
    done("apply", "--yes");
    assertThat(value(210, "env")).contains("DB_PASSWORD=sesame", "TZ=CET", "VERSION=2");
    assertThat(pivm.run("guest", "recreate", "210", "--yes").toString()).doesNotContain("sesame");
    assertThat(done("guest", "recreate", "210", "--yes").out())
        .contains("created and removed again");
    assertThat(value(210, "env")).contains("DB_PASSWORD=sesame", "TZ=CET", "VERSION=2");
  }

  @Test
  void anAdoptionNamesTheImageAndTheMountPointThatStartsEmpty() throws IOException {
    forgetImage("TZ=CET");
    declare(
        Files.readString(manifest()).replace("\"env\"", "\"mp1\": \"local-lvm:1,mp=/a\", \"env\""));
    assertThat(pivm.run("plan").out().replaceAll("\\s+", " "))
        .contains("web:1@", "mp1 starts empty")
        .doesNotContain("mp0 starts empty", "image changes");
  }

  @Test
  void anUndoDoesNotSayThatADetachedMountPointStays() {
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    done("guest", "set", "210", "options.mp1=local-lvm:1,mp=/a");
    done("apply", "--yes");
    assertThat(pivm.run("undo", "--dry-run").out()).contains("the data on mp0 stays");
  }

  @Test
  void aFailedUpdateSaysThatTheSnapshotWasReplaced() {
    done("guest", "set", "210", "memory=768");
    done("apply", "--yes");
    registry.push(simulation.cluster(), "1", "2", "/bin/false", "");
    assertThat(pivm.confirmed("apply", "--yes").out())
        .contains("replaced the snapshot")
        .doesNotContain("deleted the snapshot");
  }

  @Test
  void theSnapshotFromBeforeANewImageOutlastsTheNextEdit() {
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    done("apply", "--yes");
    done("guest", "set", "210", "memory=768", "--apply", "--yes");
    assertThat(done("snapshot", "list", "210").out())
        .contains("pre_automation_backup ", "pre_automation_backup_2");
  }

  @Test
  void theDataFromBeforeANewImageOutlastsItsUndo() {
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    done("apply", "--yes");
    done("undo", "--yes");
    assertThat(done("snapshot", "list", "210").out())
        .contains("pre_automation_backup ", "pre_automation_backup_2");
  }

  @Test
  void aPlanNamesAChangedPassword() throws IOException {
    forgetImage(value(210, "env") + "\0DB_PASSWORD=sesame");
    declare(Files.readString(manifest()).replace("CET", "CET\\u0000DB_PASSWORD=millet"));
    assertThat(pivm.run("plan").out())
        .contains("env changes a hidden value")
        .doesNotContain("sesame", "millet");
    declare(Files.readString(manifest()).replace("CET", "EST"));
    assertThat(pivm.run("plan").out()).contains("TZ=EST").doesNotContain("sesame", "millet");
  }

  @Test
  void anUndoGivesTheEntrypointBackToTheImage() throws IOException {
    declareEntrypoint("\"/own\"");
    pivm.run("apply", "--yes");
    done("undo", "--yes");
    assertThat(manifest()).content().doesNotContain("/own", "/one");
    assertThat(value(210, "entrypoint")).isEqualTo("/one");
    done("drift");
  }
}
