package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.PlanDraft;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.OrderForm;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** An installation with a simulated cluster, on which an assistant plans and a person approves. */
abstract class ScheduleScene {
  static final String SCHEDULE =
      "{'changes': [{'action': 'change', 'kind': 'host_updates', 'set': ['schedule=Sat 03:00', 'reboot=never']}]}";

  static final Actor MARA = new Actor.Human("mara");

  @TempDir Path root;
  Path manifests;
  Simulation simulation;
  Map<String, String> environment;

  @BeforeEach
  void setUp() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    environment =
        new HashMap<>(
            InProcess.over(
                simulation,
                "PIVM_SETUP_STATE_DIR",
                root.resolve("state").toString(),
                "PIVM_ACTOR",
                "human",
                InstallLayout.ROOT,
                root.toString()));
    InProcess.Result done =
        InProcess.in(root)
            .with(environment)
            .run("setup", "--yes", "--no-proxmox", "--dir", "/etc/pivm");
    assertThat(done.exit()).as(done.toString()).isEqualTo(ExitCode.DONE);
    manifests = root.resolve("etc/pivm");
    SafeFile.write(manifests.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  InProcess.Result typing(String answers, String... command) {
    return new InProcess(
            manifests, environment, new Terminal(true, true, true, 400, false), answers)
        .run(command);
  }

  InProcess.Result run(String... command) {
    return InProcess.in(manifests).with(environment).run(command);
  }

  void onNode() throws IOException {
    environment = new HashMap<>(InProcess.onNode(simulation, root));
    environment.put("PIVM_ACTOR", "human");
  }

  Workspace workspace() {
    return new Workspace(manifests, manifests, manifests, environment, Map.of(), _ -> {});
  }

  ClusterManager manager() {
    return ClusterManager.open(
        workspace(), new ManagerCaller(MARA, "test", NetworkConfirmation.NOBODY));
  }

  static PlanRecord find(ClusterManager manager, String id) {
    return Objects.requireNonNull(new PlanRecords(manager.context().store()).findAssistantPlan(id));
  }

  String updateNow(String target) throws InterruptedException {
    return plan(
        "{'task': 'update', 'targets': ['%s'], 'automatic': true, 'start': '%s'}"
            .formatted(target, Instant.now()));
  }

  void set(int vmid, String key, String value) {
    simulation
        .cluster()
        .change(all -> {
          Objects.requireNonNull(all.findGuest(vmid)).config().put(key, value);
          all.changed();
        });
  }

  String plan(String request) throws InterruptedException {
    Workspace workspace = workspace();
    var caller =
        new ManagerCaller(new Actor.Assistant("gemini-cli"), "test", NetworkConfirmation.NOBODY);
    Json.Obj resolved = JsonText.read(request.replace('\'', '"')).asObject();
    try (PlanDraft draft = PlanDraft.of(workspace, List.of(OrderForm.read(resolved)), caller)) {
      return draft.keep(workspace, OrderForm.read(resolved), "").id();
    }
  }

  String shutDownIn(Duration wait) throws InterruptedException {
    return plan(
        "{'task': 'shut_down', 'targets': ['100'], 'automatic': true, 'start': '"
            + Instant.now().plus(wait)
            + "'}");
  }

  boolean isOn(String timer) {
    return Files.isSymbolicLink(root.resolve("etc/systemd/system/timers.target.wants/" + timer));
  }

  boolean runs() {
    return simulation.cluster().with(all -> Objects.requireNonNull(all.findGuest(100)).isRunning());
  }
}
