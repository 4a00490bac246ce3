package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;

/** Backups on a node's local storage remain there when their guest is migrated. */
class OwnBackupOfMovedGuestTest {
  private Manager manager;

  @BeforeEach
  void start(@TempDir Path state) {
    manager = new Manager(Manager.cluster().build(), state);
  }

  private static String onFiles(String node, int memory) {
    return """
    [{"type": "lxc", "vmid": 210, "hostname": "web", "memory": %d, "state": "running",
      "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst", "storage": "local:4",
      "node": "%s", "node_policy": "pin", "restart": "allowed"}]
    """
        .formatted(memory, node);
  }

  private void apply(String manifest) throws InterruptedException {
    RunResult result = manager.run(manager.plan(manifest));
    assertThat(result.succeeded()).as("%s", result.steps()).isTrue();
  }

  private Map<String, Long> backups() {
    return Stream.of("pve-01", "pve-02")
        .collect(
            Collectors.toMap(
                node -> node,
                node ->
                    manager
                        .proxmox
                        .call(ApiCall.get("/nodes/" + node + "/storage/local/content"))
                        .objects()
                        .stream()
                        .filter(one -> one.text("content", "").equals("backup"))
                        .count()));
  }

  @Test
  void theOlderOneIsRemovedWhereItLies() throws InterruptedException {
    apply(onFiles("pve-02", 512));
    apply(onFiles("pve-02", 640));
    assertThat(backups()).containsExactlyInAnyOrderEntriesOf(Map.of("pve-01", 0L, "pve-02", 1L));

    apply(onFiles("pve-01", 768));

    assertThat(backups()).containsExactlyInAnyOrderEntriesOf(Map.of("pve-01", 1L, "pve-02", 0L));
    assertThat(manager.plan(onFiles("pve-01", 768)).plan().steps()).isEqualTo(List.of());
  }
}
