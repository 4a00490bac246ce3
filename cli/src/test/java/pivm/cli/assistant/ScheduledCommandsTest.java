package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.plan.stored.PlanRecord;
import pivm.proxmox.json.JsonText;

/** Commands with {@code --at}. */
class ScheduledCommandsTest extends ScheduleScene {
  private static final String[] SHUT_DOWN = {"guest", "shutdown", "100", "--at", "tomorrow 22:00"};

  private List<PlanRecord> scheduled() {
    try (ClusterManager manager = manager()) {
      return new ScheduledPlans(manager.context().store()).all();
    }
  }

  private void timePasses() {
    String past = "\"$1\":\"" + Instant.now().minusSeconds(60) + "\"";
    try (ClusterManager manager = manager()) {
      manager
          .context()
          .store()
          .change(
              "plans",
              plans ->
                  JsonText.read(
                      JsonText.write(plans).replaceAll("\"(start|at)\":\"[^\"]+:00Z\"", past)));
    }
  }

  @Test
  void anApprovedCommandRunsAtItsTimeAndUpdatesTheEntry() throws Exception {
    Path manifest = manifests.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    Files.writeString(
        manifest,
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"state\": \"running\"}]");

    InProcess.Result asked = typing("yes\ny\n", SHUT_DOWN);
    assertThat(asked.out()).as(asked.toString()).contains("lxc 100", "starts automatically");
    run("assistant", "run-scheduled");
    assertThat(runs()).isTrue();

    timePasses();
    assertThat(run("assistant", "run-scheduled").out()).contains("Done: shutdown 100");
    assertThat(runs()).isFalse();
    assertThat(manifest).content().contains("stopped");
  }

  @Test
  void aBackupCanBeScheduled() {
    InProcess.Result asked =
        run("guest", "backup", "100", "--storage", "local", "--at", "tomorrow 22:00", "--yes");
    assertThat(scheduled()).as(asked.toString()).hasSize(1);

    timePasses();
    assertThat(run("assistant", "run-scheduled").out()).contains("Done: back up 100");
    assertThat(run("backup", "list", "100").out()).contains("vzdump-lxc-100");
  }

  @Test
  void aScheduledCommandIsListedAndCanBeCancelled() {
    typing("yes\n\n", SHUT_DOWN);
    String id = scheduled().getFirst().id();

    assertThat(run("status").out()).contains("Scheduled: shutdown 100 on ");
    assertThat(run("approve").out()).contains(id);
    assertThat(run("approve", "--withdraw", id).out()).contains("Cancelled: shutdown 100");
    assertThat(scheduled()).isEmpty();
  }

  @Test
  void nothingIsScheduledUntilAPersonApproves() {
    assertThat(typing("\n", SHUT_DOWN).exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(run("guest", "reboot", "100", "--at", "22:00", "--dry-run").exit())
        .isEqualTo(ExitCode.DONE);
    assertThat(run("guest", "start", "100", "--at", "soon").exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(run("guest", "migrate", "100", "pve-9", "--at", "22:00", "--yes").exit())
        .isEqualTo(ExitCode.BLOCKED);
    String hint = run("guest", "shutdown", "100", "--at", "22:00", "--yes").err().strip();
    assertThat(scheduled()).isEmpty();

    InProcess.Result approved =
        typing("yes\n\n", "approve", hint.substring(hint.lastIndexOf(' ') + 1));
    assertThat(scheduled()).as(approved.toString()).hasSize(1);
  }
}
