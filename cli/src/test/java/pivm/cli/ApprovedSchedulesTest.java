package pivm.cli;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.install.InstallLayout;
import pivm.engine.kinds.network.live.NetworkConfirmation;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.Workspace;
import pivm.gitops.plan.PlanDraft;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** Plans of assistants that take effect later, on a node on which PIVM is set up. */
class ApprovedSchedulesTest {
  private static final String SCHEDULE =
      "{'changes': [{'action': 'change', 'kind': 'host_updates', 'set': ['schedule=Sat 03:00', 'reboot=never']}]}";

  @TempDir Path root;
  private Path manifests;
  private Simulation simulation;
  private Map<String, String> environment;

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

  private InProcess.Result typing(String answers, String... command) {
    return new InProcess(
            manifests, environment, new Terminal(true, true, true, 400, false), answers)
        .run(command);
  }

  private InProcess.Result run(String... command) {
    return InProcess.in(manifests).with(environment).run(command);
  }

  private String plan(String request) throws InterruptedException {
    var site = new Workspace(manifests, manifests, manifests, environment, Map.of(), _ -> {});
    var caller =
        new ManagerCaller(new Actor.Assistant("gemini-cli"), "test", NetworkConfirmation.NOBODY);
    Json.Obj resolved = JsonText.read(request.replace('\'', '"')).asObject();
    try (ClusterManager manager = ClusterManager.open(site, caller);
        PlanDraft draft = PlanDraft.of(site, resolved, caller)) {
      var records = new PlanRecords(manager.around().store());
      return draft.keep(records, site, resolved, "assistant:gemini-cli", "", Instant.now()).id();
    }
  }

  private String shutDownIn(Duration wait) throws InterruptedException {
    return plan(
        "{'task': 'shut_down', 'targets': ['100'], 'start': '" + Instant.now().plus(wait) + "'}");
  }

  private boolean isOn(String timer) {
    return Files.isSymbolicLink(root.resolve("etc/systemd/system/timers.target.wants/" + timer));
  }

  private boolean runs() {
    return simulation.cluster().with(all -> Objects.requireNonNull(all.findGuest(100)).isRunning());
  }

  @Test
  void theApproverPutsAScheduleIntoEffect() throws Exception {
    Path stamp = root.resolve("var/lib/systemd/timers/stamp-pivm-hosts.timer");
    SafeFile.write(stamp, "");

    InProcess.Result approved = typing("yes\ny\n", "approve", plan(SCHEDULE));

    assertThat(approved.out()).as(approved.toString()).contains("Enabled: pivm-hosts.timer.");
    assertThat(manifests.resolve("compute/host/proxmox_autoupdate.json"))
        .content()
        .contains("Sat 03:00", "never");
    assertThat(root.resolve("etc/systemd/system/pivm-hosts.timer"))
        .content()
        .contains("OnCalendar=Sat 03:00");
    assertThat(List.of(isOn("pivm-hosts.timer"), isOn("pivm-guests.timer")))
        .containsExactly(true, false);
    assertThat(stamp).as("it would catch up on a missed run").doesNotExist();
  }

  @Test
  void anApprovalAloneEnablesNoTimer() throws Exception {
    assertThat(typing("yes\n\n", "approve", plan(SCHEDULE)).out())
        .contains("The assistant can apply the plan");
    assertThat(isOn("pivm-hosts.timer")).isFalse();
  }

  @Test
  void timersThatReadAnotherFolderAreNotOffered() throws Exception {
    manifests = root.resolve("other");
    SafeFile.write(manifests.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");

    assertThat(typing("yes\ny\n", "approve", plan(SCHEDULE)).out())
        .contains("systemctl enable --now pivm-hosts.timer");
    assertThat(typing("yes\ny\n", "approve", shutDownIn(Duration.ofDays(1))).out())
        .contains("nothing on this machine will start it");
    assertThat(List.of(isOn("pivm-hosts.timer"), isOn("pivm-scheduled.timer"))).containsOnly(false);
  }

  @Test
  void aScheduledPlanWaitsKeepsItsApprovalToItselfAndCanBeCancelled() throws Exception {
    String id = shutDownIn(Duration.ofDays(1));
    assertThat(typing("yes\ny\n", "approve", id).out()).contains("through pivm-scheduled.timer");
    assertThat(isOn("pivm-scheduled.timer")).isTrue();
    assertThat(run("status").out()).contains("Scheduled: shut down 100 on ");
    assertThat(run("approve").out()).contains(id).doesNotContain("lxc 100");

    run("assistant", "run-scheduled");
    assertThat(runs()).isTrue();

    assertThat(run("approve", "--withdraw", id).out()).contains("Cancelled: shut down 100");
    assertThat(run("approve").out()).contains("No approved plan");
  }

  @Test
  void onlyAnApprovedPlanRunsWhenItIsDue() throws Exception {
    String id = shutDownIn(Duration.ofMinutes(-1));
    run("assistant", "run-scheduled");
    assertThat(runs()).isTrue();

    typing("yes\n\n", "approve", id);
    InProcess.Result due = run("assistant", "run-scheduled");

    assertThat(due.out()).as(due.toString()).contains("Done: shut down 100");
    assertThat(runs()).isFalse();
    assertThat(run("approve").out()).contains("No approved plan");
  }

  @Test
  void anOverduePlanAndOneOfAStoppedAssistantDoNotStart() throws Exception {
    typing("yes\n\n", "approve", shutDownIn(Duration.ofHours(-3)));
    typing("yes\n\n", "approve", shutDownIn(Duration.ofMinutes(-1)));
    run("assistant", "stop");

    InProcess.Result due = run("assistant", "run-scheduled");

    assertThat(due.out()).contains("within 2 hours", "has stopped all assistants");
    assertThat(due.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(runs()).isTrue();
    assertThat(run("approve").out()).contains("No approved plan");
  }
}
