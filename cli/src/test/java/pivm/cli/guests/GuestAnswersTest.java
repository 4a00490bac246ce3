package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.engine.manifests.Workspace;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** The command line and the tools say the same about a guest. */
class GuestAnswersTest {
  @TempDir Path folder;

  @Test
  void aContainerWithoutCoresHasNoLimit() throws Exception {
    try (var simulation = cluster()) {
      simulation
          .cluster()
          .change(all -> Objects.requireNonNull(all.findGuest(100)).config().remove("cores"));
      InProcess pivm = initialized(simulation);

      assertThat(pivm.run("guest", "show", "100").out()).containsPattern("cores\\s+no limit");
      assertThat(tool(pivm, "show_guest", "{\"vmid\":100}"))
          .contains(", no limit on cores")
          .doesNotContain("cores 1");
      assertThat(pivm.run("guest", "show", "101").out()).doesNotContain("no limit");
      assertThat(tool(pivm, "show_guest", "{\"vmid\":101}")).containsPattern(", cores \\d");
    }
  }

  @Test
  void aDamagedBackupIsNotNamedAsTheLatest() throws Exception {
    try (var simulation = Simulation.start(Simulation.Options.standard(), Shape.CEPH)) {
      simulation.cluster().addBackup(101, "pbs", Duration.ZERO);
      InProcess pivm = initialized(simulation);
      String usable =
          pivm.run("guest", "show", "101")
              .out()
              .lines()
              .filter(line -> line.startsWith("Backup "))
              .findFirst()
              .orElseThrow();

      simulation.cluster().advance(Duration.ofMinutes(2));
      simulation.cluster().addBackup(101, "pbs", Duration.ZERO).verified(false);

      assertThat(pivm.run("guest", "show", "101").out()).contains(usable);
    }
  }

  @Test
  void aTemplateWithoutAnEntryIsNotCalledInSync() throws Exception {
    try (var simulation = cluster()) {
      simulation
          .cluster()
          .change(all -> Objects.requireNonNull(all.findGuest(101)).config().put("template", "1"));
      InProcess pivm = initialized(simulation);

      assertThat(tool(pivm, "list_guests", "{}")).contains("not in git: all");
    }
  }

  @Test
  void theLoadInAListIsAlsoGivenAsNumbers() throws Exception {
    try (var simulation = cluster()) {
      InProcess pivm = initialized(simulation);
      Json.Obj now = listed(pivm, "load");
      Json.Obj weeks = listed(pivm, "weeks");

      assertThat(now.text("load"))
          .startsWith(
              "CPU %d %%, memory %d %%"
                  .formatted(now.integer("cpu_percent"), now.integer("memory_percent")));
      assertThat(weeks.get("each_week").objects())
          .isNotEmpty()
          .allSatisfy(week ->
              assertThat(weeks.text("weeks")).contains(week.integer("memory_percent") + ""));
    }
  }

  private static Json.Obj listed(InProcess pivm, String show) {
    return JsonText.read(pivm.run("guest", "list", "100", "--show", show, "--json").out())
        .objects()
        .getFirst();
  }

  private static Simulation cluster() throws IOException {
    return Simulation.start(Simulation.Options.standard().withGuests(3));
  }

  private InProcess initialized(Simulation simulation) {
    InProcess pivm = InProcess.asPerson(folder, simulation);
    pivm.confirmed("init", ".");
    return pivm;
  }

  private String tool(InProcess pivm, String name, String arguments) throws InterruptedException {
    var workspace = new Workspace(folder, folder, folder, pivm.environment(), Map.of(), _ -> {});
    try (var tools = new AssistantTools(workspace, "test", TimeSource.system())) {
      return tools.call("test", name, JsonText.read(arguments).asObject()).text();
    }
  }
}
