package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.RunObserver;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.proxmox.json.JsonText;

/** Approved plans that start by themselves at a set time. */
class ScheduledPlansTest extends ScheduleScene {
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

  /** Approves an assistant's plan for an edit that the manifest may have already. */
  private String approvedEdit(boolean written, Duration wait) throws InterruptedException {
    run("import", "100");
    if (written) {
      run("guest", "set", "100", "memory=640");
    }
    String id =
        plan(
            "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['memory=640']}],"
                + " 'automatic': true, 'start': '%s'}".formatted(Instant.now().plus(wait)));
    assertThat(typing("yes\n\n", "approve", id).out()).contains("Approved");
    return id;
  }

  private String memoryAfterTimer() {
    var timer = new HashMap<>(environment);
    timer.put("PIVM_ACTOR", "timer");
    InProcess.in(manifests).with(timer).run("apply", "guests", "--yes");
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(100)).config().get("memory", ""));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimerNeitherStartsNorMakesACancelledPlan(boolean written) throws Exception {
    String id = approvedEdit(written, Duration.ofMinutes(-1));
    assertThat(run("approve", "--withdraw", id).out()).contains("Cancelled");

    assertThat(memoryAfterTimer()).isEqualTo("512");
    assertThat(run("status").out()).doesNotContain("Scheduled");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimerDoesNotFinishAPlanThatAPersonHasStopped(boolean written) throws Exception {
    String id = approvedEdit(written, Duration.ofMinutes(-1));
    var stop = new StopSignal();
    var observer =
        new RunObserver(
            stop,
            event -> {
              if (event instanceof RunEvent.StepStarted) {
                stop.ask(new Actor.Human("mara"));
              }
            });
    try (ClusterManager manager = manager()) {
      new ScheduledPlans(manager.context().store()).run(manager, find(manager, id), observer);
    }

    assertThat(memoryAfterTimer()).isEqualTo("512");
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
          Objects.requireNonNull(
              new ScheduledPlans(manager.context().store())
                  .run(manager, find(manager, id), observer));
      assertThat(started).as(ended.resultText()).hasSize(1);
      assertThat(ended.resultText()).contains("done: " + started.getFirst(), "stopped the run");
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
        PlanDraft draft = PlanDraft.toApprove(manager, find(manager, id))) {
      PreparedPlan shown = draft.prepared().getFirst();
      manager.approvals().decline(shown.planned().questions());
    }
    assertThat(run("assistant", "run-scheduled").out()).contains("Not started: shut down 100");
    assertThat(runs()).isTrue();
  }

  @Test
  void aPlanThatIsWithdrawnWhileItIsShownIsNotApproved() throws Exception {
    String id = plan("{'task': 'shut_down', 'targets': ['100']}");
    try (ClusterManager manager = manager();
        PlanDraft draft = PlanDraft.toApprove(manager, find(manager, id))) {
      var records = new PlanRecords(manager.context().store());
      PlanRecord shown = find(manager, id);
      records.expire(shown, "The assistant has withdrawn it.");
      assertThat(draft.approve(shown, MARA, List.of())).isFalse();
      assertThat(manager.answers().approvals()).isEmpty();
    }
  }

  @Test
  void thePageLeavesUpdatesToTheTimerOnceItRunsInASandbox() throws Exception {
    try (ClusterManager manager = manager()) {
      PlanRecord update = find(manager, updateNow("100"));
      Instant now = Instant.now();
      assertThat(ScheduledPlans.isForAnyProcess(manager, update, now)).isFalse();
      assertThat(ScheduledPlans.isForAnyProcess(manager, update, now.plus(Duration.ofHours(3))))
          .isTrue();
      assertThat(
              ScheduledPlans.isForAnyProcess(
                  manager, find(manager, shutDownIn(Duration.ZERO)), now))
          .isTrue();
    }
  }

  @Test
  void anUpdateDoesNotReachGuestsThatWereTaggedOrReplacedSinceItsApproval() throws Exception {
    set(100, "tags", "web");
    typing("yes\n\n", "approve", updateNow("tag:web"));
    set(104, "tags", "web");
    assertThat(run("assistant", "run-scheduled").out())
        .doesNotContain("104/")
        .contains("update tag:web");

    typing("yes\n\n", "approve", updateNow("100"));
    set(100, "net0", "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:99,ip=dhcp,type=veth");
    assertThat(run("assistant", "run-scheduled").out())
        .contains("Not started", "replaced since: 100.");
  }

  @Test
  void anUpdateDoesNotReachANodeThatJoinedSinceItsApproval() throws Exception {
    onNode();
    String id = updateNow("all_nodes");
    typing("yes\n\n", "approve", id);

    simulation.cluster().change(all -> all.addNode("pve-9", 8, 32L << 30));
    simulation.mirror();
    assertThat(run("assistant", "run-scheduled").out()).contains("Not started", "node pve-9");
  }

  @Test
  void aPlanWhoseProcessWasKilledEndsAsPossiblyPartlyDone() throws Exception {
    String id = shutDownIn(Duration.ZERO);
    typing("yes\n\n", "approve", id);
    try (ClusterManager manager = manager()) {
      Instant now = Instant.now();
      new PlanRecords(manager.context().store()).begin(find(manager, id), List.of());
      var plans = new ScheduledPlans(manager.context().store());
      assertThat(plans.settle(manager, now)).isEmpty();
      assertThat(JsonText.write(manager.context().store().read("scheduled-idle")))
          .isEqualTo("{\"%s\":\"%s\"}".formatted(id, now));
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
              .run(manager, find(manager, id), new RunObserver(stop));
      assertThat(Objects.requireNonNull(left).resultText())
          .contains("continues after PIVM's node has restarted");
    }
    simulation.cluster().advance(Duration.ofMinutes(3));
    environment.put("PIVM_ACTOR", "timer:pivm-continue.service");
    InProcess.Result rest = run("update", "hosts", "--continue", "--yes");

    assertThat(run("assistant", "run-scheduled").out())
        .as(rest.toString())
        .contains("Done: update pve-1");
  }
}
