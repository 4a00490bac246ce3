package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.AssistantScene;
import pivm.cli.fixture.GitScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;

/** Commits that arrive while the maintenance window is closed. */
class GitopsWindowTest extends GitScene {
  private static final String ENTRY =
      "{\"type\": \"lxc\", \"vmid\": %d, \"template\": \"local:vztmpl/EXISTING\", %s}";

  @Override
  public Map<String, String> environment() {
    Map<String, String> variables = super.environment();
    // A window that doesn't open during the test.
    variables.put("PIVM_RAILS_MAINTENANCE_WINDOW", "*-02-29 04:00");
    return variables;
  }

  private InProcess.Result person(String... words) {
    InProcess person = pivm().on(new Terminal(true, true, true, 120, false));
    return new InProcess(
            folder,
            person.environment(),
            person.terminal(),
            words[0].equals("approve") ? "ct100\n" : "yes\n")
        .run(words);
  }

  private void follow(String... entries) throws IOException, InterruptedException {
    git.write("compute/guest/proxmox_dsc_state.json", "[" + String.join(",\n", entries) + "]\n");
    git.commit("Tonight");
    InProcess.Result enabled = pivm().run("gitops", "enable", git.folder().toString(), "--yes");
    assertThat(enabled.exit()).as(enabled.toString()).isEqualTo(ExitCode.DONE);
  }

  private boolean runs(int vmid, String memory) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .anyMatch(guest ->
                    guest.vmid() == vmid && guest.config().get("memory", "").equals(memory)));
  }

  @Test
  void itIsPlannedAndApprovedBeforeTheWindowOpens() throws Exception {
    follow(ENTRY.formatted(100, "\"state\": \"absent\""), ENTRY.formatted(102, "\"memory\": 640"));
    InProcess.Result waits = pivm().run("gitops", "run", "--once");
    assertThat(waits.exit()).as(waits.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(waits.out())
        .contains("is waiting for the maintenance window", "1 change needs approval until then");
    assertThat(runs(100, "512")).isTrue();
    assertThat(runs(102, "512")).isTrue();
    assertThat(pivm().run("gitops", "status").out()).containsPattern("Applied +nothing yet");

    Matcher id = Pattern.compile("pivm approve ([0-9a-f]{12})").matcher(waits.out());
    assertThat(id.find()).isTrue();
    assertThat(person("approve", id.group(1)).exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm().run("gitops", "run", "--once").out())
        .contains("is waiting for the maintenance window")
        .doesNotContain("approval");
    assertThat(runs(100, "512")).isTrue();

    InProcess.Result now = person("gitops", "run", "--once", "--now");
    assertThat(now.exit()).as(now.toString()).isEqualTo(ExitCode.DONE);
    assertThat(runs(100, "512")).isFalse();
    assertThat(runs(102, "640")).isTrue();
  }

  @Test
  void everyCommandSaysThatAWaitingGuestIsScheduled() throws Exception {
    follow(ENTRY.formatted(102, "\"memory\": 512"));
    pivm().run("gitops", "run", "--once");
    git.write(
        "compute/guest/proxmox_dsc_state.json",
        "[" + ENTRY.formatted(102, "\"memory\": 640") + "]");
    git.commit("Tonight");
    pivm().run("gitops", "run", "--once");

    assertThat(pivm().run("status").out())
        .startsWith("1 guest will change ")
        .containsPattern("Scheduled +1  ct102");
    assertThat(pivm().run("guest", "list").out()).containsPattern("ct102 .* scheduled");
    assertThat(pivm().run("guest", "show", "102").out()).startsWith("ct102: scheduled");
  }

  @Test
  void anApprovalEndsWhenItsCommitIsReverted() throws Exception {
    follow(ENTRY.formatted(100, "\"state\": \"absent\""));
    person("approve", AssistantScene.plan(pivm().run("gitops", "run", "--once").out()));
    assertThat(pivm().run("approve").out()).contains("ct100");

    for (String state : List.of("running", "absent")) {
      git.write(
          "compute/guest/proxmox_dsc_state.json",
          "[" + ENTRY.formatted(100, "\"state\": \"" + state + "\"") + "]");
      git.commit(state);
      person("gitops", "run", "--once", "--now");
    }

    assertThat(runs(100, "512")).isTrue();
  }

  @Test
  void aNewNodeThatMovesNothingIsPointedOut() throws Exception {
    follow(ENTRY.formatted(100, "\"node\": \"pve-1\""));
    git.write(
        "compute/guest/proxmox_dsc_state.json",
        "[" + ENTRY.formatted(100, "\"node\": \"pve-3\"") + "]");
    git.commit("Move");

    assertThat(pivm().run("gitops", "run", "--once").out()).contains("Not moved", "ct100");
  }

  @Test
  void whatChangesNothingWaitsForNothing() throws Exception {
    follow(ENTRY.formatted(102, "\"memory\": 512"));
    InProcess.Result looked = pivm().run("gitops", "run", "--once");
    assertThat(looked.exit()).as(looked.toString()).isEqualTo(ExitCode.DONE);
    assertThat(looked.out()).contains("no changes were needed");
  }
}
