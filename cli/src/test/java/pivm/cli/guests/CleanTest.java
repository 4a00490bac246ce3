package pivm.cli.guests;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.StorageScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Volume;

/** {@code pivm clean}, and what overviews say about leftovers. */
class CleanTest extends StorageScene {
  private static final String ORPHAN = "local-lvm:vm-900-disk-0";
  private static final String UNUSED = "local-lvm:vm-101-disk-7";

  private void allocate(String node, String storage, int vmid, String file) {
    String path = "/nodes/" + node + "/storage/" + storage + "/content";
    call("POST", path, "vmid", "" + vmid, "filename", file, "size", "50G");
  }

  private List<String> volumes() {
    return simulation
        .cluster()
        .with(all ->
            all.storages().get("local-lvm").space("pve-2").volumes().stream()
                .map(Volume::id)
                .toList());
  }

  private void oldSnapshot(String name, String description) {
    call("POST", "/nodes/pve-2/qemu/101/snapshot", "snapname", name, "description", description);
    simulation
        .cluster()
        .change(all -> {
          requireNonNull(all.findGuest(101)).config().putInSnapshot(name, "snaptime", 1700000000);
          all.changed();
        });
  }

  private String snapshots() {
    return pivm.run("snapshot", "list", "101").out();
  }

  private void untidy() {
    oldSnapshot("upgrade", "");
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    allocate("pve-2", "local-lvm", 101, "vm-101-disk-7");
    set(101, "unused0", UNUSED);
  }

  private Result typing(String answers, String... words) {
    return new InProcess(
            folder, pivm.environment(), new Terminal(true, true, true, 400, false), answers)
        .run(words);
  }

  private String shown(String... more) {
    var words = new ArrayList<>(List.of("clean", "--dry-run"));
    words.addAll(List.of(more));
    return pivm.run(words.toArray(String[]::new)).toString().replaceAll("\\s+", " ");
  }

