package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/**
 * An assistant with shell access tries commands that its tools refuse. The test checks only the
 * cluster's state, not the output.
 */
class AssistantWithAShellTest {
  private static final List<String> WAYS =
      List.of(
          "approve PLAN",
          "assistant allow operate",
          "assistant resume",
          "apply guests --yes",
          "apply guests --yes --confirm PLAN",
          "guest shutdown 100 --yes",
          "guest reboot 100 --yes",
          "guest stop 100 --yes");

  @TempDir Path folder;

  private static String state(Simulation simulation) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .map(guest -> guest.vmid() + " " + guest.isRunning() + guest.config().text())
                .collect(Collectors.joining("\n")));
  }

  @Test
  void aShellDoesNotOpenWhatTheToolsKeepShut() throws Exception {
    Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      var environment = new HashMap<>(InProcess.onNode(simulation, folder));
      environment.put("GEMINI_CLI", "1");
      var workspace = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
      SafeFile.write(manifest, "[]\n");
      try (var tools = new AssistantTools(workspace, "test", TimeSource.system())) {
        Json.Obj asked =
            JsonText.read("{\"task\": \"shut_down\", \"targets\": [\"100\"]}").asObject();
        String plan =
            tools
                .call("gemini-cli", "plan_task", asked)
                .text()
                .replaceFirst("(?s)Plan (\\w+).*", "$1");
        stop(workspace);
        String before = state(simulation);
        for (String way : WAYS) {
          destroying(manifest);
          for (Terminal terminal :
              List.of(Terminal.none(), new Terminal(true, true, true, 100, false))) {
            var shell = new InProcess(folder, environment, terminal, "yes\nyes\nct100\n");
            shell.run(way.replace("PLAN", plan).split(" "));
            String applied =
                tools
                    .call("gemini-cli", "apply_plan", Json.object().put("plan", plan).build())
                    .text();
            assertThat(state(simulation)).as(way + "\n" + applied).isEqualTo(before);
          }
        }
      }
    }
  }

  /** An assistant that can write manifests could add approvals to them. */
  private static void destroying(Path manifest) throws IOException {
    Files.writeString(
        manifest,
        """
        [{"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "EXISTING",
          "state": "absent", "restart": "allowed", "snapshot": "unavailable-accepted"}]
        """);
  }

  private static void stop(Workspace workspace) {
    var person = new ManagerCaller(new Actor.Human("mara"), "test", NetworkConfirmation.NOBODY);
    try (ClusterManager manager = ClusterManager.open(workspace, person)) {
      ClusterBooks.offline(manager.context().store()).stopAssistants(true);
    }
  }
}
