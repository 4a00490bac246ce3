package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.AssistantScene;
import pivm.engine.ExitCode;
import pivm.engine.report.OthersText;
import pivm.engine.store.Store;
import pivm.proxmox.json.JsonText;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

/** A stored plan waits for its turn and its time, and does what is left to do. */
class PlanLifecycleTest extends AssistantScene {

  private String task(String fields) throws InterruptedException {
    return plan(tool("plan_task", "{" + fields + "}"));
  }

  private static String inDays(int days) {
    return LocalDate.now(ZoneId.systemDefault()).plusDays(days) + " 08:00";
  }

  /** Moves every start time and approval of the stored plans to a minute ago. */
  private void timePasses() {
    String past = Instant.now().minusSeconds(60).toString();
    store()
        .change(
            "assistant-plans",
            plans ->
                JsonText.read(
                    JsonText.write(plans)
                        .replaceAll("\"(start|at)\":\"[^\"]+:00Z\"", "\"$1\":\"" + past + "\"")));
  }

  @Test
  void aScheduledPlanDoesWhatIsLeftWeeksLaterInWhicheverProcessRuns() throws InterruptedException {
    approve(task("'task': 'start', 'targets': ['102', '105'], 'at': '" + inDays(30) + "'"));
    timer();
    assertThat(runs(105)).isFalse();
    person("guest start 102 --yes");
    timePasses();
    timer();
    assertThat(runs(105)).isTrue();
  }

  @Test
  void aRecurringStartTimeIsRefused() throws InterruptedException {
    assertThat(tool("plan_task", "{'task': 'start', 'targets': ['102'], 'at': 'Mon..Fri 07:00'}"))
        .contains("runs only once", "Nothing was planned");
  }

  @Test
  void aSecondScheduledPlanNamesTheFirst() throws InterruptedException {
    String first = task("'task': 'restart', 'targets': ['100'], 'at': '" + inDays(2) + "'");
    approve(first);

    assertThat(person("guest reboot 100 --at 03:00 --dry-run").out())
        .contains("Plan " + first + " for the same guest stays scheduled");
  }

  @Test
  void guestsOnAnOfflineNodeFollowOnceItIsBack() throws InterruptedException {
    approve(task("'task': 'shut_down', 'targets': ['100', '104'], 'at': '" + inDays(2) + "'"));
    timePasses();
    person("sim fault node-off pve-2");

    assertThat(person("assistant run-scheduled").err()).contains("Offline: 104 on pve-2");
    assertThat(runs(100)).isFalse();
    person("guest start 100 --yes");
    assertThat(person("assistant run-scheduled").err()).contains("Offline: 104 on pve-2");
    person("sim fault end");

    assertThat(person("assistant run-scheduled").out()).contains("Done: ");
    assertThat(List.of(runs(100), runs(104))).containsExactly(true, false);
  }

  @Test
  void aTimerDoesNotCallAnUnapprovedEditInSync() {
    shell("guest set 100 memory=256");

    assertThat(timer().out()).contains("has edited its entry").doesNotContain("All 2");
  }

  @Test
  void anAssistantsEditDoesNotEndAHoldWithoutAPerson() throws InterruptedException {
    person("assistant allow operate");
    person("guest hold 100");

    assertThat(
            tool(
                "plan_change",
                "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['cores=2']}]}"))
        .contains("needs: person", "hold on 100");
    assertThat(shell("guest set 100 cores=2").exit()).isEqualTo(ExitCode.BLOCKED);
    timer();
    assertThat(config(100, "cores")).isEqualTo("1");

    person("guest release 100");
    shell("guest set 100 cores=2");
    timer();
    assertThat(config(100, "cores")).isEqualTo("2");
  }

  @Test
  void aScheduledPlanThatDoesNotStartIsReported() throws InterruptedException {
    approve(task("'task': 'shut_down', 'targets': ['100'], 'at': '" + inDays(2) + "'"));
    person("guest hold 100");
    timePasses();

    assertThat(timer().err()).contains("Not started: shut down 100");
    assertThat(person("status").out()).containsPattern("Ended +Not started: shut down 100");
  }

