package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;

/** Scheduled snapshots, and those of people and other tools, when other work meets them. */
class SnapshotsInTheWayTest {

  private static final Terminal TERMINAL = new Terminal(true, true, true, 120, false, true, true);
  private static final int ON_ZFS = 300;
  private static final int ON_THIN = 301;

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;
  private int number;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(200));
    simulation
        .cluster()
        .change(cluster ->
            cluster.storages().define("tank", "zfspool", Map.of("pool", "tank"), 100L << 30));
    String config = "arch: amd64\nhostname: %s\nmemory: 512\nostype: debian\nrootfs: %s,size=8G\n";
    simulation
        .cluster()
        .addGuest(
            Kind.LXC, ON_ZFS, "pve-1", config.formatted("web", "tank:subvol-300-disk-0"), true);
    simulation
        .cluster()
        .addGuest(
            Kind.LXC, ON_THIN, "pve-1", config.formatted("db", "local-lvm:vm-301-disk-0"), true);
    pivm = InProcess.asPerson(folder, simulation);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private <T> T guest(int vmid, Function<Guest, T> read) {
    return simulation
        .cluster()
        .with(cluster -> read.apply(Objects.requireNonNull(cluster.findGuest(vmid))));
  }

  private List<String> snapshots(int vmid) {
    return guest(vmid, one -> List.copyOf(one.config().snapshotNames()));
  }

  private String scheduled(int vmid, int minutesAgo) {
    var one =
        new ScheduledSnapshot(vmid, Instant.now().minus(Duration.ofMinutes(minutesAgo)), ++number);
    return take(vmid, one.name(), one.description(), minutesAgo);
  }

  private String take(int vmid, String name, String description, int minutesAgo) {
    simulation
        .cluster()
        .complete(
            SimRequest.of("POST", "/nodes/pve-1/lxc/" + vmid + "/snapshot")
                .with("snapname", name)
                .with("description", description)
                .root());
    long taken = Instant.now().minus(Duration.ofMinutes(minutesAgo)).getEpochSecond();
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(vmid))
                .config()
                .putInSnapshot(name, "snaptime", taken));
    return name;
  }

  private static String text(InProcess.Result result) {
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  /** Returns what a person sees who agrees to everything. */
  private String agreed(String command) {
    InProcess.Result result = pivm.on(TERMINAL).run(Typist.agreeing(), command.split(" "));
    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.DONE);
    return text(result);
  }

  private void declare(String fields) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[{\"type\": \"lxc\", \"vmid\": 300, \"template\": \"EXISTING\", %s}]".formatted(fields));
  }

  @Test
  void aRollbackToATimeDeletesTheLaterSnapshotsOnZfsAfterOneQuestion() {
    String older = scheduled(ON_ZFS, 210);
    String target = scheduled(ON_ZFS, 150);
    scheduled(ON_ZFS, 90);
    take(ON_ZFS, "autohourly", "cv4pve-autosnap", 60);
    scheduled(ON_ZFS, 30);

    assertThat(agreed("rollback web --to 2h"))
        .contains(
            "2 scheduled snapshots (",
            "), then delete the snapshot autohourly, then roll back to the snapshot " + target,
            "min older than that")
        .containsOnlyOnce("Type ");
    assertThat(snapshots(ON_ZFS)).containsExactlyInAnyOrder(older, target);
    assertThat(guest(ON_ZFS, one -> one.config().get("parent", "")).strip()).isEqualTo(target);
    assertThat(guest(ON_ZFS, Guest::isRunning).booleanValue()).isTrue();
  }

  @Test
  void laterSnapshotsStayWhereTheyAreNotInTheWay() {
    scheduled(ON_THIN, 150);
    scheduled(ON_THIN, 90);
    assertThat(agreed("rollback db --to 120m")).contains("that stay: 1 scheduled snapshot");
    assertThat(snapshots(ON_THIN)).hasSize(2);
  }

  @Test
  void aTimeBeforeAllSnapshotsNamesTheOldestAndABackup() {
    String oldest = scheduled(ON_ZFS, 30);
    String backup = simulation.cluster().addBackup(ON_ZFS, "local", Duration.ofDays(2)).id();
    InProcess.Result none = pivm.run("rollback", "web", "--to", "2h");
    assertThat(none.exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(text(none))
        .contains("its oldest is " + oldest, "pivm guest restore 300 --backup " + backup);
    assertThat(text(pivm.run("rollback", "web"))).contains("pivm rollback 300 --to 2h");
    assertThat(text(pivm.run("rollback", "web", "--to", "2x"))).contains("a time such as 2h");
    assertThat(text(pivm.run("rollback", "web", "--to", "2999-01-01"))).contains("in the future");
  }

  @Test
  void aSnapshotThatOnlyZfsKnowsIsNamedBeforeAnythingIsDeleted() throws IOException {
    scheduled(ON_ZFS, 150);
    for (String name : List.of("autosnap_1", "autosnap_2")) {
      simulation
          .cluster()
          .change(cluster ->
              GuestVolumes.snapshot(
                  cluster, Objects.requireNonNull(cluster.findGuest(ON_ZFS)), name));
    }
    scheduled(ON_ZFS, 30);

    InProcess.Result refused = asRoot().confirmed("rollback", "web", "--to", "2h", "--yes");
    assertThat(refused.exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(text(refused)).contains("zfs destroy tank/subvol-300-disk-0@autosnap_1,autosnap_2");
    assertThat(snapshots(ON_ZFS)).hasSize(2);
  }

  @Test
  void nothingIsDeletedForASnapshotThatZfsHasLost() throws IOException {
    String target = scheduled(ON_ZFS, 150);
    scheduled(ON_ZFS, 30);
    simulation
        .cluster()
        .change(cluster -> {
          Guest guest = Objects.requireNonNull(cluster.findGuest(ON_ZFS));
          GuestVolumes.disks(cluster, guest, guest.config().values())
              .forEach(volume -> volume.deleteSnapshot(target));
        });
    assertThat(text(asRoot().confirmed("rollback", "web", "--to", "2h", "--yes")))
        .contains("ZFS no longer has that snapshot of tank/subvol-300-disk-0");
    assertThat(snapshots(ON_ZFS)).hasSize(2);
  }

  private InProcess asRoot() throws IOException {
    var variables = new HashMap<>(pivm.environment());
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("sim"))));
    return pivm.with(variables);
  }

  @Test
  void aFailedUpdateIsRolledBackAcrossAScheduledSnapshot() throws IOException {
    assertThat(failedUpdate(() -> scheduled(ON_ZFS, 0)))
        .contains("rolled back to pre_automation_backup");
    assertThat(snapshots(ON_ZFS)).containsExactly("pre_automation_backup");
  }

  @Test
  void aFailedUpdateDeletesNothingWhileZfsCannotListTheSnapshots() throws IOException {
    assertThat(
            failedUpdate(() -> {
              scheduled(ON_ZFS, 0);
              addMissingVolume("pre_automation_backup");
            }))
        .contains("not rolled back", "ZFS doesn't list its snapshot on tank/subvol-300-disk-9");
    assertThat(snapshots(ON_ZFS)).hasSize(2);
  }

  @Test
  void aFailedUpdateNeverDeletesAPersonsSnapshot() throws IOException {
    assertThat(
            failedUpdate(() -> {
              scheduled(ON_ZFS, 0);
              take(ON_ZFS, "mine", "", 0);
            }))
        .contains("not rolled back", "mine was taken later");
    assertThat(snapshots(ON_ZFS)).hasSize(3);
  }

  /**
   * Runs an update that breaks the guest, and something else once it has installed the packages.
   */
  private String failedUpdate(Runnable meanwhile) throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.CONTAINER_UPDATES.path()), "{\"rollback_on_failure\": true}");
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(ON_ZFS))
                .system()
                .trouble(ContainerSystem.Trouble.LOSES_SERVICE));
    var done = new AtomicBoolean();
    Function<Guest, Object> packages = one -> Map.copyOf(one.system().packages());
    Object before = guest(ON_ZFS, packages);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (!before.equals(guest(ON_ZFS, packages)) && !done.getAndSet(true)) {
            meanwhile.run();
          }
          return answer.apply(request);
        });
    return text(asRoot().confirmed("update", "containers", "300", "--yes"));
  }

  @Test
  void theSnapshotThatABackupHasLeftIsNoWayBack() {
    simulation
        .cluster()
        .complete(
            SimRequest.of("PUT", "/nodes/pve-1/lxc/300/config")
                .with("mp0", "tank:1,mp=/data")
                .root());
    String target = scheduled(ON_ZFS, 150);
    take(ON_ZFS, "left", "", 130);
    simulation
        .cluster()
        .change(cluster -> {
          var config = Objects.requireNonNull(cluster.findGuest(ON_ZFS)).config();
          config.putSnapshot(
              "vzdump", new HashMap<>(Objects.requireNonNull(config.snapshot("left"))));
          config.removeSnapshot("left");
        });
    assertThat(text(pivm.run("rollback", "web", "--to", "vzdump", "--dry-run")))
        .contains("which lacks mp0");
    assertThat(pivm.run("rollback", "web", "--to", "2h", "--dry-run", "--json").out())
        .contains("300/snapshot-remove", "to the snapshot " + target)
        .doesNotContain("step-back");
  }

  @Test
  void aVmWithItsTpmOnAVolumeChainIsShutDownBeforeItsLatestSnapshotGoes() {
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .storages()
                .define(
                    "san",
                    "dir",
                    Map.of("path", "/san", "content", "images", "snapshot-as-volume-chain", "1"),
                    100L << 30));
    String disks =
        "memory: 512\nname: win\ntpmstate0: san:302/vm-302-disk-0.qcow2,size=4M,version=v2.0\n";
    simulation
        .cluster()
        .addGuest(
            Kind.QEMU,
            302,
            "pve-1",
            "%1$sparent: new\n\n[old]\n%1$ssnaptime: 1000\n\n[new]\n%1$sparent: old\nsnaptime: 2000\n"
                .formatted(disks),
            true);
    assertThat(pivm.run("rollback", "win", "--to", "old", "--dry-run", "--json").out())
        .contains("302/shutdown")
        .doesNotContain("volume chain");
    assertThat(text(pivm.run("snapshot", "win", "new", "--delete", "--dry-run")))
        .contains("pivm guest shutdown 302");
  }

  @Test
  void aScheduledSnapshotThatIsTakenDuringTheQuestionGoesWithTheOthers() {
    String target = scheduled(ON_ZFS, 150);
    scheduled(ON_ZFS, 90);
    var person =
        new Typist(
            new Typist.Line(
                "Type ",
                () -> {
                  scheduled(ON_ZFS, 0);
                  return "web";
                }));
    InProcess.Result result = pivm.on(TERMINAL).run(person, "rollback", "web", "--to", "2h");
    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.DONE);
    assertThat(snapshots(ON_ZFS)).containsExactly(target);
  }

  @Test
  void aPlanSaysIfZfsCannotListTheSnapshots() throws IOException {
    String target = scheduled(ON_ZFS, 150);
    assertThat(text(asRoot().run("rollback", "web", "--to", "2h", "--dry-run")))
        .doesNotContain("zfs list failed");
    addMissingVolume(target);
    assertThat(text(asRoot().run("rollback", "web", "--to", "2h", "--dry-run")))
        .contains("zfs list failed for tank/subvol-300-disk-9 (cannot open");
  }

  private void addMissingVolume(String target) {
    simulation
        .cluster()
        .change(cluster -> {
          var config = Objects.requireNonNull(cluster.findGuest(ON_ZFS)).config();

          config.put("mp0", "tank:subvol-300-disk-9,mp=/data,size=1G");
          config.putInSnapshot(target, "mp0", "tank:subvol-300-disk-9,mp=/data,size=1G");
        });
  }

  @Test
  void aRefusedRollbackSaysThatTheGuestRunsAndOffersNoUndo() {
    scheduled(ON_ZFS, 150);
    scheduled(ON_ZFS, 90);
    simulation
        .cluster()
        .change(cluster ->
            GuestVolumes.snapshot(
                cluster, Objects.requireNonNull(cluster.findGuest(ON_ZFS)), "autosnap_1"));
    assertThat(text(pivm.on(TERMINAL).run(Typist.agreeing(), "rollback", "web", "--to", "2h")))
        .contains("a later ZFS snapshot is in the way", "it is running")
        .doesNotContain("may have stopped", "done so far", "pivm undo");
    assertThat(guest(ON_ZFS, Guest::isRunning).booleanValue()).isTrue();
  }

  @Test
  void aMoveOfADiskSaysIfItEndsTheSchedule() throws IOException {
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .storages()
                .define(
                    "files", "dir", Map.of("path", "/files", "content", "rootdir"), 100L << 30));
    String ends =
        "ends its scheduled snapshots (keep_snapshots), because rootfs can't have snapshots on files";
    String[] move = {"guest", "move-disk", "web", "rootfs", "files", "--dry-run"};
    assertThat(text(pivm.run(move))).doesNotContain("scheduled");
    declare("\"keep_snapshots\": \"hourly=2\"");
    assertThat(text(pivm.run(move))).contains(ends);
    assertThat(text(pivm.run("guest", "move-disk", "web", "rootfs", "local-lvm", "--dry-run")))
        .doesNotContain("ends its");
  }

  @Test
  void anApprovalHoldsAfterTheScheduleHasTakenAnotherSnapshot() {
    String target = scheduled(ON_ZFS, 150);
    scheduled(ON_ZFS, 90);
    Matcher id =
        Pattern.compile("pivm approve (\\w+)")
            .matcher(pivm.run("rollback", "web", "--to", "2h", "--yes").err());
    assertThat(id.find()).isTrue();
    scheduled(ON_ZFS, 30);
    agreed("approve " + id.group(1));
    scheduled(ON_ZFS, 0);
    assertThat(pivm.run("rollback", "web", "--to", "2h", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(snapshots(ON_ZFS)).containsExactly(target);
  }

  @Test
  void aMigrationDeletesTheSnapshotsThatCannotGoAlongAfterOneQuestion() {
    scheduled(ON_THIN, 150);
    take(ON_THIN, "Mine_1", "", 100);
    scheduled(ON_THIN, 90);
    assertThat(pivm.run("guest", "migrate", "db", "pve-2", "--yes").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(snapshots(ON_THIN)).hasSize(3);

    assertThat(agreed("guest migrate db pve-2"))
        .contains("2 scheduled snapshots (", "snapshot Mine_1, which Proxmox can't move");
    assertThat(snapshots(ON_THIN)).isEmpty();
    assertThat(guest(ON_THIN, Guest::node).strip()).isEqualTo("pve-2");
  }

  @Test
  void aMigrationThatCannotWorkDeletesNothing() {
    scheduled(ON_THIN, 90);
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(ON_THIN))
                .config()
                .put("net0", "name=eth0,bridge=vmbr77"));
    assertThat(pivm.confirmed("guest", "migrate", "db", "pve-2", "--yes").exit())
        .isEqualTo(ExitCode.BLOCKED);
    assertThat(snapshots(ON_THIN)).hasSize(1);
  }

  @Test
  void aNodeIsEmptiedDespiteScheduledSnapshots() {
    scheduled(ON_THIN, 90);
    scheduled(ON_ZFS, 90);
    assertThat(agreed("node maintenance pve-1")).contains("scheduled and safety snapshots");
    assertThat(guest(ON_THIN, Guest::node).strip()).isNotEqualTo("pve-1");
    assertThat(snapshots(ON_ZFS)).hasSize(1);
  }

  @Test
  void theOriginalOfAMovedDiskGoesWithTheSnapshotsThatHoldIt() {
    scheduled(ON_ZFS, 150);
    take(ON_ZFS, "mine", "", 100);
    scheduled(ON_ZFS, 90);
    assertThat(agreed("guest move-disk web rootfs local-lvm --delete"))
        .contains("2 scheduled snapshots (", "snapshot mine");
    assertThat(snapshots(ON_ZFS)).isEmpty();
    assertThat(guest(ON_ZFS, one -> one.config().text()).strip()).doesNotContain("tank:");
  }

  @Test
  void aGuestWithScheduledSnapshotsBecomesATemplate() throws IOException {
    scheduled(ON_ZFS, 150);
    scheduled(ON_ZFS, 90);
    declare("\"state\": \"template\"");
    assertThat(agreed("apply")).contains("2 scheduled snapshots (");
    assertThat(guest(ON_ZFS, Guest::isTemplate).booleanValue()).isTrue();
  }

  @Test
  void aRollbackTakesTheEntryBackButNotItsSchedule() throws IOException {
    SafeFile.write(
        folder.resolve("variables.json"), "{\"folder\": {\"manual_changes\": \"keep\"}}");
    declare("\"memory\": 512");
    agreed("apply");
    scheduled(ON_ZFS, 150);
    agreed("guest set web memory=640 keep_snapshots=hourly=24 --apply");
    agreed("rollback web --to 2h");
    assertThat(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE))
        .content()
        .contains("512", "hourly=24");
    assertThat(text(pivm.run("guest", "release", "web"))).contains("was not held");
    assertThat(pivm.run("plan").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aGuestWithScheduledSnapshotsIsRestoredClonedAndDestroyed() {
    String backup = simulation.cluster().addBackup(ON_ZFS, "local", Duration.ofDays(1)).id();
    for (String command :
        List.of(
            "guest clone web 310 hostname=copy",
            "guest restore web --backup " + backup,
            "guest remove web")) {
      String name = scheduled(ON_ZFS, 100 - number);
      assertThat(agreed(command)).as(command).doesNotContain(name);
    }
  }

  @Test
  void listsFoldScheduledSnapshotsUnlessAllAreAskedFor() {
    List<String> names = new ArrayList<>(List.of(scheduled(ON_ZFS, 150), scheduled(ON_ZFS, 90)));
    take(ON_ZFS, "mine", "", 10);
    for (String command :
        List.of(
            "snapshot list",
            "guest show web",
            "guest list --show snapshots",
            "rollback web --to nothing")) {
      assertThat(text(pivm.onScreen().run(command.split(" "))))
          .as(command)
          .contains("2 scheduled", "mine")
          .doesNotContain(names);
    }
    assertThat(pivm.run("snapshot", "list", "--all").out()).contains(names);
    assertThat(pivm.run("snapshot", "list", "--json").out()).contains(names);
    assertThat(pivm.run("guest", "list", "--show", "snapshots", "--json").out()).contains(names);
  }
}
