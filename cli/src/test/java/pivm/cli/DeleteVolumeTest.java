package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess.Result;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Volume;

/** {@code pivm volume delete}. */
class DeleteVolumeTest extends StorageScene {
  private static final String ORPHAN = "local-lvm:vm-900-disk-0";

  private void allocate(String node, String storage, int vmid, String file) {
    call(
        "POST",
        "/nodes/" + node + "/storage/" + storage + "/content",
        "vmid",
        "" + vmid,
        "filename",
        file,
        "size",
        "5G");
  }

  private List<String> volumes(String node, String storage) {
    return simulation
        .cluster()
        .with(all ->
            all.storages().get(storage).space(node).volumes().stream().map(Volume::id).toList());
  }

  private Result typing(String answers, String... volumes) {
    var words = new ArrayList<>(List.of("volume", "delete"));
    words.addAll(List.of(volumes));
    return new InProcess(
            folder, pivm.environment(), new Terminal(true, true, true, 400, false), answers)
        .run(words.toArray(String[]::new));
  }

  private String backUp() {
    call("POST", "/nodes/pve-1/vzdump", "vmid", "100", "storage", "files", "protected", "1");
    return volumes("pve-1", "files").stream()
        .filter(id -> id.contains("backup/"))
        .sorted()
        .toList()
        .getLast();
  }

  @Test
  void anOrphanOnlyGoesWhenItsNameIsTyped() {
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");

    assertThat(pivm.run("volume", "delete", ORPHAN, "--yes").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(typing("yes\n", ORPHAN).exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(volumes("pve-2", "local-lvm")).contains(ORPHAN);

    Result deleted = typing("vm-900-disk-0\n", ORPHAN);
    assertThat(deleted.out()).as(deleted.toString()).contains("can't be undone", "5 GiB");
    assertThat(volumes("pve-2", "local-lvm")).doesNotContain(ORPHAN);
  }

  @Test
  void theOldVolumeOfAMovedDiskGoesWithTheSafetySnapshot() {
    String old = config(101, "scsi0").replaceFirst(",.*", "");
    pivm.run("guest", "move-disk", "101", "scsi0", "files", "--yes");

    Result deleted = typing("vm101\n", old);

    assertThat(deleted.exit()).as(deleted.toString()).isEqualTo(ExitCode.DONE);
    assertThat(config(101, "unused0")).isEmpty();
    assertThat(volumes("pve-2", "local-lvm")).doesNotContain(old);
  }

  @Test
  void theQuestionNamesTheProtectionAndWhatTheGuestIsLeftWith() {
    String older = backUp();
    String newer = backUp();

    Result deleted = typing(newer.replaceFirst(".*/", "") + "\n", newer);

    assertThat(deleted.toString())
        .contains("the protected backup", "older backups only", "1 backup remains");
    assertThat(volumes("pve-1", "files")).contains(older).doesNotContain(newer);
    assertThat(typing("\n", older).toString()).contains("without a backup");
  }

  @Test
  void aLostAnswerIsSettled() {
    String backup = backUp();
    Faults.in(simulation.cluster())
        .once(
            request -> request.method().equals("DELETE") && request.path().contains("/content/"),
            new Fault.LoseAnswer());

    Result deleted = pivm.confirmed("volume", "delete", backup, "--yes");

    assertThat(deleted.exit()).as(deleted.toString()).isEqualTo(ExitCode.DONE);
    assertThat(volumes("pve-1", "files")).doesNotContain(backup);
  }

  @Test
  void whatAGuestOrASnapshotUsesStays() {
    String disk = config(101, "scsi0").replaceFirst(",.*", "");
    assertThat(refusal("volume", "delete", disk)).contains("is scsi0 of vm 101");

    call("POST", "/nodes/pve-2/qemu/101/snapshot", "snapname", "mine");
    pivm.run("guest", "move-disk", "101", "scsi0", "files", "--yes");
    assertThat(refusal("volume", "delete", disk)).contains("in its snapshot mine");

    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    set(101, "scsi3", "/dev/pve/vm-900-disk-0");
    assertThat(refusal("volume", "delete", ORPHAN)).contains("may be the same data");
  }

  @Test
  void aFileIsNotMistakenForItsCopyOnAnotherStorage() {
    call("POST", "/nodes/pve-2/qemu/101/status/stop");
    pivm.run("guest", "move-disk", "101", "scsi0", "local", "--yes");
    simulation.cluster().advance(Duration.ofSeconds(5));
    pivm.run("guest", "move-disk", "101", "scsi0", "files", "--yes");

    Result deleted = pivm.confirmed("volume", "delete", "local:101/vm-101-disk-0.qcow2", "--yes");

    assertThat(deleted.exit()).as(deleted.toString()).isEqualTo(ExitCode.DONE);
    assertThat(volumes("pve-2", "files")).contains("files:101/vm-101-disk-0.qcow2");
  }

  @Test
  void aBackupStaysWhileARestoreRunsAndADiskWhileANodeIsOff() {
    String backup = backUp();
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    Faults.in(simulation.cluster())
        .once(
            request -> request.method().equals("POST") && request.path().endsWith("/lxc"),
            new Fault.SlowTask(1e6));
    call(
        "POST",
        "/nodes/pve-1/lxc",
        "vmid",
        "800",
        "ostemplate",
        backup,
        "restore",
        "1",
        "storage",
        "local-lvm");
    assertThat(refusal("volume", "delete", backup))
        .contains("task vzrestore on pve-1 may be using it");

    pivm.run("sim", "fault", "node-off", "pve-3");
    assertThat(refusal("volume", "delete", ORPHAN)).contains("can't tell whether", "pve-3");
  }

  @Test
  void whatPivmCannotKnowIsBlocked() throws Exception {
    allocate("pve-1", "files", 900, "vm-900-disk-0.raw");
    assertThat(refusal("volume", "delete", "files:900/vm-900-disk-0.raw"))
        .contains("another cluster");

    allocate("pve-1", "local-lvm", 900, "vm-900-disk-0");
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    assertThat(refusal("volume", "delete", ORPHAN)).contains(ORPHAN + "@pve-2");

    declare(
        "{'type': 'vm', 'vmid': 103, 'template': 'EXISTING', 'options': {'scsi4': '"
            + ORPHAN
            + "'}}");
    assertThat(refusal("volume", "delete", ORPHAN + "@pve-1")).contains("manifests declare it");
  }

  @Test
  void aVolumeThatIsAttachedAfterTheApprovalIsKept() {
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    Faults.in(simulation.cluster())
        .once(
            request -> {
              if (request.toString().contains("imgdel")) {
                set(101, "scsi3", ORPHAN);
              }
              return false;
            },
            new Fault.LoseAnswer());

    Result kept = pivm.confirmed("volume", "delete", ORPHAN, "--yes");

    assertThat(kept.toString()).containsIgnoringWhitespaces("is kept: it is scsi3 of vm 101");
    assertThat(volumes("pve-2", "local-lvm")).contains(ORPHAN);
  }

  @Test
  void anAssistantsLimitsHoldForBackups() {
    String backup = backUp();
    new InProcess(folder, pivm.environment(), new Terminal(true, true, true, 400, false), "yes\n")
        .run("assistant", "allow", "operate", "--tag", "test");
    var environment = new HashMap<>(pivm.environment());
    environment.put("PIVM_ACTOR", "assistant:gemini-cli");

    Result refused = pivm.with(environment).run("volume", "delete", backup, "--yes");

    assertThat(refused.toString()).contains("This affects guest 100");
    assertThat(volumes("pve-1", "files")).contains(backup);
  }
}
