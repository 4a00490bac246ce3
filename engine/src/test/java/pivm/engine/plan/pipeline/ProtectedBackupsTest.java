package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.ApiCall;

/** A storage that allows two protected backups per guest. */
class ProtectedBackupsTest {
  private static final String STORED = "/nodes/pve-01/storage/keep/content";

  private Manager manager;

  @BeforeEach
  void start(@TempDir Path state) {
    Map<String, String> options =
        Map.of("path", "/mnt/keep", "content", "backup", "max-protected-backups", "2");
    manager =
        new Manager(Manager.cluster().storage("keep", "dir", options, 2L << 40).build(), state);
    done(
        ApiCall.post("/nodes/pve-01/lxc")
            .with("vmid", 210)
            .with("hostname", "web")
            .with("ostemplate", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst")
            .with("net0", "name=eth0,bridge=vmbr0")
            .with("rootfs", "local:1"));
  }

  private void done(ApiCall call) {
    manager.proxmox.call(call);
    manager.proxmox.sleep(Duration.ofMinutes(5));
  }

  private void backUp() {
    done(
        ApiCall.post("/nodes/pve-01/vzdump")
            .with("vmid", 210)
            .with("storage", "keep")
            .with("protected", true)
            .with("notes-template", "mine"));
  }

  private static String manifest(int memory) {
    return """
    [{"type": "lxc", "vmid": 210, "hostname": "web", "template": "EXISTING", "memory": %d}]
    """
        .formatted(memory);
  }

  private List<String> storages(int memory) throws InterruptedException {
    return manager.plan(manifest(memory)).reviewed().plan().steps().stream()
        .map(step -> step.operation())
        .filter(Operation.Backup.class::isInstance)
        .map(one -> ((Operation.Backup) one).storage())
        .toList();
  }

  @Test
  void whereNoOtherIsAllowedAnotherStorageIsChosen() throws Exception {
    assertThat(storages(1024)).containsExactly("keep");
    backUp();
    backUp();

    assertThat(storages(1024)).containsExactly("local");
    assertThat(manager.apply(manifest(1024)).succeeded()).isTrue();
  }

  @Test
  void anOlderOneOfPivmMakesRoom() throws Exception {
    backUp();
    for (int memory : new int[] {1024, 2048, 1536}) {
      assertThat(storages(memory)).containsExactly("keep");
      var result = manager.apply(manifest(memory));
      assertThat(result.succeeded()).as("%s", result.steps()).isTrue();
      manager.proxmox.sleep(Duration.ofMinutes(1));
    }
    assertThat(manager.proxmox.call(ApiCall.get(STORED)).objects())
        .hasSize(2)
        .allMatch(one -> one.flag("protected"));
  }
}
