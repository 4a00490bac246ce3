package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.plan.PlanReport;
import pivm.simulator.config.Kind;

/** The question about a backup shows its maximum size and expected duration. */
class BackupForecastTest {
  private static final String CONTAINER =
      """
      arch: amd64
      hostname: files
      memory: 512
      rootfs: local-lvm:vm-209-disk-0,size=8G
      mp0: /srv/data,mp=/data
      """;

  private static String declared(int memory) {
    return """
    [{"type": "lxc", "vmid": 209, "hostname": "files", "memory": %d,
      "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"}]
    """
        .formatted(memory);
  }

  private static List<String> notes(Manager manager, PlanningResult planned) {
    var dates = new DateText(ZoneOffset.UTC, manager.proxmox.now(), true);
    PlanReport report =
        PlanReport.of(planned.reviewed(), planned.inventory(), planned.preflights(), null);
    return PlanGroup.of(report, dates).getFirst().lines().getFirst().notes();
  }

  @Test
  void theGuestsLineNamesItsSizeAndOnceKnownItsTime(@TempDir Path state) throws Exception {
    var manager =
        new Manager(
            Manager.cluster().guest(Kind.LXC, 209, "pve-01", CONTAINER, true).build(), state);

    PlanningResult first = manager.plan(declared(640));
    assertThat(notes(manager, first))
        .singleElement()
        .asString()
        .contains("backed up to local first", "at most 1.6 GiB")
        .doesNotContain("took");
    assertThat(manager.run(first).succeeded()).isTrue();

    assertThat(notes(manager, manager.plan(declared(768))))
        .singleElement()
        .asString()
        .contains("about 81.9 MiB")
        .containsPattern("the last one took \\d+ (s|min)");
  }
}
