package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.AssistantScene;
import pivm.cli.terminal.Terminal;

/** The assistants' tasks {@code move_disk} and {@code delete_volume}. */
class DiskTasksTest extends AssistantScene {
  @Test
  void anAssistantMovesADiskAndDeletesTheOldVolumeOnceAPersonHasTypedTheName()
      throws InterruptedException {
    String move =
        tool(
            "plan_task",
            "{'task': 'move_disk', 'targets': ['101'], 'disk': 'scsi0', 'to': 'ceph'}");
    assertThat(move).contains("needs: person", "kept as an unused disk");
    approve(plan(move));
    apply(plan(move));
    assertThat(config(101, "scsi0")).startsWith("ceph:");

    String delete =
        plan(
            tool("plan_task", "{'task': 'delete_volume', 'targets': ['local-lvm:vm-101-disk-0']}"));
    person("approve " + delete);
    assertThat(apply(delete)).contains("needs: person");
    var terminal = new Terminal(true, true, true, 200, false);
    new InProcess(folder, as("human").environment(), terminal, "vm101\nyes\n")
        .run("approve", delete);

    assertThat(apply(delete)).contains(": done");
    assertThat(person("storages local-lvm").out()).doesNotContain("vm-101-disk-0");
  }
}