  @Test
  void anApprovalIsWithdrawnByTheIdThatItWasGivenFor() {
    String plan = plan(as("human").run("guest", "shutdown", "100", "--yes").err());
    approve(plan);

    assertThat(person("approve --withdraw " + plan).out()).startsWith("Withdrawn: ");
    assertThat(as("human").run("guest", "shutdown", "100", "--yes").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 101})
  void aGuestIsStoppedChangedAndStartedOnOneApproval(int vmid) throws InterruptedException {
    person("import 101");
    String off = task("'task': 'shut_down', 'targets': ['" + vmid + "']");
    String changed =
        plan(
            tool(
                "plan_change",
                "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '%d', 'set': ['cores=4']}], 'after': '%s'}"
                    .formatted(vmid, off)));
    String all = task("'task': 'start', 'targets': ['" + vmid + "'], 'after': '" + changed + "'");
    approve(all);

    assertThat(apply(all)).contains(all + ": done");
    assertThat(config(vmid, "cores")).isEqualTo("4");
    assertThat(runs(vmid)).isTrue();
  }

  @Test
  void anEditThatAnAssistantHasTakenBackBlocksNoTimer() {
    shell("guest set 100 memory=600");
    shell("guest set 100 memory=512");
    manually(100, config -> config.put("memory", "256"));

    timer();

    assertThat(config(100, "memory")).isEqualTo("512");
  }

  @Test
  void anApprovedChangeDoesNotOverwriteANewerEditOfItsField() throws InterruptedException {
    String plan =
        plan(
            tool(
                "plan_change",
                "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['memory=768']}]}"));
    approve(plan);
    person("guest set 100 memory=2048 --no-apply");

    assertThat(apply(plan)).contains("needs: retry");
    timer();
    assertThat(config(100, "memory")).isEqualTo("2048");
  }

  @Test
  void offNowAndOnLaterTakesOneApproval() throws InterruptedException {
    String off = task("'task': 'shut_down', 'targets': ['100']");
    String both =
        task(
            "'task': 'start', 'targets': ['100'], 'at': '"
                + inDays(9)
                + "', 'after': '"
                + off
                + "'");
    approve(both);
    assertThat(apply(both)).contains("approved and scheduled", "Next: start 100");
    assertThat(runs(100)).isFalse();
    assertThat(apply(off)).contains("replaced by plan " + both);
    timePasses();
    assertThat(person("assistant run-scheduled").out())
        .contains("Done: shut down 100; then start 100");
    assertThat(runs(100)).isTrue();
  }

  @Test
  void aScheduledShutdownAlsoStopsAGuestThatWasStartedSince() throws InterruptedException {
    approve(task("'task': 'shut_down', 'targets': ['102'], 'at': '" + inDays(2) + "'"));
    person("guest start 102 --yes");
    timePasses();
    timer();
    assertThat(runs(102)).isFalse();
  }

  @Test
  void aGuestIsCreatedAndThenStartedOnOneApproval() throws InterruptedException {
    person("guest backup 100 --yes");
    String copy = task("'task': 'restore_copy', 'targets': ['100'], 'as': '900'");
    String both = task("'task': 'start', 'targets': ['900'], 'after': '" + copy + "'");
    approve(both);
    assertThat(apply(both)).contains(both + ": done");
    assertThat(runs(900)).isTrue();
  }

  @Test
  void anApprovedPlanWaitsForABusyClusterAndKeepsItsApproval() throws Exception {
    String plan = task("'task': 'shut_down', 'targets': ['100']");
    approve(plan);
    var applied = new CompletableFuture<String>();
    try (Store.Held _ = store().lock("update hosts by anna")) {
      Thread.startVirtualThread(() -> {
        try {
          applied.complete(apply(plan));
        } catch (InterruptedException ended) {
          applied.completeExceptionally(ended);
        }
      });
      while (!tool("show_plan", "{'plan': '" + plan + "'}").contains("update hosts by anna")) {
        assertThat(applied).isNotDone();
      }
      assertThat(runs(100)).isTrue();
    }
    assertThat(applied.get()).contains(plan + ": done");
    assertThat(runs(100)).isFalse();
  }