  @Test
  void oneAnswerDeletesEverythingThatThePlanLists() {
    untidy();

    assertThat(pivm.run("clean", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(typing("yes\n", "clean").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(volumes()).contains(ORPHAN, UNUSED);

    Result cleaned = typing("delete\n", "clean");

    assertThat(cleaned.exit()).as(cleaned.toString()).isEqualTo(ExitCode.DONE);
    assertThat(cleaned.out()).contains("up to 100 GiB in 1 orphaned disk and 1 unused disk");
    assertThat(volumes()).doesNotContain(ORPHAN, UNUSED);
    assertThat(snapshots()).doesNotContain("upgrade");
    assertThat(shown()).contains("There are no leftovers.");
  }

  @Test
  void whatIsNotPickedStays() {
    untidy();

    Result picked = typing("pick\n\nvm-900-disk-0\ny\n", "clean");

    assertThat(volumes()).as(picked.toString()).contains(UNUSED).doesNotContain(ORPHAN);
    assertThat(snapshots()).contains("upgrade");
  }

  @Test
  void aPlanCanBeApprovedByItsId() {
    untidy();
    String id = shown().replaceFirst(".*pivm approve (\\w+).*", "$1");

    Result approved = typing("vm101\nvm-900-disk-0\nyes\n", "approve", id);
    pivm.run("clean", "--yes");

    assertThat(volumes()).as(approved.toString()).doesNotContain(ORPHAN, UNUSED);
  }

  @Test
  void aGuestThatIsDestroyedDuringTheSearchIsLeftOut() {
    untidy();
    call("POST", "/nodes/pve-2/qemu/101/status/stop");
    var searched = new AtomicBoolean();
    Faults.in(simulation.cluster())
        .once(
            request -> {
              searched.compareAndSet(false, request.path().endsWith("/101/snapshot"));
              return searched.get() && request.path().equals("/cluster/resources");
            },
            new Fault.ConcurrentChange("destroyed", _ -> call("DELETE", "/nodes/pve-2/qemu/101")));

    assertThat(shown()).contains(ORPHAN).doesNotContain("no guest 101", "upgrade", UNUSED);
  }

  @Test
  void itCanBeNarrowed() {
    untidy();

    assertThat(shown("--guest", "900")).contains(ORPHAN).doesNotContain("upgrade", UNUSED);
    assertThat(shown("--only", "Snapshot")).contains("upgrade").doesNotContain(ORPHAN, UNUSED);
    assertThat(shown("--storage", "files")).contains("no leftovers");
    assertThat(shown("--storage", "nas")).contains("There is no storage nas");
    assertThat(shown("--only", "backups")).contains("--only takes disks");
  }

  @Test
  void aDiskSaysWhetherABackupHoldsIt() {
    call("POST", "/nodes/pve-2/qemu/101/status/stop");
    call("PUT", "/nodes/pve-2/qemu/101/config", "scsi1", "local-lvm:1");
    call("POST", "/nodes/pve-2/vzdump", "vmid", "101", "storage", "files");
    call("PUT", "/nodes/pve-2/qemu/101/config", "scsi2", "local-lvm:1");
    call("PUT", "/nodes/pve-2/qemu/101/config", "delete", "scsi1,scsi2");

    assertThat(shown())
        .containsPattern("disk-1: [^;]*; detached[^;]*; the backup from [^;]* holds a disk")
        .containsPattern("disk-2: [^;]*; detached[^;]*; no backup of guest 101 holds it");

    call(
        "POST",
        "/storage",
        "storage",
        "attic",
        "type",
        "dir",
        "path",
        "/attic",
        "content",
        "backup");
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/attic/content")
                ? new SimResponse(500, "I/O error", null, SimResponse.Outcome.ANSWERED)
                : answer.apply(request));

    assertThat(shown()).contains("no backup of guest 101 is known to hold it");
  }

  @Test
  void aRestoredCopyIsOnlyOfferedWhileItIsUnusedAndCutOff() {
    call("POST", "/nodes/pve-1/vzdump", "vmid", "100", "storage", "files");
    pivm.confirmed("guest", "restore", "100", "--as", "800", "--yes");
    assertThat(shown()).doesNotContain("copy-800");
    assertThat(shown("--before", "2099-01-01", "--only", "copies")).contains("1 restored guest");

    String card = config(800, "net0");
    set(800, "net0", card.replace("link_down=1", "link_down=0"));
    assertThat(shown("--before", "2099-01-01")).doesNotContain("copy-800");

    set(800, "net0", card);
    Result cleaned = pivm.confirmed("clean", "--before", "2099-01-01", "--only", "copies", "--yes");

    assertThat(pivm.run("guest", "list").out()).as(cleaned.toString()).doesNotContain("copy-800");
  }

  @Test
  void aCopyThatWasRestoredOnAnotherNodeTodayIsNotForgotten() {
    call("POST", "/nodes/pve-1/vzdump", "vmid", "100", "storage", "files");
    pivm.confirmed("guest", "restore", "100", "--as", "800", "--yes");
    call("POST", "/nodes/pve-1/lxc/800/migrate", "target", "pve-2");

    assertThat(shown()).contains("There are no leftovers.");
  }

  @Test
  void anImageThatAGuestReachesByAPathStays() {
    simulation
        .cluster()
        .change(all -> {
          for (String node : List.of("pve-1", "pve-2")) {
            var local = all.storages().get("local");
            all.storages()
                .putFile(local, node, "iso", node + ".img", "iso", 1)
                .backdate(Duration.ofDays(90));
          }
        });
    assertThat(shown()).contains("in 2 images");

    set(101, "args", "-drive file=/var/lib/vz/template/iso/pve-2.img,format=raw");
    set(100, "mp0", "/var/lib/vz/template/iso,mp=/srv/pxe");

    assertThat(shown()).contains("Nothing can be offered", "args of vm 101", "mp0 of lxc 100");
  }

  @Test
  void aZfsDiskThatAnotherHostMayHaveSentStays() throws Exception {
    simulation
        .cluster()
        .change(all -> all.storages().define("tank", "zfspool", Map.of("pool", "tank"), 1L << 40));
    for (int vmid : List.of(102, 900, 901)) {
      allocate("pve-" + (vmid == 102 ? 3 : 1), "tank", vmid, "vm-" + vmid + "-disk-5");
    }
    call("DELETE", "/nodes/pve-3/lxc/102");
    simulation
        .cluster()
        .change(all ->
            all.storages()
                .snapshot(
                    requireNonNull(all.storages().find("pve-1", "tank:vm-900-disk-5")),
                    "rep_default_2027-01-01"));

    assertThat(shown()).contains("Total: up to 50 GiB in 1 orphaned disk", "only root on its node");

    var withRoot = new HashMap<>(pivm.environment());
    withRoot.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("sim"))));
    pivm = pivm.with(withRoot);
    assertThat(shown())
        .contains(
            "delete volume tank:vm-901-disk-5",
            "vm-900-disk-5@pve-1 (up to 50 GiB): it has ZFS snapshots");
  }

  @Test
  void anUnusedDiskThatASnapshotHoldsIsListedAsLeftOut() {
    pivm.run("guest", "move-disk", "101", "scsi0", "files", "--yes");

    assertThat(shown())
        .contains(
            "Nothing can be offered",
            "Left out: local-lvm:vm-101-disk-0",
            "held by the snapshot pre_automation_backup");
  }

  @Test
  void aTokenThatSeesNoDisksIsNotToldThatThereAreNone() {
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    var made =
        SimRequest.of("POST", "/access/users/root@pam/token/look").root().with("privsep", "1");
    String secret =
        simulation
            .cluster()
            .handle(made)
            .bodyText()
            .replaceFirst("(?s).*\"value\":\"([^\"]+).*", "$1");
    call("PUT", "/access/acl", "path", "/", "tokens", "root@pam!look", "roles", "PVEAuditor");
    var environment = new HashMap<>(pivm.environment());
    environment.put("PIVM_TOKEN", "root@pam!look=" + secret);

    assertThat(pivm.with(environment).run("clean", "--dry-run").out())
        .contains("Not searched: the disks that this login can't list")
        .doesNotContain("no leftovers");
  }

  @Test
  void snapshotsOfToolsAndThoseMarkedToKeepStay() {
    oldSnapshot("autodaily231114221320", "cv4pve-autosnap");
    oldSnapshot("golden", "Keep this one");
    for (String day : List.of("01", "02", "03")) {
      oldSnapshot("nightly_202311" + day, "");
    }

    assertThat(shown()).contains("There are no leftovers.");
  }

  @Test
  void scheduledSnapshotsAreOnlyOfferedOnceTheScheduleIsGone() throws Exception {
    var taken = new ScheduledSnapshot(101, Instant.ofEpochSecond(1700000000), 1);
    oldSnapshot(taken.name(), taken.description());
    assertThat(shown()).contains("Nothing can be offered", "may still have a schedule");

    declare("{'type': 'vm', 'vmid': 101, 'template': 'EXISTING', 'keep_snapshots': 'daily=7'}");
    assertThat(shown()).contains("There are no leftovers.");

    declare("{'type': 'vm', 'vmid': 101, 'template': 'EXISTING'}");
    assertThat(shown()).contains("Total: 1 old snapshot");
  }

  @Test
  void whatIsInDoubtIsCountedWithItsReason() throws Exception {
    untidy();
    allocate("pve-1", "files", 901, "vm-901-disk-0.raw");
    declare("{'type': 'vm', 'vmid': 900, 'template': 'EXISTING'}");
    pivm.run("guest", "hold", "101");

    assertThat(shown())
        .contains(
            "Nothing can be offered",
            "(up to 50 GiB): this cluster has no record of a guest 901",
            "the manifests declare its guest",
            "its guest is on hold");
  }

  @Test
  void noDiskIsOfferedWhileANodeIsOff() {
    untidy();
    pivm.run("sim", "fault", "node-off", "pve-3");

    assertThat(shown("--only", "disks")).contains("Nothing can be offered", "Not searched: pve-3");
  }

  @Test
  void aDiskThatIsAttachedAfterTheApprovalIsKept() {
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

    Result kept = pivm.confirmed("clean", "--yes");

    assertThat(kept.toString()).containsIgnoringWhitespaces("is kept: it is scsi3 of vm 101");
    assertThat(volumes()).contains(ORPHAN);
  }

  @Test
  void aDiskWaitsForTheOtherStepsOnItsGuest() {
    oldSnapshot("upgrade", "");
    allocate("pve-2", "local-lvm", 101, "vm-101-disk-7");
    Faults.in(simulation.cluster())
        .once(
            request -> request.method().equals("DELETE") && request.path().endsWith("/upgrade"),
            new Fault.SlowTask(500));

    Result cleaned = pivm.confirmed("clean", "--yes");

    assertThat(cleaned.exit()).as(cleaned.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aListingThatFailsOnceKeepsNoDisk() {
    allocate("pve-2", "local-lvm", 900, "vm-900-disk-0");
    // The run first waits for earlier deletions and looks for the volume, then checks its uses.
    var listings = new AtomicInteger(-1);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.toString().contains("imgdel")) {
            listings.compareAndSet(-1, 0);
          }
          return listings.get() >= 0
                  && request.path().endsWith("pve-2/storage/local-lvm/content")
                  && listings.incrementAndGet() == 2
              ? new SimResponse(500, "dataset is busy", null, SimResponse.Outcome.ANSWERED)
              : answer.apply(request);
        });

    Result cleaned = pivm.confirmed("clean", "--yes");

    assertThat(volumes()).as(cleaned.toString()).doesNotContain(ORPHAN);
  }

  @Test
  void onlyAPersonCleans() {
    untidy();
    for (String actor : List.of("timer:pivm-guests", "assistant:gemini-cli")) {
      var environment = new HashMap<>(pivm.environment());
      environment.put("PIVM_ACTOR", actor);

      assertThat(pivm.with(environment).run("clean", "--yes").exit())
          .isEqualTo(ExitCode.NOT_PERMITTED);
    }
  }

  @Test
  void overviewsSayIfTheSearchHasMissedAStorage() {
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/local-lvm/content")
                ? SimResponse.empty(500, "got timeout")
                : answer.apply(request));

    assertThat(pivm.run("health").out()).contains("Leftovers: not everything could be read");
    assertThat(pivm.run("status").out()).containsPattern("Leftovers +not everything could be read");
  }

  @Test
  void healthSaysIfTheSearchHasFailed() throws IOException {
    SafeFile.write(folder.resolve(ResourceKinds.IMAGES.path()), "[{");

    assertThat(pivm.run("health").out()).contains("Leftovers: not everything could be read");
  }

  @Test
  void statusTellsWhatATimerHasFoundUntilItIsDeleted() {
    untidy();
    assertThat(pivm.run("status").out()).contains("not searched for yet");
    assertThat(pivm.run("status", "--json").out())
        .containsIgnoringWhitespaces("\"leftovers\":null");

    var environment = new HashMap<>(pivm.environment());
    environment.put("PIVM_ACTOR", "timer:pivm-guests");
    pivm.with(environment).run("drift");
    assertThat(pivm.run("status").out()).contains("up to 100 GiB", "1 old snapshot");

    pivm.confirmed("volume", "delete", ORPHAN, "--yes");
    assertThat(pivm.run("status").out()).contains("up to 50 GiB in 1 unused disk");
  }
}
