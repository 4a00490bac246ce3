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
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

/** If no snapshot is possible, one backup by PIVM is kept, and all of the user's backups. */
class OwnBackupTest {
  private static final String STORED = "/nodes/pve-01/storage/keep/content";

  private Manager manager;

  @BeforeEach
  void aContainerOnFilesAndAStorageWhoseRetentionIsFull(@TempDir Path state) {
    Map<String, String> options =
        Map.of("path", "/mnt/keep", "content", "backup", "prune-backups", "keep-last=1");
    manager =
        new Manager(Manager.cluster().storage("keep", "dir", options, 2L << 40).build(), state);
    done(
        ApiCall.post("/nodes/pve-01/lxc")
            .with("vmid", 210)
            .with("hostname", "web")
            .with("ostemplate", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst")
            .with("net0", "name=eth0,bridge=vmbr0")
            .with("rootfs", "local:1"));
    done(
        ApiCall.post("/nodes/pve-01/vzdump")
            .with("vmid", 210)
            .with("storage", "keep")
            .with("notes-template", "mine"));
  }

  private void done(ApiCall call) {
    manager.proxmox.call(call);
    manager.proxmox.sleep(Duration.ofMinutes(5));
  }

  private static String manifest(int memory) {
    return """
    [{"type": "lxc", "vmid": 210, "hostname": "web", "template": "EXISTING", "memory": %d}]
    """
        .formatted(memory);
  }

  private List<String> notes() {
    return manager.proxmox.call(ApiCall.get(STORED)).objects().stream()
        .map(one -> one.text("notes", ""))
        .sorted()
        .toList();
  }

  private void edit(int memory) throws InterruptedException {
    RunResult result = manager.apply(manifest(memory));
    assertThat(result.succeeded()).as("%s", result.steps()).isTrue();
    manager.proxmox.sleep(Duration.ofMinutes(1));
  }

  @Test
  void ofThreeEditsOneCompressedBackupStays() throws Exception {
    edit(1024);
    edit(2048);
    edit(1536);

    assertThat(notes()).hasSize(2).contains("mine");
    assertThat(manager.proxmox.call(ApiCall.get(STORED)).objects())
        .filteredOn(one -> one.text("notes", "").startsWith("PIVM "))
        .singleElement()
        .satisfies(one -> {
          assertThat(one.text("volid", "")).endsWith(".zst");
          assertThat(one.flag("protected")).isTrue();
        });
  }

  @Test
  void theBackupOfAnEarlierContainerOfTheSameIdStays() throws Exception {
    edit(1024);
    done(ApiCall.delete("/nodes/pve-01/lxc/210"));
    done(
        ApiCall.post("/nodes/pve-01/lxc")
            .with("vmid", 210)
            .with("hostname", "web")
            .with("ostemplate", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst")
            .with("net0", "name=eth0,bridge=vmbr0")
            .with("rootfs", "local:1"));
    edit(2048);
    edit(1536);

    assertThat(notes()).hasSize(3);
  }

  @Test
  void theOlderOneStaysWhereTheNewerFails() throws Exception {
    edit(1024);
    List<String> before = notes();
    PlanningResult planned = manager.plan(manifest(2048));
    Faults.in(manager.proxmox.cluster())
        .once(call -> call.path().endsWith("/vzdump"), new Fault.FailTask("disk full"));

    assertThat(manager.run(planned).succeeded()).isFalse();
    assertThat(notes()).isEqualTo(before);
  }

  @Test
  void theOlderOneGoesThoughTheRunThatMadeTheNewerWasKilled() throws Exception {
    edit(1024);
    for (Step step : manager.plan(manifest(2048)).plan().steps()) {
      if (step.operation() instanceof Operation.Backup backup) {
        done(new OperationCalls(_ -> "").of(backup, step.node(), null));
      }
    }
    assertThat(notes()).hasSize(3);

    edit(2048);

    assertThat(notes()).hasSize(2).contains("mine");
  }

  @Test
  void thePlanNamesWhatItWillRemove() throws Exception {
    edit(1024);
    Json own =
        manager.proxmox.call(ApiCall.get(STORED)).objects().stream()
            .filter(one -> one.text("notes", "").startsWith("PIVM "))
            .findFirst()
            .orElseThrow();
    assertThat(manager.plan(manifest(2048)).reviewed().verdicts())
        .anyMatch(one ->
            one.message()
                .contains(
                    "; then "
                        + own.asObject().text("volid")
                        + ", which PIVM made for an earlier change, is removed"));
  }
}