  @Test
  void anotherRunCannotUseThePlansApproval() throws InterruptedException {
    String plan = task("'task': 'shut_down', 'targets': ['100']");
    approve(plan);
    assertThat(as("human").run("guest", "shutdown", "100", "--yes").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(apply(plan)).contains(plan + ": done");
  }

  @Test
  void anEditLeavesManualChangesToOtherFields() throws InterruptedException {
    person("guest set 100 cores=1 --no-apply");
    manually(100, config -> config.put("cores", "4"));
    String plan =
        plan(
            tool(
                "plan_change",
                "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['memory=768']}]}"));
    approve(plan);
    apply(plan);
    assertThat(List.of(config(100, "memory"), config(100, "cores"))).containsExactly("768", "4");
  }

  @Test
  void resumeFinishesTheInterruptedRunAndNothingElse() {
    person("guest set 100 memory=768 --no-apply");
    person("guest set 104 memory=768 --no-apply");
    failOnce("/100/config");
    assertThat(person("apply 100 --yes").exit()).isNotEqualTo(ExitCode.DONE);
    person("guest set 100 cores=2 --no-apply");
    assertThat(person("resume --yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(List.of(config(100, "memory"), config(100, "cores"), config(104, "memory")))
        .containsExactly("768", "1", "512");
    assertThat(person("resume --yes").err()).contains("No interrupted run");
    assertThat(config(104, "memory")).isEqualTo("512");
  }

  private void failOnce(String path) {
    Faults.in(simulation.cluster())
        .once(
            request -> !request.method().equals("GET") && request.path().endsWith(path),
            new Fault.ErrorResponse(500, "disk full"));
  }

  private void manually(int vmid, Consumer<GuestConfig> edit) {
    simulation
        .cluster()
        .change(all -> {
          edit.accept(Objects.requireNonNull(all.findGuest(vmid)).config());
          all.changed();
        });
  }

  @Test
  void resumeLeavesAFinishedGuestAndAPendingManualValue() {
    person("import 101");
    person("guest set 100 memory=768 --no-apply");
    person("guest set 101 cores=7 --no-apply");
    failOnce("/101/config");
    assertThat(person("apply --yes").exit()).isNotEqualTo(ExitCode.DONE);
    manually(100, config -> config.put("memory", "512"));
    manually(101, config -> config.putPending("cores", "5"));

    assertThat(person("resume --yes").err()).contains("vm101 was changed after the run began");
    assertThat(config(100, "memory")).isEqualTo("512");
    manually(101, config -> assertThat(config.pending()).containsEntry("cores", "5"));
  }

  @Test
  void resumeLeavesAGuestWithoutAnEntryThatWasChangedManually() {
    failOnce("/101/config");
    assertThat(person("guest set 101 options.tags=a --direct --yes").exit())
        .isNotEqualTo(ExitCode.DONE);
    manually(101, config -> config.put("tags", "b"));

    assertThat(person("resume --yes").err()).contains("vm101 was changed after the run began");
    assertThat(config(101, "tags")).isEqualTo("b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no-quorum", "api-down pve-2"})
  void aScheduledPlanWaitsForAProblemThatPasses(String fault) throws InterruptedException {
    approve(task("'task': 'shut_down', 'targets': ['104'], 'at': '" + inDays(2) + "'"));
    timePasses();
    person("sim fault " + fault);
    Result early = person("assistant run-scheduled");
    assertThat(early.err()).as(early.out()).contains("can't start yet");
    person("sim fault end");

    assertThat(person("assistant run-scheduled").out()).contains("Done: ");
    assertThat(runs(104)).isFalse();
  }

  @Test
  void aScheduledPlanNamesTheHeldGuestThatItLeavesOut() throws InterruptedException {
    approve(task("'task': 'shut_down', 'targets': ['100', '104'], 'at': '" + inDays(2) + "'"));
    person("guest hold 100");
    timePasses();

    assertThat(person("assistant run-scheduled").out()).contains("Blocked: ", "100", "on hold");
  }

  @Test
  void moreMemoryNeverMeansLessThanTheGuestHas() throws InterruptedException {
    manually(100, config -> config.put("memory", "2048"));

    assertThat(
            tool(
                "plan_change",
                "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['memory=+256']}]}"))
        .contains("has 2048, but its entry says 512");
  }

  @Test
  void commandsAndPlansNeverGetTheSameVmid() throws InterruptedException {
    int given = Integer.parseInt(person("next-id").out().strip());

    assertThat(
            tool(
                "plan_change",
                "{'changes': [{'action': 'create', 'kind': 'guest', 'set': ['service=web', 'template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst']}]}"))
        .contains("auto-web-" + (given + 1));
    assertThat(person("next-id").out()).contains(Integer.toString(given + 2));
  }

  @Test
  void aSafetySnapshotsDescriptionIsNotOtherPeoplesText() {
    person("guest set 100 memory=600 --no-apply");
    person("apply --yes");

    assertThat(shell("guest show 100").out())
        .contains("pre_automation_backup")
        .doesNotContain(OthersText.MARK);
  }

  @Test
  void aNodeIsEmptiedAndBroughtBackOnOneApproval() throws InterruptedException {
    String empty = task("'task': 'empty_node', 'targets': ['pve-2']");
    String both = task("'task': 'bring_back_node', 'targets': ['pve-2'], 'after': '" + empty + "'");
    approve(both);

    assertThat(apply(both)).contains(both + ": done");
    assertThat(person("guest list 104").out()).contains("pve-2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void addingTheFirstDeclaredTagKeepsTheGuestsTags(boolean byTool) throws InterruptedException {
    manually(100, config -> config.put("tags", "hand"));
    if (byTool) {
      String change =
          "{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['options.tags=+%s']}";
      assertThat(
              tool(
                  "plan_change",
                  "{'changes': ["
                      + change.formatted("prod")
                      + ", "
                      + change.formatted("web")
                      + "]}"))
          .contains("write options.tags=hand;prod;web");
      String plan =
          plan(tool("plan_change", "{'changes': [" + change.formatted("prod;web") + "]}"));
      approve(plan);
      apply(plan);
    } else {
      person("guest set 100 options.tags=+prod;web --no-apply");
    }
    timer();

    assertThat(config(100, "tags")).isEqualTo("hand;prod;web");
  }

  @Test
  void anAssistantsApplyOnlyResetsAManualChangeWithApproval() {
    person("assistant allow operate");
    manually(100, config -> config.put("memory", "256"));
    shell("guest set 100 cores=2");

    assertThat(shell("apply 100 --yes").err())
        .containsIgnoringWhitespaces("resets memory of guest 100");
    assertThat(config(100, "memory")).isEqualTo("256");
  }

  @Test
  void anAssistantsNewGuestIsCreatedByTheSameCommandAfterApproval() {
    String add = "guest add shop --image debian-13 --yes";
    String plan = plan(shell(add).err());
    timer();
    assertThat(person("guest list").out()).doesNotContain("shop");
    approve(plan);

    Result added = shell(add);
    assertThat(added.exit()).as(added.toString()).isEqualTo(ExitCode.DONE);
    assertThat(person("guest list").out()).containsOnlyOnce("auto-shop-");
  }

  @Test
  void aCommandWithAStartTimeNamesOnePlanAndKnowsOfItsApproval() {
    String line = "guest shutdown 100 --at 03:00 --yes";
    Result asked = shell(line);
    assertThat(asked.out() + asked.err()).containsOnlyOnce("pivm approve ");
    approve(plan(asked.err()));

    assertThat(shell(line).out()).contains("Approved.");
  }

  @Test
  void aPlanThatWasDueDuringTheEmergencyStopDoesNotStartAfterwards() throws InterruptedException {
    approve(task("'task': 'shut_down', 'targets': ['100'], 'at': '" + inDays(2) + "'"));
    person("assistant stop");
    timePasses();

    assertThat(person("assistant resume").out()).contains("Not started");
    timer();
    assertThat(runs(100)).isTrue();
  }

  @Test
  void editsThatTimersApplyCountTowardsTheHourlyLimit() {
    person("assistant allow operate --per-hour 1");
    for (int cores = 2; cores <= 3; cores++) {
      shell("guest set 100 cores=" + cores);
      timer();
    }

    assertThat(config(100, "cores")).isEqualTo("2");
  }

  @Test
  void anActionWithNothingToDoEndsNoHold() {
    approve(plan(as("human").run("guest", "shutdown", "100", "--yes").err()));
    person("guest shutdown 100 --yes");
    person("guest set 100 state=running --no-apply");
    person("guest hold 100");
    manually(100, config -> config.put("memory", "700"));
    shell("guest shutdown 100 --yes");
    person("guest shutdown 100 --yes");
    timer();

    assertThat(config(100, "memory")).isEqualTo("700");
  }

  @Test
  void aPlanEndsIfAGuestDidNotGetItsSnapshot() throws InterruptedException {
    person("snapshot 104 before --yes");
    String first = task("'task': 'snapshot', 'targets': ['100', '104'], 'to': 'before'");
    String both = task("'task': 'shut_down', 'targets': ['100', '104'], 'after': '" + first + "'");
    approve(both);

    assertThat(apply(both)).contains("Not done");
    assertThat(runs(104)).isTrue();
  }

  @Test
  void aLaterPartWaitsForAnOfflineNodeToo() throws InterruptedException {
    String off = task("'task': 'shut_down', 'targets': ['100', '104']");
    String both =
        task(
            "'task': 'start', 'targets': ['100', '104'], 'after': '"
                + off
                + "', 'at': '"
                + inDays(9)
                + "'");
    approve(both);
    apply(both);
    timePasses();
    person("sim fault node-off pve-2");
    person("assistant run-scheduled");
    assertThat(runs(100)).isTrue();
    person("sim fault end");
    person("assistant run-scheduled");

    assertThat(runs(104)).isTrue();
  }

  @Test
  void aLockedGuestFollowsOnceItIsFree() throws Exception {
    approve(task("'task': 'shut_down', 'targets': ['100', '104'], 'at': '" + inDays(2) + "'"));
    timePasses();
    person("sim fault lock 104");
    assertThat(person("assistant run-scheduled").err()).contains("locked", "stays scheduled");
    person("guest start 100 --yes");
    person("sim fault end");
    person("assistant run-scheduled");

    assertThat(List.of(runs(100), runs(104))).containsExactly(true, false);
  }

  @Test
  void aLockDoesNotUseUpAnApproval() throws Exception {
    String plan = task("'task': 'shut_down', 'targets': ['104']");
    approve(plan);
    person("sim fault lock 104");
    assertThat(apply(plan)).contains("locked");
    person("sim fault end");

    assertThat(apply(plan)).contains(plan + ": done");
  }

  @Test
  void aNewSnapshotDoesNotVoidAnApprovedShutdown() throws InterruptedException {
    approve(task("'task': 'shut_down', 'targets': ['100'], 'at': '" + inDays(2) + "'"));
    person("snapshot 100 hourly --yes");
    timePasses();
    timer();

    assertThat(runs(100)).isFalse();
  }

  @Test
  void showGuestSaysWhyAGuestCannotStart() throws InterruptedException {
    person("sim fault lock 104");
    manually(101, config -> config.put("ide2", "local:iso/gone.iso,media=cdrom"));
    assertThat(tool("show_guest", "{'vmid': 104}")).contains("pct unlock 104");
    assertThat(tool("show_guest", "{'vmid': 101}")).contains("gone.iso in its drive is missing");
  }
}
