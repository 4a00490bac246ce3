package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.AssistantScene;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.rails.Hold;
import pivm.engine.store.FileStores;

/** An assistant's mode, limits and emergency stop hold for its shell as for its tools. */
class AssistantGateTest extends AssistantScene {

  @ParameterizedTest
  @CsvSource({"assistant allow observe, NOT_PERMITTED", "assistant stop, UNCONFIRMED"})
  void nothingChangesForAnAssistantThatMayOnlyLook(String rule, ExitCode refused) {
    person("assistant allow operate");
    person("guest set 104 memory=768 --no-apply");
    person(rule);
    for (String line :
        List.of(
            "guest set 100 memory=768", "apply --yes", "guest start 102 --yes", "guest hold 100")) {
      assertThat(shell(line).exit()).as(line).isEqualTo(refused);
    }
    assertThat(shell("plan").exit()).isEqualTo(ExitCode.DONE);
    assertThat(config(104, "memory")).isEqualTo("512");
    assertThat(runs(102)).isFalse();
    timer();
    assertThat(config(100, "memory")).isEqualTo("512");
  }

  @Test
  void aProposedEditWaitsForAPersonWhoeverAppliesIt() {
    assertThat(shell("guest set 100 memory=768").exit()).isEqualTo(ExitCode.DONE);
    person("guest set 104 memory=1024 --no-apply");
    assertThat(timer().err()).contains("Guest 100 is left out");
    assertThat(List.of(config(100, "memory"), config(104, "memory")))
        .containsExactly("512", "1024");

    Result asked = shell("apply --yes");
    assertThat(asked.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    approve(plan(asked.err()));
    assertThat(shell("apply --yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(config(100, "memory")).isEqualTo("768");
  }

  @ParameterizedTest
  @CsvSource({"memory=768, : done", "options.tty=4, waits for a restart"})
  void aRunInTheShellIsOnlyDoneIfItIsInEffect(String field, String told)
      throws InterruptedException {
    shell("guest set 100 " + field);
    String plan = plan(shell("apply --yes").err());
    approve(plan);
    shell("apply --yes");
    String shown = tool("show_plan", "{'plan': '" + plan + "'}");
    assertThat(shown).contains("assistant's shell", told);
    assertThat(shown.contains(": done")).isEqualTo(told.equals(": done"));
  }

  @Test
  void anApprovalInTheShellCountsOnce() {
    approve(plan(shell("guest shutdown 100 --yes").err()));
    assertThat(shell("guest shutdown 100 --yes").exit()).isEqualTo(ExitCode.DONE);
    person("guest start 100 --yes");
    assertThat(shell("guest shutdown 100 --yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(runs(100)).isTrue();
  }

  @Test
  void anApprovalEndsWhenSomebodyElseHasDoneItsWork() {
    approve(plan(shell("guest start 102 --yes").err()));
    person("guest start 102 --yes");
    person("guest shutdown 102 --yes");
    assertThat(shell("guest start 102 --yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(runs(102)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"memory=768, DONE", "memory=256, UNCONFIRMED", "options.protection=1, UNCONFIRMED"})
  void whileOperatingOnlyHarmlessChangesNeedNoPerson(String field, ExitCode exit) {
    person("assistant allow operate");
    shell("guest set 100 " + field);
    Result applied = shell("apply --yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(exit);
    timer();
    assertThat(config(100, "memory") + config(100, "protection"))
        .isEqualTo(exit == ExitCode.DONE ? "768" : "512");
  }

  @Test
  void limitsHoldInTheShell() {
    person("assistant allow operate --pool lab");
    shell("guest set 100 memory=768");
    Result outside = shell("apply --yes");
    assertThat(outside.exit()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(outside.err()).contains("in pool lab");
    timer();
    assertThat(config(100, "memory")).isEqualTo("512");
  }

  @Test
  void theHourlyLimitCountsToolsAndShellTogether() throws InterruptedException {
    person("assistant allow operate --per-hour 1");
    apply(tool("plan_task", "{'task': 'start', 'targets': ['102']}").split(" ")[1]);
    assertThat(runs(102)).isTrue();
    assertThat(shell("guest start 105 --yes").err()).contains("in the last hour");
    assertThat(runs(105)).isFalse();
  }

  @Test
  void anEditStaysWithheldWhenAnotherFieldOfItsEntryChanges() {
    shell("guest set 100 memory=768");
    person("guest set 100 cores=2 --no-apply");
    timer();
    assertThat(config(100, "memory")).isEqualTo("512");
    person("guest set 100 memory=1024 --no-apply");
    timer();
    assertThat(config(100, "memory")).isEqualTo("1024");
  }

  @Test
  void anAssistantCannotShortenAHold() {
    person("guest hold 100");
    assertThat(shell("guest hold 100 --for 1m").out()).contains("only a person can change");
    assertThat(ClusterBooks.offline(store()).holds())
        .extractingByKey(100)
        .extracting(Hold::until)
        .isNull();
  }

  @ParameterizedTest
  @CsvSource({"1, DONE", "0, UNCONFIRMED"})
  void aNewContainerOnlyNeedsNoPersonIfItIsUnprivileged(int unprivileged, ExitCode exit) {
    person("assistant allow operate");
    shell(
        "guest add 200 type=lxc hostname=auto-web-200 memory=512 storage=local-lvm:4 state=running options.tags=pivm-auto"
            + " template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst net0=name=eth0,bridge=vmbr0,ip=dhcp options.unprivileged="
            + unprivileged);
    Result applied = shell("apply 200 --yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(exit);
  }

  @Test
  void aTimerLeavesOutAnEditThatTheAssistantReplacesMeanwhile() throws IOException {
    Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    shell("guest set 100 memory=768");
    String asTheTimerReadIt = Files.readString(manifest);
    shell("guest set 100 memory=1024");
    Files.writeString(manifest, asTheTimerReadIt);

    timer();

    assertThat(config(100, "memory")).isEqualTo("512");
  }

  @Test
  void anEditThatCannotBeRecordedIsNotWritten() throws IOException {
    person("guest set 104 memory=768 --no-apply");
    timer();
    Files.createDirectory(
        FileStores.all(folder.resolve("state"))
            .getFirst()
            .folder()
            .resolve("assistant-edits.lock"));

    assertThat(shell("guest set 100 memory=768").exit()).isEqualTo(ExitCode.FAILED);
    timer();

    assertThat(config(100, "memory")).isEqualTo("512");
  }
}
