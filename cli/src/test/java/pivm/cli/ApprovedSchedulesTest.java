package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.install.InstallLayout;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.live.NetworkConfirmation;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanApprovals;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.Workspace;
import pivm.gitops.plan.PlanDraft;
import pivm.gitops.plan.RunObserver;
import pivm.gitops.plan.ScheduledPlans;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** Plans of assistants that take effect later, on a node on which PIVM is set up. */
class ApprovedSchedulesTest {
  private static final String SCHEDULE =
      "{'changes': [{'action': 'change', 'kind': 'host_updates', 'set': ['schedule=Sat 03:00', 'reboot=never']}]}";

  private static final Actor MARA = new Actor.Human("mara");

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

  private void onNode() throws IOException {
    environment = new HashMap<>(InProcess.onNode(simulation, root));
    environment.put("PIVM_ACTOR", "human");
  }

  private Workspace workspace() {
    return new Workspace(manifests, manifests, manifests, environment, Map.of(), _ -> {});
  }

  private ClusterManager manager() {
    return ClusterManager.open(
        workspace(), new ManagerCaller(MARA, "test", NetworkConfirmation.NOBODY));
  }

  private static PlanRecord find(ClusterManager manager, String id) {
    return Objects.requireNonNull(new PlanRecords(manager.context().store()).find(id));
  }

  private String updateNow(String target) throws InterruptedException {
    return plan(
        "{'task': 'update', 'targets': ['%s'], 'automatic': true, 'start': '%s'}"
            .formatted(target, Instant.now()));
  }

  private void set(int vmid, String key, String value) {
    simulation
        .cluster()
        .change(all -> {
          Objects.requireNonNull(all.findGuest(vmid)).config().put(key, value);
          all.changed();
        });
  }

  private String plan(String request) throws InterruptedException {
    Workspace workspace = workspace();
    var caller =
        new ManagerCaller(new Actor.Assistant("gemini-cli"), "test", NetworkConfirmation.NOBODY);
    Json.Obj resolved = JsonText.read(request.replace('\'', '"')).asObject();
    try (ClusterManager manager = ClusterManager.open(workspace, caller);
        PlanDraft draft = PlanDraft.of(workspace, resolved, caller)) {
      var records = new PlanRecords(manager.context().store());
      return draft
          .keep(records, workspace, resolved, "assistant:gemini-cli", "", Instant.now())
          .id();
    }
  }

