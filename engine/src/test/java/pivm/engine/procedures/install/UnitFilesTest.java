package pivm.engine.procedures.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.model.settings.VariablesFile;
import pivm.engine.procedures.install.ScheduledJob.Confinement;

class UnitFilesTest {
  private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");

  @TempDir Path root;

  private static UnitFiles units() {
    return new UnitFiles(
        new InstallLayout(
            Path.of("/"),
            InstallLayout.USUAL_INSTALL,
            InstallLayout.USUAL_STATE,
            InstallLayout.USUAL_LOG),
        "/run/pivm/timers.lock");
  }

  private static ScheduledJob job(Confinement confinement) {
    return new ScheduledJob(
        "pivm-" + confinement.name().toLowerCase(Locale.ROOT),
        "does something",
        List.of("drift", "--quiet"),
        "Sun 04:00",
        "30s",
        confinement != Confinement.READER,
        confinement);
  }

  /** Returns the exit code and output of {@code systemd-analyze} for the temporary root. */
  private String analyze(String... words) throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(ANALYZE), "systemd isn't installed");
    List<String> command = new ArrayList<>(List.of(ANALYZE.toString(), "--root=" + root));
    command.addAll(List.of(words));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() + " " + said;
  }

  private void write(ScheduledJob job) throws IOException {
    Path folder = Files.createDirectories(root.resolve("etc/systemd/system"));
    Files.writeString(folder.resolve(job.service()), units().service(job));
    Files.writeString(folder.resolve(job.timer()), units().timer(job, null));
    Path programs = Files.createDirectories(root.resolve("usr/bin"));
    for (String program : List.of("pivm", "flock")) {
      Path file = Files.writeString(programs.resolve(program), "#!/bin/sh\n");
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void systemdTakesTheUnitsWithoutAWord(Confinement confinement) throws Exception {
    ScheduledJob job = job(confinement);
    write(job);
    assertThat(analyze("verify", "--man=no", "--recursive-errors=no", job.service(), job.timer()))
        .isEqualTo("0 ");
  }

  @Test
  void systemdTakesTheUnitOfThePage() throws Exception {
    write(job(Confinement.GUESTS));
    Path install = root.resolve("usr/bin/install");
    Files.copy(root.resolve("usr/bin/pivm"), install, StandardCopyOption.COPY_ATTRIBUTES);
    String unit = units().page("0.0.0.0:8007");
    Files.writeString(root.resolve("etc/systemd/system/pivm-serve.service"), unit);
    assertThat(analyze("verify", "--man=no", "--recursive-errors=no", "pivm-serve.service"))
        .isEqualTo("0 ");
    assertThat(UnitFiles.address(unit)).isEqualTo("0.0.0.0:8007");
  }

  @Test
  void aStoppedAgentOrServerHasNotFailedAndAKilledOneRestarts() {
    for (String unit : List.of(units().agent(), units().page("0.0.0.0:8007"))) {
      assertThat(unit.lines()).contains("SuccessExitStatus=143", "RestartForceExitStatus=143");
    }
  }

  @Test
  void theCheckSeesAWrongUnit() throws Exception {
    ScheduledJob job = job(Confinement.READER);
    write(job);
    Path service = root.resolve("etc/systemd/system").resolve(job.service());
    Files.writeString(service, Files.readString(service).replace("UMask", "Umaks"));
    assertThat(analyze("verify", "--man=no", "--recursive-errors=no", job.service()))
        .contains("Umaks");
  }

  @Test
  void whatOnlyLooksIsConfined() throws Exception {
    ScheduledJob job = job(Confinement.READER);
    write(job);
    assertThat(analyze("security", "--offline=yes", "--threshold=30", "--no-pager", job.service()))
        .startsWith("0 ");
  }

  @Test
  void jobsThatChangeSomethingWaitForEachOther() {
    assertThat(units().service(job(Confinement.GUESTS)))
        .contains(
            "ExecStart=/usr/bin/flock --no-fork /run/pivm/timers.lock" + " /usr/bin/pivm",
            "KillMode=mixed");
    assertThat(units().service(job(Confinement.READER))).contains("ExecStart=/usr/bin/pivm drift");
  }

  @Test
  void aTimerIsTheActor() {
    assertThat(units().service(job(Confinement.GUESTS)))
        .contains("Environment=PIVM_ACTOR=timer:pivm-guests");
  }

  @Test
  void foldersElsewhereAreMadeWritable() {
    var layout =
        new InstallLayout(Path.of("/"), "/srv/infra", "/srv/pivm-state", "/srv/logs/pivm.log");
    assertThat(new UnitFiles(layout, "/run/pivm/timers.lock").service(job(Confinement.READER)))
        .contains("ReadWritePaths=/srv/pivm-state", "ReadWritePaths=/srv/logs")
        .contains("WorkingDirectory=/srv/infra");
  }

  @Test
  void theLogIsRotatedDailyAndSevenAreKept() {
    assertThat(units().rotation())
        .startsWith("/var/log/pivm/*.log {")
        .contains("daily", "rotate 7");
  }

  @Test
  void servicesGoOnWritingToTheLogAfterItWasRotated() {
    assertThat(units().rotation()).contains("copytruncate").doesNotContain("create ");
  }

  @Test
  void aScheduleComesFromItsManifestOrIsTheUsualOne(@TempDir Path folder) throws IOException {
    assertThat(schedule(folder, null)).isEqualTo("Sun 01:00");
    assertThat(schedule(folder, "[]")).isEqualTo("Sun 01:00");
    assertThat(schedule(folder, "{ // mine\n \"schedule\": \"Sat\\n02:30\" }"))
        .isEqualTo("Sat 02:30");
    assertThatThrownBy(() -> schedule(folder, "{\"schedule\": \"Sum 02:30\"}"))
        .hasMessageContaining("proxmox_lxc_autoupdate.json")
        .hasMessageContaining("'Sum 02:30' is not a calendar expression");
    assertThatThrownBy(() -> schedule(folder, "{\"schedule\": 7}"))
        .hasMessageContaining("must be a string");
  }

  private static @Nullable String schedule(Path folder, @Nullable String manifest)
      throws IOException {
    if (manifest != null) {
      SafeFile.write(folder.resolve(ResourceKinds.CONTAINER_UPDATES.path()), manifest);
    }
    Settings settings = Settings.resolve(Map.of(), Map.of(), VariablesFile.none());
    return JobSchedules.inForce(settings, folder, Map.of()).get(UnitKeys.LXC_UP);
  }

  @Test
  void aTrialGetsTheSandboxAndTheDropInsButNotTheCommand() {
    String shown =
"""
[Unit]
After=network-online.target
[Service]
Type=oneshot
ExecStart=/usr/bin/pivm drift
StandardOutput=append:/var/log/pivm/pivm.log
# Runs as root
CapabilityBoundingSet=
ProtectSystem=strict

# /etc/systemd/system/pivm-drift.service.d/override.conf
[Service]
Environment = PIVM_NOTIFICATIONS_MAIL=ops@example.org
""";
    assertThat(UnitSandbox.parse("pivm-drift.service", shown).command("notify"))
        .containsSubsequence(
            "systemd-run",
            "--property=CapabilityBoundingSet=",
            "--property=ProtectSystem=strict",
            "--property=Environment=PIVM_NOTIFICATIONS_MAIL=ops@example.org",
            "/usr/bin/pivm",
            "notify")
        .noneMatch(word -> word.matches(".*(ExecStart|After|StandardOutput|Type)=.*"));
  }
}
