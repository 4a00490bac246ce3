package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.procedures.install.InstallLayout;
import pivm.simulator.Simulation;

class OutdatedUnitsTest {
  private static final String SETTINGS = "{\"kit\": {\"to\": \"/srv/kits\"}}";

  @TempDir Path root;
  private Simulation simulation;
  private Map<String, String> environment;
  private Path manifests;

  @BeforeEach
  void setUp() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    environment = new HashMap<>(InProcess.over(simulation));
    environment.put("PIVM_SETUP_STATE_DIR", root.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
    environment.put(InstallLayout.ROOT, root.toString());
    manifests = root.resolve("etc/pivm");
    SafeFile.write(manifests.resolve("variables.json"), SETTINGS);
    SafeFile.write(manifests.resolve(ResourceKinds.GUESTS.path()), "[]");
    InProcess.Result done = run("setup --yes --no-proxmox --enable-timers --serve 127.0.0.1:8007");
    assertThat(done.exit()).as(done.toString()).isEqualTo(ExitCode.DONE);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result run(String line) {
    return InProcess.in(manifests).with(environment).run(line.split(" "));
  }

  @Test
  void aScheduleThatItsTimerLacksIsADifferenceUntilSetUpHasRun() throws IOException {
    SafeFile.write(
        manifests.resolve(ResourceKinds.HOST_UPDATES.path()), "{\"schedule\": \"Sat 02:00\"}");
    for (String command : List.of("plan", "drift")) {
      InProcess.Result differs = run(command + " --detailed-exitcode");
      assertThat(differs.exit()).as(differs.toString()).isEqualTo(ExitCode.DIFFERENCES);
      assertThat(differs.toString())
          .contains("pivm-hosts.timer runs at \"Sun 04:00\", but \"Sat 02:00\" is declared");
    }
    Path stamp = root.resolve("var/lib/systemd/timers/stamp-pivm-hosts.timer");
    SafeFile.write(stamp, "");
    run("setup --yes --no-proxmox");
    assertThat(stamp).as("with it, the new schedule would be caught up at once").doesNotExist();
    assertThat(run("drift --detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);

    SafeFile.write(
        root.resolve("etc/systemd/system/pivm-hosts.timer.d/override.conf"),
        "[Timer]\nOnCalendar=\nOnCalendar=Mon 03:00\n");
    InProcess.Result overridden = run("drift --detailed-exitcode");
    assertThat(overridden.out()).contains("runs at \"Mon 03:00\"", "systemctl edit");
    assertThat(overridden.exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aScheduleWhoseTimerIsOffIsNamed() throws IOException {
    Files.delete(root.resolve("etc/systemd/system/timers.target.wants/pivm-hosts.timer"));
    assertThat(run("plan").err()).doesNotContain("is off");
    SafeFile.write(
        manifests.resolve(ResourceKinds.HOST_UPDATES.path()), "{\"schedule\": \"Sat 02:00\"}");
    assertThat(run("plan").err()).contains("pivm-hosts.timer is off");
  }

  @Test
  @Tag("long")
  void everySettingThatSetUpActsOnIsCompared() throws IOException {
    Set<String> actedOn = new TreeSet<>();
    for (SettingKey key : SettingKeys.ALL) {
      String value = sample(key);
      // These say what to connect to, and are read at each start.
      if (value.isEmpty() || Set.of("proxmox", "ssh", "store").contains(key.section())) {
        continue;
      }
      Files.writeString(
          manifests.resolve("variables.json"),
          SectionEditor.set(SETTINGS, key.section(), key.name(), key.json(value)));
      if (run("setup --dry-run --no-proxmox").out().matches("(?s).*\\b(make|change)\\s.*")) {
        actedOn.add(key.path());
        assertThat(run("drift").out()).as(key.path()).contains("as root: pivm setup");
      }
    }
    assertThat(actedOn)
        .containsAll(
            SettingKeys.ALL.stream()
                .filter(
                    key -> key.section().equals("setup") || key.name().matches("(?i).*schedule"))
                // The first has a test of its own, and the second is in this test's environment.
                .filter(key -> !List.of(SettingKeys.REPO_URL, SettingKeys.STATE_DIR).contains(key))
                .map(SettingKey::path)
                .toList());
  }

  @Test
  void theDeclaredRepositoryIsComparedWithTheFoldersRemotes() throws IOException {
    Files.writeString(
        manifests.resolve("variables.json"),
        SectionEditor.set(
            SETTINGS,
            "setup",
            "REPO_URL",
            SettingKeys.REPO_URL.json("https://anna:hunter2@git.invalid/ops/lab")));
    InProcess.Result differs = run("drift --detailed-exitcode");
    assertThat(differs.exit()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(differs.out())
        .contains("/etc/pivm has no origin, but setup.REPO_URL is https://git.invalid/ops/lab;");

    Path config = manifests.resolve(".git/config");
    String origin = Files.readString(config) + "[remote \"origin\"]\nurl = git@git.invalid:ops/";
    Files.writeString(config, origin + "other.git\n");
    assertThat(run("plan").err()).contains("comes from git@git.invalid:ops/other.git");

    Files.writeString(config, origin + "lab.git\n");
    assertThat(run("drift --detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aMachineWithoutTheTimersSaysWhatItCannotCompare() throws IOException {
    environment.put(InstallLayout.ROOT, root.resolve("laptop").toString());
    assertThat(run("drift").err()).doesNotContain("not compared");

    String path = ResourceKinds.HOST_UPDATES.path();
    for (String day : List.of("Fri", "Sat")) {
      SafeFile.write(manifests.resolve(path), "{\"schedule\": \"" + day + " 02:00\"}");
      assertThat(run("plan").err()).contains("not compared", path);
      assertThat(run("apply --yes").err()).doesNotContain("not compared");
    }
    InProcess.Result drift = run("drift --detailed-exitcode");
    assertThat(drift.err()).contains("not compared", path);
    assertThat(drift.exit()).isEqualTo(ExitCode.DONE);

    environment.put(InstallLayout.ROOT, root.toString());
    assertThat(run("drift").err()).doesNotContain("not compared");
  }

  /** Returns a valid value that isn't the default; empty if none of these is. */
  private String sample(SettingKey key) {
    return Stream.of(root + "/other/file", "other-unit", "Mon 01:23", "37", "true", "37m")
        .filter(text -> key.value().fault(text) == null)
        .findFirst()
        .orElse("");
  }
}
