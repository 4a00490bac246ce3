package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.AssistantScene;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Typist;
import pivm.cli.plan.SharedMachine.Ended;
import pivm.cli.plan.SharedMachine.Kill;
import pivm.cli.plan.SharedMachine.Moment;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.api.call.SimResponse;

/** Single cases of what {@link TogetherTest} draws at random. */
@Timeout(600)
class OverlappingCommandsTest {
  private static final Typist.Line YES = new Typist.Line("", "yes");

  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String ENTRY =
      """
      [{"type": "lxc", "vmid": 100, "template": "EXISTING", "hostname": "ct100", "memory": 512}]
      """;
  private static final String RETIRED =
      ENTRY.replace(
          "]",
          ", {\"type\": \"lxc\", \"vmid\": 102, \"template\": \"EXISTING\", \"state\": \"absent\"}]");

  @TempDir Path folder;
  private SharedMachine machine;

  @BeforeEach
  void start() throws IOException {
    machine = new SharedMachine(folder, new Referee());
    SafeFile.write(machine.manifests().resolve(MANIFEST), ENTRY);
  }

  @AfterEach
  void end() {
    machine.close();
  }

  private Ended person(String line, Moment killed, Typist.Line... typed) {
    try {
      return machine.command("human", line, new Kill(killed, 0), typed);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private Ended person(String line, Typist.Line... typed) {
    return person(line, Moment.NEVER, typed);
  }

  private static Typist.Line yesAfter(Runnable meanwhile) {
    return new Typist.Line(
        "",
        () -> {
          meanwhile.run();
          return "yes";
        });
  }

  @Test
  void resumeLooksPastARunThatHasNothingLeft() {
    person("snapshot 100 first --yes", Moment.BEFORE_WRITE);
    person("snapshot 104 second --yes", Moment.AFTER_WRITE);

    assertThat(person("resume --yes").caller().wrote).containsExactly("snapshot 100 first");
  }

  @Test
  void ofTwoResumesOnlyOneRestartsTheGuest() {
    person("guest reboot 100", Moment.BEFORE_WRITE, YES);

    Ended second =
        person(
            "resume",
            yesAfter(() -> assertThat(person("resume", YES).caller().wrote).hasSize(2)),
            YES);

    assertThat(second.caller().wrote).isEmpty();
    assertThat(second.done()).as(second.text()).isTrue();
  }

  @Test
  void resumeOnlyStartsAGuestThatARestartHasLeftStopped() {
    person("guest reboot 100", Moment.AFTER_WRITE, YES);

    Ended resumed = person("resume", YES);

    assertThat(resumed.caller().wrote).as(resumed.text()).containsExactly("start 100");
  }

  @Test
  void aTimerDoesNotRevertAKilledActionAndResumeUpdatesTheEntry() throws IOException {
    person("guest set 100 state=running --no-apply");
    person("guest shutdown 100", Moment.AFTER_WRITE, YES);

    Ended timer = machine.command("timer", "apply guests --yes", Kill.NEVER);
    assertThat(timer.caller().wrote).isEmpty();
    assertThat(timer.text()).containsIgnoringWhitespaces("pivm resume");
    assertThat(person("resume").text())
        .containsIgnoringWhitespaces("now says \"state\": \"stopped\"");

    person("guest set 100 state=running --no-apply");
    assertThat(person("apply --yes").caller().wrote).containsExactly("start 100");
  }

  @Test
  void aHoldDoesNotReturnWithAnEntrysOldValues() {
    person("guest set 100 state=running --no-apply");
    person("guest shutdown 100", Moment.AFTER_WRITE, YES);
    person("guest set 100 state=stopped --no-apply");
    person("apply --yes");
    person("guest set 100 state=running --no-apply");

    assertThat(person("apply --yes").caller().wrote).containsExactly("start 100");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void resumeFinishesADiskMoveWhereverItWasKilled(int writes) throws IOException {
    person("guest set 100 storage=local-lvm:8 state=running --no-apply");
    assertThat(
            machine
                .command(
                    "human",
                    "guest move-disk 100 rootfs ceph",
                    new Kill(Moment.AFTER_WRITES, writes),
                    YES)
                .caller()
                .killed)
        .isTrue();

    Ended resumed = person("resume --yes", YES);

    assertThat(machine.manifests().resolve(MANIFEST))
        .content()
        .as(resumed.text())
        .contains("ceph:8", "running");
    Ended plan = person("plan");
    assertThat(plan.done()).as(resumed.text() + plan.text()).isTrue();
  }

  @Test
  void resumeRebootsANodeWhoseDrainWasKilled() throws IOException {
    machine.close();
    machine = new SharedMachine(folder.resolve("three"), new Referee(), 3, 500);
    Ended killed = person("node reboot pve-2", Moment.AFTER_WRITE, YES);
    assertThat(killed.caller().killed).as(killed.text()).isTrue();

    Ended resumed = person("resume", YES);

    assertThat(resumed.caller().wrote).as(resumed.text()).contains("POST /nodes/pve-2/status");
    assertThat(person("resume", YES).caller().wrote).isEmpty();
  }

  @Test
  void thePartsThatAKilledPlanHasNotDoneAreNamed() throws Exception {
    String off =
        AssistantScene.plan(
            machine
                .tool("plan_task", "{'task': 'shut_down', 'targets': ['100']}", Kill.NEVER)
                .text());
    String both =
        AssistantScene.plan(
            machine
                .tool(
                    "plan_task",
                    "{'task': 'start', 'targets': ['100'], 'after': '" + off + "'}",
                    Kill.NEVER)
                .text());
    person("approve " + both, YES);
    machine.tool("apply_plan", "{'plan': '" + both + "'}", new Kill(Moment.AFTER_WRITE, 0));

    assertThat(person("status").text()).containsIgnoringWhitespaces("requested again: start 100");
    assertThat(person("resume").text()).containsIgnoringWhitespaces("requested again: start 100");
    assertThat(person("status").text()).doesNotContain(both);
  }

  @Test
  void aGuestStaysOnHoldIfItsEntryCannotBeUpdated() throws IOException {
    person("guest set 100 state=running --no-apply");
    Path manifest = machine.manifests().resolve(MANIFEST);
    String valid = Files.readString(manifest);
    person(
        "guest shutdown 100",
        yesAfter(() ->
            assertThatCode(() -> Files.writeString(manifest, valid + "{"))
                .doesNotThrowAnyException()));
    Files.writeString(manifest, valid);

    assertThat(machine.command("timer", "apply guests --yes", Kill.NEVER).caller().wrote).isEmpty();
  }

  @Test
  void manualChangesOutliveAnEndOfGitopsThatCannotLookForThem() throws Exception {
    followGit();
    person("gitops run --once");
    setManually(100, "memory", "700");
    var away = new AtomicBoolean(true);
    machine
        .cluster()
        .intercept((request, answer) ->
            away.get() && request.path().contains("/cluster/resources")
                ? SimResponse.empty(500, "got timeout")
                : answer.apply(request));

    String ended = person("gitops disable --yes").text();
    away.set(false);
    assertThat(ended).contains("On hold");
    SafeFile.write(machine.manifests().resolve(MANIFEST), ENTRY);

    assertThat(machine.command("timer", "apply guests --yes", Kill.NEVER).caller().wrote)
        .as(ended)
        .isEmpty();
  }

  @Test
  void manualChangesOutliveTheEndOfGitops() throws Exception {
    followGit();
    person("gitops run --once");
    setManually(100, "memory", "700");

    assertThat(person("gitops disable --yes").text()).contains("On hold");
    SafeFile.write(machine.manifests().resolve(MANIFEST), ENTRY);

    assertThat(machine.command("timer", "apply guests --yes", Kill.NEVER).caller().wrote).isEmpty();
  }

  @Test
  void ownEditsOfVmsAreNotListedAsOtherPeoples() {
    person("import 101");
    person("guest set 101 options.tags=web --no-apply");
    Ended applied = person("apply --yes");
    assertThat(applied.done()).as(applied.text()).isTrue();

    assertThat(person("changes 101").text()).contains("tags none → web");
    assertThat(person("changes 101 --others").text()).doesNotContain("tags none → web");
  }

  @Test
  void aManualChangeBeforeTheAgentsFirstRunStays() throws Exception {
    GitFolder git = followGit();
    setManually(100, "memory", "700");
    git.write(MANIFEST, ENTRY.replace("512", "512, \"cores\": 2"));
    git.commit("More cores");

    assertThat(person("gitops run --once").caller().wrote)
        .contains("set 100 cores=2")
        .noneMatch(one -> one.contains("memory"));
  }

  @ParameterizedTest
  @CsvSource({"600, true", "700, false"})
  void twoCommitsThatCancelOutOnlyReplaceTheValueInBetween(String manual, boolean replaced)
      throws Exception {
    GitFolder git = followGit();
    person("gitops run --once");
    setManually(100, "memory", manual);
    git.write(MANIFEST, ENTRY.replace("512", "600"));
    git.commit("More");
    git.write(MANIFEST, ENTRY);
    git.commit("Less");

    assertThat(person("gitops run --once").caller().wrote.contains("set 100 memory=512"))
        .isEqualTo(replaced);
  }

  @Test
  void anActionKeepsTheHoldForOtherManualChanges() throws Exception {
    GitFolder git = followGit();
    String running = ENTRY.replace("512", "512, \"state\": \"running\"");
    git.write(MANIFEST, running);
    git.commit("Running");
    person("gitops run --once");
    setManually(100, "memory", "700");
    person("gitops disable --yes");
    SafeFile.write(machine.manifests().resolve(MANIFEST), running);

    assertThat(person("guest shutdown 100", YES).done()).isTrue();

    assertThat(machine.command("timer", "apply guests --yes", Kill.NEVER).caller().wrote).isEmpty();
  }

  @Test
  void aDeclinedChangeDoesNotStandInTheWayOfALaterApproval() throws Exception {
    GitFolder git = followGit();
    git.write(MANIFEST, RETIRED);
    git.commit("Retire");
    person("approve --decline " + AssistantScene.plan(person("gitops run --once").text()), YES);
    git.write(MANIFEST, RETIRED.replace("512", "512, \"state\": \"stopped\""));
    git.commit("Stop");

    person("approve " + AssistantScene.plan(person("gitops run --once").text()), YES);

    assertThat(person("gitops run --once").caller().wrote).containsExactly("shutdown 100");
  }

  @Test
  void anErrorInTheAgentsSettingsIsNotCalledABug() throws Exception {
    followGit();
    Path settings = folder.resolve("state/gitops/variables.json");
    Files.writeString(
        settings, Files.readString(settings).replace("\"url\"", "\"correct\": {}, \"url\""));

    assertThat(person("gitops run --once").text())
        .contains("must be a string")
        .doesNotContain("bug");
  }

  @Test
  void aBlockedChangeIsNamedBesideOneThatNeedsApproval() throws Exception {
    GitFolder git = followGit();
    git.write(
        MANIFEST,
        ENTRY.replace(
            "512}",
            "900000}, {\"type\": \"lxc\", \"vmid\": 102, \"template\": \"EXISTING\", \"state\": \"absent\"}"));
    git.commit("Too much");

    assertThat(person("gitops run --once").text())
        .contains("needs approval", "Other changes are blocked");
  }

  private void setManually(int vmid, String key, String value) {
    machine
        .cluster()
        .change(all -> {
          Objects.requireNonNull(all.findGuest(vmid)).config().put(key, value);
          all.changed();
        });
  }

  @Test
  void resumeKeepsAValueThatWasSetManuallyAfterTheKill() {
    person("guest set 100 memory=600 cores=2 --no-apply");
    person("apply --yes", Moment.BEFORE_WRITE);
    setManually(100, "memory", "700");

    Ended resumed = person("resume --yes");

    assertThat(resumed.caller().wrote)
        .as(resumed.text())
        .contains("set 100 cores=2")
        .noneMatch(one -> one.contains("memory"));
    assertThat(resumed.text()).contains("leaves out: memory 700 → 600 MiB");
    assertThat(resumed.done()).as(resumed.text()).isTrue();
  }

  @Test
  void resumeEndsARunWhoseOnlyFieldWasSetManually() {
    person("guest set 100 memory=600 --no-apply");
    person("apply --yes", Moment.BEFORE_WRITE);
    setManually(100, "memory", "700");

    Ended resumed = person("resume --yes");

    assertThat(resumed.caller().wrote).isEmpty();
    assertThat(resumed.done()).as(resumed.text()).isTrue();
    assertThat(person("resume --yes").text()).contains("No interrupted run");
  }

  @Test
  void anApplyThatWasOvertakenDoesNotUndoALaterEdit() {
    person("guest set 100 memory=600 --no-apply");
    Runnable later =
        () -> {
          person("guest set 100 memory=700 --no-apply");
          person("apply --yes");
        };

    assertThat(person("apply", yesAfter(later), YES).caller().wrote).isEmpty();
  }

  private GitFolder followGit() throws IOException, InterruptedException {
    Files.delete(machine.manifests().resolve(MANIFEST));
    GitFolder git = GitFolder.in(folder.resolve("git"));
    git.write(MANIFEST, ENTRY);
    git.commit("Begin");
    person("gitops enable " + git.folder() + " --yes");
    machine.forgetAgentsToken();
    return git;
  }

  @Test
  void resumeLeavesACommitToTheAgentAndFinishesTheRunBeforeIt() throws Exception {
    GitFolder git = followGit();
    person("snapshot 104 first --yes", Moment.BEFORE_WRITE);
    git.write(MANIFEST, ENTRY.replace("512", "600"));
    git.commit("More memory");
    person("gitops run --once", Moment.AFTER_WRITE);

    assertThat(person("resume --yes").caller().wrote).containsExactly("snapshot 104 first");
    assertThat(person("gitops run --once").caller().wrote).contains("set 100 memory=600");
  }

  @Test
  void theAgentStartsAPlanWhoseFolderNamesNoCluster() throws Exception {
    followGit();
    String task = "{'task': 'start', 'targets': ['102'], 'at': '" + SharedMachine.due() + "'}";
    person(
        "approve " + AssistantScene.plan(machine.tool("plan_task", task, Kill.NEVER).text()), YES);

    assertThat(person("gitops run --once").caller().wrote).containsExactly("start 102");
  }

  @Test
  void aRevertIsAppliedAfterTheAgentWasKilled() throws Exception {
    GitFolder git = followGit();
    person("gitops run --once");
    git.write(MANIFEST, ENTRY.replace("512", "600"));
    git.commit("More memory");
    person("gitops run --once", Moment.AFTER_WRITE);
    // The kill came after the snapshot; this is the run's next step.
    machine.cluster().change(_ -> machine.guest(100).config().put("memory", "600"));
    git.run("revert", "--no-edit", "HEAD");

    Ended after = person("gitops run --once");

    assertThat(machine.guest(100).config().get("memory", "")).as(after.text()).isEqualTo("512");
  }

  @Test
  void aNewGuestThatWasRevertedAfterAKillHoldsUpNoCommit() throws Exception {
    GitFolder git = followGit();
    person("gitops run --once");
    String fresh =
        ", {\"type\": \"lxc\", \"vmid\": 215, \"storage\": \"local-lvm:4\", \"template\":"
            + " \"local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst\"}]";
    git.write(MANIFEST, ENTRY.replace("]", fresh));
    git.commit("A new guest");
    person("gitops run --once", Moment.BEFORE_WRITE);
    git.write(MANIFEST, ENTRY.replace("512", "600"));
    git.commit("More memory instead");

    Ended after = person("gitops run --once");

    assertThat(after.done()).as(after.text()).isTrue();
    assertThat(machine.guest(100).config().get("memory", "")).isEqualTo("600");
  }

  @Test
  void manualChangesOutliveGitopsEvenIfTheAgentNeverRan() throws Exception {
    followGit();
    setManually(100, "memory", "700");

    assertThat(person("gitops disable --yes").text()).contains("On hold");
  }

  @Test
  void aSwitchToAnotherBranchOnlyChangesWhatDiffersBetweenThem() throws Exception {
    GitFolder git = followGit();
    person("gitops run --once");
    setManually(100, "memory", "700");
    git.run("checkout", "-b", "next");
    git.write(MANIFEST, ENTRY.replace("512", "512, \"cores\": 2"));
    git.commit("More cores");
    person("gitops enable " + git.folder() + " --branch next --yes");
    machine.forgetAgentsToken();

    assertThat(person("gitops run --once").caller().wrote)
        .contains("set 100 cores=2")
        .noneMatch(one -> one.contains("memory"));
  }

  @Test
  void listedGuestsAreCorrectedWhileACommitWaits() throws Exception {
    GitFolder git = followGit();
    Path settings = folder.resolve("state/gitops/variables.json");
    Files.writeString(
        settings, Files.readString(settings).replace("\"url\"", "\"correct\": [100], \"url\""));
    git.write(MANIFEST, RETIRED);
    git.commit("Retire");
    person("gitops run --once");
    setManually(100, "memory", "500");

    assertThat(person("gitops run --once").caller().wrote).contains("set 100 memory=512");
  }

  @Test
  void aDeclinedNewGuestLeavesNoEntryInAFileThatWasEditedMeanwhile() {
    person(
        "guest add shop --image local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst --commands",
        new Typist.Line(
            "",
            () -> {
              person("guest set 100 memory=700 --no-apply");
              return "no";
            }));

    assertThat(machine.manifests().resolve(MANIFEST))
        .content()
        .contains("700")
        .doesNotContain("shop");
  }

  @Test
  void resumeDoesNotRestartAGuestThatOnlyLacksItsCheck() throws IOException {
    machine.command(
        "human",
        "guest reboot 100 104 --one-by-one",
        new Kill(Moment.AFTER_WRITES, 2),
        YES,
        YES,
        YES);

    Ended resumed = person("resume", YES, YES);

    assertThat(resumed.caller().wrote)
        .as(resumed.text())
        .containsExactlyInAnyOrder("shutdown 104", "start 104");
    assertThat(resumed.text()).contains("guest 100 is done");
  }

  @Test
  void anApplyThatWaitedGivesWayToGit() throws Exception {
    followGit();
    person("gitops suspend --for 1h");
    SafeFile.write(machine.manifests().resolve(MANIFEST), ENTRY.replace("512", "600"));

    Ended late = person("apply", yesAfter(() -> person("gitops resume")));

    assertThat(late.text()).containsIgnoringWhitespaces("follows git");
    assertThat(late.caller().wrote).isEmpty();
  }

  @Test
  void aContainerStartsAfterItsMoveDespiteABackupAndASecondKill() throws IOException {
    person("guest set 100 storage=local-lvm:8 state=running --no-apply");
    person("guest move-disk 100 rootfs ceph", Moment.AFTER_WRITE, YES);
    assertThat(person("guest backup 100 --yes").done()).isTrue();
    assertThat(person("resume --yes", Moment.AFTER_WRITE, YES).caller().killed).isTrue();

    Ended resumed = person("resume --yes", YES);

    assertThat(resumed.caller().wrote).as(resumed.text()).contains("start 100");
    assertThat(machine.manifests().resolve(MANIFEST)).content().contains("ceph:8");
  }

  @Test
  void aSwitchOfBranchDropsAWaitingChangeThatTheNewBranchLacks() throws Exception {
    GitFolder git = followGit();
    git.run("branch", "old");
    git.write(MANIFEST, RETIRED);
    git.commit("Retire");
    person("gitops run --once");
    Ended switched = person("gitops enable " + git.folder() + " --branch old --yes");
    assertThat(switched.done()).as(switched.text()).isTrue();
    machine.forgetAgentsToken();

    Ended after = person("gitops run --once");
    assertThat(after.done()).as(after.text()).isTrue();
    assertThat(after.caller().wrote).isEmpty();
  }
}
