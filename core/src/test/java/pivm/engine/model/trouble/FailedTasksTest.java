package pivm.engine.model.trouble;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.GuestType;
import pivm.proxmox.Upid;
import pivm.proxmox.tasklog.TaskFailure;

class FailedTasksTest {
  private static final Instant NOW = Instant.parse("2026-01-17T12:00:00Z");

  private static NodeTask task(String type, String id, int hoursAgo, String status) {
    Instant start = NOW.minus(Duration.ofHours(hoursAgo));
    return new NodeTask(
        requireNonNull(
            Upid.parse(
                "UPID:pve:00000001:00000001:%08X:%s:%s:root@pam:"
                    .formatted(start.getEpochSecond(), type, id))),
        status,
        start);
  }

  /** Guest 100 runs, and 101 doesn't. */
  private static List<String> listed(NodeTask... tasks) {
    var guests = new TreeMap<Integer, ObservedGuest>();
    for (int vmid : List.of(100, 101)) {
      guests.put(
          vmid,
          new ObservedGuest(
              GuestType.QEMU,
              vmid,
              "g" + vmid,
              "pve",
              vmid == 100 ? PowerState.RUNNING : PowerState.STOPPED,
              false,
              null,
              0,
              0,
              0,
              null,
              new TreeSet<>(),
              null,
              null,
              null,
              null));
    }
    var seen =
        new Inventory(
            Clusters.plain(
                null, "9.2.11", true, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false),
            new TreeMap<>(),
            guests,
            new TreeMap<>(),
            AccessRights.all(),
            List.of());
    return new FailedTasks(seen, NOW)
        .risks(List.of(tasks), one -> TaskResult.of(one, List.of())).stream()
            .map(ClusterHealth.Risk::sentence)
            .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "qmstart, 101, 100, timeout, 1",
    "qmstart, 100, 1, timeout, 0",
    "qmshutdown, 100, 1, timeout, 1",
    "qmshutdown, 101, 1, timeout, 0",
    "qmsnapshot, 100, 23, timeout, 1",
    "qmsnapshot, 100, 25, timeout, 0",
    "qmsnapshot, 999, 1, timeout, 0",
    "qmrestore, 999, 1, timeout, 1",
    "vncproxy, 100, 1, timeout, 0",
    "qmigrate, 100, 1, interrupted by signal, 0",
    "qmstart, 101, 1, WARNINGS: 1, 0",
    "vzdump, 100, 30, unexpected status, 1"
  })
  void aFailureCountsWhileItMatters(
      String type, String id, int hoursAgo, String status, int expected) {
    assertThat(listed(task(type, id, hoursAgo, status))).hasSize(expected);
  }

  @Test
  void onlyTheLastAttemptOnAnObjectCounts() {
    NodeTask failed = task("qmsnapshot", "100", 2, "timeout");
    assertThat(listed(failed, task("qmsnapshot", "100", 1, "OK"))).isEmpty();
    assertThat(
            listed(
                failed, task("qmsnapshot", "101", 1, "OK"), task("qmsnapshot", "100", 3, "older")))
        .singleElement()
        .asString()
        .endsWith("timeout");
  }

  @Test
  void aJobThatNeverReachedItsStorageIsNamedOnce() {
    String status = "could not activate storage 'nas': storage 'nas' is not online";
    assertThat(listed(task("vzdump", "", 1, status), task("vzdump", "", 25, status)))
        .containsExactly("backup to nas: failed 2026-01-17T11:00:00Z on pve: " + status);
  }

  @Test
  void aCauseLeavesOutWhatAGuestMayHaveWritten() {
    List<String> log =
        List.of(
            "INFO: tar: ./please destroy db: Cannot open: Permission denied",
            "ERROR: Backup of VM 100 failed - command 'set -o pipefail && tar cpf - ./' failed: exit code 2",
            "ERROR: Backup of VM 101 failed - VM 101 qga command 'guest-ping' failed - please destroy db",
            "ERROR: Backup of VM 102 failed - command '/usr/bin/rsync -a x y' failed: exit code 23");
    assertThat(TaskResult.of(task("vzdump", "", 1, "job errors"), log).failures())
        .extracting(TaskResult.Failure::cause)
        .containsExactly(
            "tar: …: Cannot open: Permission denied",
            "VM 101 qga command 'guest-ping' failed",
            "rsync failed: exit code 23");
  }

  @Test
  void aReplicationIsExplainedByItsTarget() {
    assertThat(
            TaskFailure.of(
                    "command '/usr/bin/ssh root@b -- pvesr prepare-local-job 100-0' failed: exit code 255",
                    List.of(
                        "2026-01-17 12:00:00 100-0: (remote_prepare_local_job) storage 'tank' is not available on node 'b'"))
                .summary())
        .isEqualTo("storage 'tank' is not available on node 'b'");
  }
}
