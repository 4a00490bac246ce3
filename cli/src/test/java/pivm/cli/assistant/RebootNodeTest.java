package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.AssistantScene;
import pivm.engine.ExitCode;

/** {@code pivm node reboot}, and the task {@code reboot_node}. */
class RebootNodeTest extends AssistantScene {

  private boolean hasRebooted() {
    return person("history").out().contains("pve-1");
  }

  @Test
  void aGuestThatCannotMoveIsShutDownUntilTheNodeIsBack() {
    simulation
        .cluster()
        .change(all -> {
          var guest = Objects.requireNonNull(all.findGuest(103));
          guest.config().put("hostpci0", "0000:01:00.0");
          all.node(guest.node()).hardware().provide(guest.config().values());
        });
    assertThat(person("node reboot pve-1 --yes").exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(as("human").run("node", "reboot", "pve-1", "--shutdown", "103", "--yes").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(person("node reboot pve-1 --continue --yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(hasRebooted()).isFalse();

    Result rebooted =
        as("human").confirmed("node", "reboot", "pve-1", "--shutdown", "103", "--yes");

    assertThat(rebooted.exit()).as(rebooted.toString()).isEqualTo(ExitCode.DONE);
    assertThat(hasRebooted()).isTrue();
    assertThat(runs(103)).isTrue();
  }

  @Test
  void anAssistantIsSentToTheTaskWhichNeedsAPersonAndCanBeScheduled() throws InterruptedException {
    assertThat(tool("plan_task", "{'task': 'restart', 'targets': ['pve-1']}"))
        .contains("reboot_node");

    String planned =
        tool("plan_task", "{'task': 'reboot_node', 'targets': ['pve-1'], 'at': 'tomorrow 22:00'}");
    assertThat(planned).contains("needs: person");
    approve(plan(planned));

    assertThat(person("status").out()).contains("Scheduled: reboot node pve-1");
    assertThat(hasRebooted()).isFalse();
  }
}
