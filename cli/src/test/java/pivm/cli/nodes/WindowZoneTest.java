package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.JobSchedules;
import pivm.engine.rails.Actor;
import pivm.simulator.api.call.SimResponse;

/** The maintenance window is in the nodes' time zone, wherever PIVM runs. */
class WindowZoneTest extends CollectionsFixture {
  private static final ZoneId NODES = ZoneId.of("Asia/Kathmandu");

  private ZonedDateTime opening(String window) throws IOException {
    simulation.cluster().change(all -> all.nodes().forEach(node -> node.timeZone(NODES.getId())));
    SafeFile.write(
        folder.resolve("variables.json"),
        "{\"rails\": {\"maintenanceWindow\": \"" + window + "\"}}");
    try (ClusterManager manager = manager(new Actor.Timer("timer"))) {
      Instant opens = Objects.requireNonNull(manager.context().window().opens());
      return opens.atZone(NODES);
    }
  }

  @Test
  void itOpensByTheNodesClocksUnlessItNamesAZone() throws IOException {
    assertThat(opening("Sun 04:00").toLocalTime()).hasToString("04:00");
    assertThat(opening("Sun 04:00 UTC").toLocalTime()).hasToString("09:45");
  }

  @Test
  void theTimersOfAnotherMachineFollowTheNodesToo() throws IOException {
    simulation.cluster().change(all -> all.nodes().forEach(node -> node.timeZone(NODES.getId())));
    Path machine = Files.createDirectories(folder.resolve("machine"));
    Path timer = machine.resolve("etc/systemd/system/pivm-hosts.timer");

    assertThat(pivm("setup", "--yes", "--root", "machine")).contains("Next: pivm doctor");

    assertThat(timer).content().containsPattern("OnCalendar=Sun .*04:00.* Asia/Kathmandu\n");
    String installed = Files.readString(timer);
    pivm("setup", "--upgrade", "--yes", "--root", "machine");
    assertThat(timer).hasContent(installed);
    var environment = new HashMap<>(here().environment());
    environment.put(InstallLayout.ROOT, machine.toString());
    var timers =
        new InstalledTimers(new Workspace(folder, folder, folder, environment, Map.of(), _ -> {}));
    assertThat(timers.calendar("pivm-hosts.timer")).isEqualTo(JobSchedules.checked("Sun 04:00"));
  }

  @Test
  void itStaysWhereItIsWhileTheZoneCantBeRead() throws IOException {
    opening("Sun 04:00");
    simulation
        .cluster()
        .intercept((call, answer) ->
            call.path().endsWith("/time") ? SimResponse.empty(500, "down") : answer.apply(call));

    assertThat(opening("Sun 04:00").toLocalTime()).hasToString("04:00");
  }
}
