package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.simulator.api.call.SimResponse.Outcome.ANSWERED;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;

/** The previous snapshot is kept until the next change is protected. */
class SnapshotKeptTest {
  private static final String SNAPSHOTS = "/nodes/pve-01/qemu/109/snapshot";

  private final SimulatedCluster cluster =
      Manager.cluster()
          .guest(
              Kind.QEMU,
              109,
              "pve-01",
              "name: db\ncores: 1\nscsi0: local-lvm:vm-109-disk-0,size=8G\n",
              true)
          .build();

  private static String cores(int number) {
    return """
    [{"type": "vm", "vmid": 109, "hostname": "db", "template": "local:iso/EXISTING", "cores": %d}]
    """
        .formatted(number);
  }

  private static List<String> snapshots(Manager manager) {
    return manager.proxmox.call(ApiCall.get(SNAPSHOTS)).objects().stream()
        .map(one -> one.text("name", ""))
        .filter(name -> !name.equals("current"))
        .toList();
  }

  @Test
  void oneSnapshotIsLeftAfterEachChange(@TempDir Path state) throws Exception {
    var manager = new Manager(cluster, state);
    for (int cores = 2; cores < 5; cores++) {
      assertThat(manager.apply(cores(cores)).succeeded()).isTrue();
      assertThat(snapshots(manager)).containsExactly("pre_automation_backup");
    }
  }

  /** Whichever call fails first, a snapshot remains for a rollback, and the next run cleans up. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void whateverFailsThereIsAWayBack(int failing, @TempDir Path state) throws Exception {
    var manager = new Manager(cluster, state);
    assertThat(manager.apply(cores(2)).succeeded()).isTrue();
    var calls = new AtomicInteger();
    cluster.intercept((request, answer) ->
        !request.method().equals("GET")
                && request.path().contains(SNAPSHOTS)
                && calls.incrementAndGet() >= failing
            ? new SimResponse(500, "snapshot feature is not available", null, ANSWERED)
            : answer.apply(request));

    RunResult result = manager.apply(cores(3));

    assertThat(result.succeeded()).isFalse();
    assertThat(snapshots(manager)).isNotEmpty();
    assertThat(manager.config("/nodes/pve-01/qemu/109", "cores")).isEqualTo("2");
    cluster.intercept((request, answer) -> answer.apply(request));
    assertThat(manager.apply(cores(3)).succeeded()).isTrue();
    assertThat(snapshots(manager)).containsExactly("pre_automation_backup");
  }
}
