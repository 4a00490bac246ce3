package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess.Result;
import pivm.cli.terminal.Terminal;
import pivm.engine.store.FileStores;
import pivm.engine.store.Store;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** A simulated cluster that a person, a timer and an assistant with tools and a shell share. */
abstract class AssistantScene {

  @TempDir Path folder;
  Simulation simulation;
  private AssistantTools tools;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500));
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 100, "template": "EXISTING", "hostname": "ct100", "memory": 512, "cores": 1},
         {"type": "lxc", "vmid": 104, "template": "EXISTING", "hostname": "ct104", "memory": 512}]
        """);
    var workspace =
        new Workspace(folder, folder, folder, as("human").environment(), Map.of(), _ -> {});
    tools = new AssistantTools(workspace, "test", TimeSource.system());
  }

  @AfterEach
  void end() {
    tools.close();
    simulation.close();
  }

  InProcess as(String actor) {
    String state = folder.resolve("state").toString();
    return InProcess.in(folder)
        .with(
            InProcess.over(
                simulation,
                "PIVM_ACTOR",
                actor,
                "PIVM_SETUP_STATE_DIR",
                state,
                "PIVM_RAILS_LOCK_WAIT",
                "1s"));
  }

  Result person(String line) {
    var terminal = new Terminal(true, true, true, 200, false);
    return new InProcess(folder, as("human").environment(), terminal, "yes\nyes\n")
        .run(line.split(" "));
  }

  Result shell(String line) {
    return as("assistant:gemini-cli").run(line.split(" "));
  }

  Result timer() {
    return as("timer:pivm-guests").run("apply", "guests", "--yes");
  }

  String tool(String name, String arguments) throws InterruptedException {
    return tools
        .call("gemini-cli", name, JsonText.read(arguments.replace('\'', '"')).asObject())
        .text();
  }

  String apply(String plan) throws InterruptedException {
    return tool("apply_plan", "{'plan': '" + plan + "'}");
  }

  /** Returns the id of the plan that a text asks a person to approve. */
  static String plan(String text) {
    assertThat(text).contains("pivm approve ");
    return text.replaceFirst("(?s).*?pivm approve (\\w+).*", "$1");
  }

  void approve(String plan) {
    Result approved = person("approve " + plan);
    assertThat(approved.out()).as(approved.toString()).contains("Approved");
  }

  Store store() {
    return FileStores.all(folder.resolve("state")).getFirst();
  }

  String config(int vmid, String key) {
    return simulation
        .cluster()
        .with(c -> Objects.requireNonNull(c.findGuest(vmid)).config().get(key, ""));
  }

  boolean runs(int vmid) {
    return simulation.cluster().with(c -> Objects.requireNonNull(c.findGuest(vmid)).isRunning());
  }
}
