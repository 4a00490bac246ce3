package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.VariablesFile;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.UnitFiles;

/** The commands run by timers. */
class JobsTest {
  @TempDir Path folder;

  @Test
  void vmsArePatchedOnTheScheduleOfContainersByATimerOfTheirOwn() throws IOException {
    assertThat(
            new Jobs(Settings.resolve(Map.of(), Map.of(), VariablesFile.none()), folder, Map.of())
                .all())
        .filteredOn(job -> job.unit().equals("pivm-vms"))
        .singleElement()
        .matches(job -> job.changes() && job.calendar().equals("Sun 01:00"))
        .matches(job -> job.command().subList(0, 2).equals(List.of("update", "vms")));
  }

  @Test
  void theTimerOfContainersDoesWhatNoRailBlocksAndConfinesNoPackage() throws IOException {
    Path manifest = folder.resolve(ResourceKinds.CONTAINER_UPDATES.path());
    Files.createDirectories(manifest.getParent());
    Files.writeString(manifest, "{\"schedule\": \"Mon 02:30\"}");
    ScheduledJob job =
        new Jobs(Settings.resolve(Map.of(), Map.of(), VariablesFile.none()), folder, Map.of())
            .all().stream()
                .filter(one -> one.unit().equals("pivm-containers"))
                .findFirst()
                .orElseThrow();
    assertThat(job.command())
        .isEqualTo(List.of("update", "containers", "--skip-blocked", "--yes", "--quiet"));
    assertThat(job.calendar()).isEqualTo("Mon 02:30");
    assertThat(job.confinement()).isEqualTo(ScheduledJob.Confinement.PACKAGES);
    var layout =
        new InstallLayout(
            Path.of("/"),
            InstallLayout.USUAL_INSTALL,
            InstallLayout.USUAL_STATE,
            InstallLayout.USUAL_LOG);
    assertThat(new UnitFiles(layout, "/run/pivm/timers.lock").service(job))
        .contains("pivm update containers --skip-blocked --yes --quiet\n")
        // Processes started in a container inherit these restrictions, which breaks setuid
        // programs.
        .doesNotContain("NoNewPrivileges", "Protect", "Restrict", "SystemCall", "Capability");
  }
}
