package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.settings.SettingKeys;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** What a terminal asks about an edit, and which answers count. */
class EditOfferTest {
  private static final Terminal PERSON = new Terminal(true, true, true, 200, false, true, false);

  @TempDir Path folder;
  private Simulation simulation;
  private Path manifest;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500), Shape.HOMELAB);
    manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    SafeFile.write(manifest, "[]\n");
    script("import 101");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result script(String line) {
    return InProcess.asPerson(folder, simulation).run(line.split(" "));
  }

  private String type(String line, String answers, ExitCode exit) {
    var result =
        new InProcess(folder, InProcess.asPerson(folder, simulation).environment(), PERSON, answers)
            .run(
                Stream.of(line.split(" "))
                    .map(word -> word.replace('~', ' '))
                    .toArray(String[]::new));
    assertThat(result.exit()).as(result.screen()).isEqualTo(exit);
    return result.screen();
  }

  private String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(cluster ->
            String.valueOf(Objects.requireNonNull(cluster.findGuest(vmid)).config().get(key)));
  }

  @Test
  void aDeclinedEditStaysAndAnAcceptedOneIsAppliedAlone() {
    assertThat(type("set 101 --cores 3", "\n", ExitCode.DONE))
        .contains("cores 1 → 3", "The edit stays in the manifest. Next: pivm apply 101");
    assertThat(type("set 101 --memory 900", "y\n", ExitCode.DONE)).containsOnlyOnce("?");
    assertThat(value(101, "memory")).isEqualTo("900");
    assertThat(value(101, "cores")).isEqualTo("1");
    assertThat(script("plan").out()).contains("cores 1 → 3");
  }

  @Test
  void scriptsOnlyEdit() {
    for (String option : List.of("--no-apply", "--yes", "--quiet", "--json")) {
      assertThat(type("guest set 101 cores=3 " + option, "y\n", ExitCode.DONE)).doesNotContain("?");
    }
    assertThat(script("guest set 101 cores=2").out()).contains("Next: pivm plan, then pivm apply.");
    assertThat(value(101, "cores")).isEqualTo("1");
  }

  @Test
  void aBlockedEditCanBeTakenBack() throws IOException {
    String before = Files.readString(manifest);
    type("resize 101 rootfs 1G", "\n", ExitCode.BLOCKED);
    assertThat(manifest).hasContent(before);
    assertThat(type("resize 101 rootfs 1G", "n\n", ExitCode.DONE)).contains("The edit stays");
  }

  @Test
  void aYIsEnoughForARestartButNotForALoss() {
    type("reboot 101", "y\n", ExitCode.DONE);
    type("stop 101", "y\ny\n", ExitCode.UNCONFIRMED);
    type("stop 101", "y\nyes\n", ExitCode.DONE);
    assertThat(type("set 101 state=absent", "y\nyes\n", ExitCode.DONE))
        .contains("That isn't enough here. Type wiki", "Declined");
    assertThat(value(101, "hostname")).isEqualTo("wiki");
  }

  @Test
  void anUndeclaredGuestThatIsNamedIsImportedWithoutItsNotes() throws IOException {
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(104))
                .config()
                .putAll(Map.of("description", "private")));
    String before = Files.readString(manifest);
    assertThat(script("guest set 104 cores=2").err()).contains("is not in any manifest");
    assertThat(type("set vpn --cores 2 --dry-run", "", ExitCode.DONE)).contains("cores 1 → 2");
    type("set vpn --cores many", "y\n", ExitCode.BAD_MANIFEST);
    type("set node:pve-1 --cores 2", "y\n", ExitCode.WRONG_USAGE);
    assertThat(manifest).hasContent(before);

    assertThat(type("set vpn --cores 2", "y\n", ExitCode.DONE)).containsOnlyOnce("?");
    assertThat(value(104, "cores")).isEqualTo("2");
    assertThat(value(104, "description")).contains("private");
    assertThat(manifest).content().contains("vpn").doesNotContain("private");
    type("undo", "y\n", ExitCode.DONE);
    assertThat(value(104, "cores")).isEqualTo("1");

    type("resize 100 scsi0 +1G --apply", "", ExitCode.DONE);
    type("firewall add docker IN~SSH(ACCEPT)", "y\n", ExitCode.DONE);
    assertThat(script("plan").out()).contains("All 4 managed guests are in sync");
  }

  @Test
  void onlyTheRawLinesThatChangeAreListed() throws IOException {
    var root = InProcess.in(folder).with(InProcess.asNode(simulation, folder));
    String lines = "lxc=[\"lxc.cgroup2.devices.allow: c 10:200 rwm\", \"lxc.cap.drop: mknod\"]";
    assertThat(root.run("guest", "set", "104", lines, "restart=allowed", "--dry-run").out())
        .contains("New raw line lxc.cap.drop", "Removed raw line lxc.mount.entry")
        .doesNotContain("line lxc.cgroup2");
  }

  @Test
  void aListTakesAndLosesSingleWords() {
    assertThat(type("backup-job set nightly vmid=+101", "", ExitCode.WRONG_USAGE))
        .contains("may stand for all");
    type("backup-job add weekly schedule=sun storage=tank vmid=100,101", "y\n", ExitCode.DONE);
    assertThat(type("backup-job set weekly vmid=+102,103,-100", "", ExitCode.DONE))
        .contains("100,101 → 101,102,103");
    assertThat(type("backup-job set weekly vmid=+104", "", ExitCode.WRONG_USAGE))
        .contains("but \"100,101\" in Proxmox");
    assertThat(type("storage set tank content=+iso", "y\n", ExitCode.DONE))
        .contains("backup → backup,iso");
  }

  @Test
  void aFailedCreationLeavesItsVmidAndASizeNeedsNoStorage() throws IOException {
    SafeFile.write(manifest, "{\"defaults\": {\"storage\": \"local-lvm\"}, \"guests\": []}");
    SafeFile.write(folder.resolve("variables.json"), "{\"rails\": {\"ramBasis\": \"used\"}}");
    type("guest add git --image debian-13 cores=many", "", ExitCode.BAD_MANIFEST);
    type("guest add git --image debian-13 rootfs.size=2G", "", ExitCode.DONE);
    assertThat(value(107, "rootfs")).isEqualTo("local-lvm:vm-107-disk-0,size=2G");
    // The guest's name is also a noun of PIVM's commands.
    assertThat(type("vzdump git --dry-run", "", ExitCode.DONE)).contains("backup to tank");
    assertThat(type("backup git --dry-run", "", ExitCode.DONE)).contains("backup to tank");
  }

  @Test
  void alwaysOnlyEndsTheQuestionForPlainEdits() throws IOException {
    SafeFile.write(folder.resolve("variables.json"), "{}\n");
    script("config set " + SettingKeys.EXPIRE_COPIES.path() + " 7d");
    assertThat(type("set 101 --cores 2", "always\n", ExitCode.DONE))
        .containsOnlyOnce("?")
        .contains("pivm snapshot 101 pre_automation_backup --delete");
    assertThat(type("set 101 --cores 3", "", ExitCode.DONE)).doesNotContain("?", "--delete");
    script("guest set 101 cores=4");
    assertThat(value(101, "cores")).isEqualTo("3");
    assertThat(type("set 101 state=stopped", "always\n", ExitCode.DONE)).contains("Declined");
  }
}
