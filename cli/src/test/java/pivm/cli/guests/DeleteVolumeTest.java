package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.StorageScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.api.call.SimResponse;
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
    assertThat(deleted.toString()).doesNotContain("pause");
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
  void resumeDeletesOnlyTheVolumesThatAreLeft() {
    List<String> all = List.of("local-lvm:vm-901-disk-0", "local-lvm:vm-902-disk-0", ORPHAN);
    for (int vmid = 900; vmid <= 902; vmid++) {
      allocate("pve-2", "local-lvm", vmid, "vm-" + vmid + "-disk-0");
    }
    var attached = new AtomicBoolean();
    Faults.in(simulation.cluster())
        .once(
            request -> {
              if (request.toString().contains("imgdel") && !attached.getAndSet(true)) {
                set(101, "scsi3", ORPHAN);
                set(101, "scsi4", all.get(1));
              }
              return false;
            },
            new Fault.LoseAnswer());
    pivm.confirmed("volume", "delete", all.get(0), all.get(1), ORPHAN, "--yes");
    call("POST", "/nodes/pve-2/qemu/101/status/stop");
    call("PUT", "/nodes/pve-2/qemu/101/config", "delete", "scsi3,scsi4");
    call("DELETE", "/nodes/pve-2/storage/local-lvm/content/" + all.get(1));
    assertThat(volumes("pve-2", "local-lvm")).contains(ORPHAN).doesNotContain(all.get(0));

    Result resumed = pivm.confirmed("resume", "--yes");

    assertThat(resumed.exit()).as(resumed.toString()).isEqualTo(ExitCode.DONE);
    assertThat(volumes("pve-2", "local-lvm")).doesNotContainAnyElementsOf(all);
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
    Result asked = pivm.run("volume", "delete", disk, "--yes");
    assertThat(asked.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(asked.out()).contains("Delete the snapshot mine");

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
  void aPartlyBlockedDeletionDoesNotAdviseAnApply() {
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    String used = config(101, "scsi0").replaceFirst(",.*", "");
    assertThat(pivm.run("volume", "delete", ORPHAN, used, "--yes").toString())
        .contains("without what is blocked")
        .doesNotContain("pivm apply");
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

  @Test
  void theOnlyCopyOfADiskStaysWhenItsGuestHasLeftWithoutIt() {
    String disk = config(101, "scsi0").replaceFirst(",.*", "");
    call("POST", "/nodes/pve-2/qemu/101/status/stop");
    // HA does this when it recovers a guest from a failed node.
    simulation
        .cluster()
        .change(all -> all.moveGuest(Objects.requireNonNull(all.findGuest(101)), "pve-1"));

    assertThat(refusal("volume", "delete", disk)).contains("pve-1 has no copy");
    assertThat(pivm.run("storages", "local-lvm").out()).containsPattern("vm-101-disk-0.*in use");

    allocate("pve-1", "local-lvm", 101, "vm-101-disk-0");
    assertThat(pivm.confirmed("volume", "delete", disk + "@pve-2", "--yes").exit())
        .isEqualTo(ExitCode.DONE);
  }

  @Test
  void aLeftoverStaysWhileTheReplicationJobsAreUnknown() {
    allocate("pve-1", "local-lvm", 101, "vm-101-disk-0");
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/cluster/replication")
                ? new SimResponse(500, "unreadable", null, SimResponse.Outcome.ANSWERED)
                : answer.apply(request));

    assertThat(refusal("volume", "delete", "local-lvm:vm-101-disk-0@pve-1"))
        .contains("may be a replica");
  }

  @Test
  void aSharedDiskThatIsNewerThanItsGuestsEndMayBeAnotherClusters() {
    allocate("pve-1", "files", 101, "vm-101-disk-7.raw");
    call("POST", "/nodes/pve-2/qemu/101/status/stop");
    call("DELETE", "/nodes/pve-2/qemu/101");
    allocate("pve-1", "files", 101, "vm-101-disk-8.raw");

    assertThat(refusal("volume", "delete", "files:101/vm-101-disk-8.raw"))
        .contains("another cluster");
    Result older = pivm.confirmed("volume", "delete", "files:101/vm-101-disk-7.raw", "--yes");
    assertThat(older.exit()).as(older.toString()).isEqualTo(ExitCode.DONE);
    assertThat(older.out()).containsIgnoringWhitespaces("If another cluster uses files");
  }

  @Test
  void aFileBelongsToTheGuestOfItsFolder() {
    allocate("pve-2", "local", 900, "vm-901-disk-0.raw");

    Result deleted = pivm.confirmed("volume", "delete", "local:900/vm-901-disk-0.raw", "--yes");

    assertThat(volumes("pve-2", "local"))
        .as(deleted.toString())
        .doesNotContain("local:900/vm-901-disk-0.raw");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/dev/zvol/tank/vm-900-disk-0-part1", "/mnt/vm-900-disk-0/photos"})
  void aDiskStaysWhileAGuestUsesAPartOfIt(String path) {
    allocate("pve-1", "local-lvm", 900, "vm-900-disk-0");
    set(100, "mp0", path + ",mp=/data");

    assertThat(refusal("volume", "delete", ORPHAN)).contains("mp0 of lxc 100");
    assertThat(pivm.run("storages", "local-lvm").out()).doesNotContain("orphaned");
  }

  @Test
  void aDiskThatHasTakenOverTheUnusedKeyIsKept() {
    String other = "local-lvm:vm-101-disk-8";
    allocate("pve-2", "local-lvm", 101, "vm-101-disk-7");
    allocate("pve-2", "local-lvm", 101, "vm-101-disk-8");
    set(101, "unused0", "local-lvm:vm-101-disk-7");
    Faults.in(simulation.cluster())
        .once(
            request -> request.method().equals("PUT") && request.path().endsWith("/101/config"),
            new Fault.ConcurrentChange(
                "swap",
                all -> {
                  var config = Objects.requireNonNull(all.findGuest(101)).config();
                  config.put("scsi3", "local-lvm:vm-101-disk-7");
                  config.put("unused0", other);
                  all.changed();
                }));

    Result kept = pivm.confirmed("volume", "delete", "local-lvm:vm-101-disk-7", "--yes");

    assertThat(volumes("pve-2", "local-lvm")).as(kept.toString()).contains(other);
    assertThat(kept.toString()).containsIgnoringWhitespaces("changed by someone else");
  }

  @Test
  void aBackupOfAnotherTypeOfGuestIsNotCountedAsRemaining() {
    String backup = backUp();
    call("POST", "/nodes/pve-1/lxc/100/status/stop");
    call("DELETE", "/nodes/pve-1/lxc/100");
    call("POST", "/nodes/pve-1/qemu", "vmid", "100", "scsi0", "local-lvm:1");
    backUp();

    assertThat(typing("\n", backup).toString()).contains("without a backup");
  }

  @Test
  void aDiskIsNotCalledOrphanedIfAnotherTypeOfStorageMayLeadToIt() {
    allocate("pve-2", "files", 101, "vm-101-disk-7.raw");
    set(101, "scsi3", "local:101/vm-101-disk-7.raw");

    assertThat(pivm.run("storages", "files").out()).containsPattern("vm-101-disk-7.*unknown");
  }
}