  private String shutDownIn(Duration wait) throws InterruptedException {
    return plan(
        "{'task': 'shut_down', 'targets': ['100'], 'automatic': true, 'start': '"
            + Instant.now().plus(wait)
            + "'}");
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

  @Test
  void aPlanOfAnEarlierVersionDoesNotStartByItself() throws Exception {
    String id = plan("{'task': 'update', 'targets': ['100'], 'start': '" + Instant.now() + "'}");
    assertThat(typing("yes\n", "approve", id).out())
        .contains("only starts if you have set its timer");
    assertThat(run("assistant", "run-scheduled").toString()).contains("No approved plan is due.");
  }

  @Test
  void aStopRequestLetsTheRunningStepFinishAndStartsNoOther() throws Exception {
    onNode();
    String id = updateNow("100");
    typing("yes\n\n", "approve", id);
    var stop = new StopSignal();
    List<String> started = new ArrayList<>();
    var observer =
        new RunObserver(
            stop,
            event -> {
              if (event instanceof RunEvent.StepStarted step) {
                started.add(step.step());
                stop.ask();
              }
            });
    try (ClusterManager manager = manager()) {
      PlanRecord ended =
          new ScheduledPlans(manager.context().store())
              .run(manager, find(manager, id), "test", TimeSource.system(), observer);
      assertThat(started).as(ended.told()).hasSize(1);
      assertThat(ended.told()).contains("done: " + started.getFirst(), "stopped the run");
    }
  }

  @Test
  void otherRunsNeverSeeTheApprovalOfAScheduledPlan() throws Exception {
    String id = shutDownIn(Duration.ofMinutes(-1));
    typing("yes\n\n", "approve", id);
    List<Answer> seen = new CopyOnWriteArrayList<>();
    try (ClusterManager other = manager()) {
      AnswerStore answers = other.answers();
      simulation
          .cluster()
          .intercept((request, answer) -> {
            seen.addAll(answers.approvals());
            return answer.apply(request);
          });
      assertThat(run("assistant", "run-scheduled").out()).contains("Done: shut down 100");
    }
    assertThat(seen).isEmpty();
  }

  @Test
  void aLaterDeclineWins() throws Exception {
    String id = shutDownIn(Duration.ofMinutes(-1));
    typing("yes\n\n", "approve", id);
    try (ClusterManager manager = manager();
        PlanDraft draft = PlanDraft.toApprove(workspace(), find(manager, id), "test")) {
      PreparedPlan shown = Objects.requireNonNull(draft.proposal());
      manager.approvals().decline(PlanApprovals.questions(shown.planned()));
    }
    assertThat(run("assistant", "run-scheduled").out()).contains("Not started: shut down 100");
    assertThat(runs()).isTrue();
  }

  @Test
  void aPlanThatIsWithdrawnWhileItIsShownIsNotApproved() throws Exception {
    String id = plan("{'task': 'shut_down', 'targets': ['100']}");
    try (ClusterManager manager = manager();
        PlanDraft draft = PlanDraft.toApprove(workspace(), find(manager, id), "test")) {
      var records = new PlanRecords(manager.context().store());
      PlanRecord shown = find(manager, id);
      records.expire(id, "The assistant has withdrawn it.");
      assertThat(draft.approve(records, shown, MARA, List.of())).isFalse();
      assertThat(manager.answers().approvals()).isEmpty();
    }
  }

  @Test
  void thePageLeavesUpdatesToTheTimerOnceItRunsInASandbox() throws Exception {
    try (ClusterManager manager = manager()) {
      PlanRecord update = find(manager, updateNow("100"));
      Instant now = Instant.now();
      assertThat(ScheduledPlans.isForPage(workspace(), update, now)).isFalse();
      assertThat(ScheduledPlans.isForPage(workspace(), update, now.plus(Duration.ofHours(3))))
          .isTrue();
      assertThat(
              ScheduledPlans.isForPage(workspace(), find(manager, shutDownIn(Duration.ZERO)), now))
          .isTrue();
    }
  }

  @Test
  void anUpdateDoesNotReachGuestsThatWereTaggedOrReplacedSinceItsApproval() throws Exception {
    set(100, "tags", "web");
    typing("yes\n\n", "approve", updateNow("tag:web"));
    set(104, "tags", "web");
    assertThat(run("assistant", "run-scheduled").out())
        .contains("Not started", "replaced since: 104.");

    typing("yes\n\n", "approve", updateNow("100"));
    set(100, "net0", "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:99,ip=dhcp,type=veth");
    assertThat(run("assistant", "run-scheduled").out())
        .contains("Not started", "replaced since: 100.");
  }

  @Test
  void aPlanWhoseProcessWasKilledEndsAsPossiblyPartlyDone() throws Exception {
    String id = shutDownIn(Duration.ZERO);
    typing("yes\n\n", "approve", id);
    try (ClusterManager manager = manager()) {
      Instant now = Instant.now();
      new PlanRecords(manager.context().store()).begin(find(manager, id), 0, now);
      var plans = new ScheduledPlans(manager.context().store());
      assertThat(plans.settle(manager, now)).isEmpty();
      assertThat(plans.settle(manager, now.plus(Duration.ofMinutes(20))))
          .singleElement()
          .satisfies(ended ->
              assertThat(ScheduledPlans.notice(ended).text()).contains("may be partly done"));
      assertThat(plans.running()).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void anUpdateThatRebootsItsOwnNodeGetsItsResultAfterwards() throws Exception {
    onNode();
    SafeFile.write(
        manifests.resolve(ResourceKinds.HOST_UPDATES.path()), "{\"reboot\": \"if-required\"}");
    String id = updateNow("pve-1");
    typing("yes\n\n", "approve", id);
    var stop = new StopSignal();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/nodes/pve-1/status") && request.method().equals("POST")) {
            stop.ask();
          }
          return answer.apply(request);
        });
    try (ClusterManager manager = manager()) {
      PlanRecord left =
          new ScheduledPlans(manager.context().store())
              .run(manager, find(manager, id), "test", TimeSource.system(), new RunObserver(stop));
      assertThat(left.told()).contains("continues after PIVM's node has restarted");
    }
    simulation.cluster().advance(Duration.ofMinutes(3));
    environment.put("PIVM_ACTOR", "timer:pivm-continue.service");
    InProcess.Result rest = run("update", "hosts", "--continue", "--yes");

    assertThat(run("assistant", "run-scheduled").out())
        .as(rest.toString())
        .contains("Done: update pve-1");
  }

  @Test
  void setupKeepsTheTimerAndUninstallRemovesIt() throws Exception {
    Path units = root.resolve("etc/systemd/system");
    typing("yes\ny\n", "approve", shutDownIn(Duration.ofDays(1)));
    run("setup", "--yes", "--no-proxmox", "--dir", "/etc/pivm");
    assertThat(isOn("pivm-scheduled.timer")).isTrue();

    assertThat(run("uninstall", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(isOn("pivm-scheduled.timer")).isFalse();
    assertThat(units.resolve("pivm-scheduled.timer")).doesNotExist();
    assertThat(units.resolve("pivm-scheduled.service")).doesNotExist();
  }

  @Test
  void setupAddsTheTimerToAnEarlierInstallationWithoutEnablingIt() throws Exception {
    Path timer = root.resolve("etc/systemd/system/pivm-scheduled.timer");
    environment.put("PIVM_SETUP_SVC_SCHEDULED", "pivm-other");
    run("uninstall", "--yes");
    run("setup", "--yes", "--no-proxmox", "--dir", "/etc/pivm");
    assertThat(timer).doesNotExist();

    environment.remove("PIVM_SETUP_SVC_SCHEDULED");
    run("setup", "--yes", "--no-proxmox", "--dir", "/etc/pivm");
    assertThat(timer).exists();
    assertThat(isOn("pivm-scheduled.timer")).isFalse();
  }
}
