package pivm.engine.rails.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.ours;
import static pivm.engine.rails.World.said;
import static pivm.engine.rails.World.settings;
import static pivm.engine.rails.World.snapshot;
import static pivm.engine.rails.backup.SnapshotRailTest.step;
import static pivm.engine.rails.backup.SnapshotRailTest.vm;
import static pivm.engine.rails.backup.SnapshotRailTest.world;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.World;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** Existing and new snapshots of a guest that is migrated. */
class SnapshotsOnMovesTest {

  @Test
  void ourSnapshotIsRemovedBeforeAMoveThatItWouldHinder() {
    World world = vm("thin:vm-310-disk-0,size=8G").snapshots(310, ours());
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    ReviewedPlan reviewed = world.review();
    assertThat(ids(reviewed.plan().steps()))
        .containsExactly("310/snapshot-remove-before-move", "310/migrate");
    assertThat(said(reviewed, Rail.SNAPSHOT, "310/migrate"))
        .contains(
            "is removed before the move, because it uses a volume that only exists on pve-01");
  }

  @Test
  void aSnapshotTakenEarlierInTheRunIsRemovedBeforeTheMoveToo() {
    World world = vm("thin:vm-310-disk-0,size=8G").configure(310, "cores=4");
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true), "configure");
    assertThat(ids(world.review().plan().steps()))
        .containsExactly(
            "310/snapshot", "310/configure", "310/snapshot-remove-before-move", "310/migrate");
  }

  @Test
  void onceRemovedForTheMoveItIsNotRemovedAgain() {
    World world = vm("thin:vm-310-disk-0,size=8G").snapshots(310, ours());
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    world.step(
        "configure",
        new Operation.Configure(GuestType.QEMU, 310, settings("cores=4"), new TreeSet<>()),
        "migrate");
    assertThat(ids(world.review().plan().steps()))
        .containsExactly(
            "310/snapshot-remove-before-move", "310/migrate", "310/snapshot", "310/configure");
  }

  @Test
  void aContainerOnZfsMovesWithItsSnapshots() {
    World world =
        world()
            .lxc(210, "web", "pve-01", false, "rootfs: zfs:subvol-210-disk-0,size=8G")
            .snapshots(210, ours(), snapshot("mine", ""));
    world.step("migrate", new Operation.Migrate(GuestType.LXC, 210, "pve-02", false));
    assertThat(ids(world.review().runnable())).containsExactly("210/migrate");
  }

  @Test
  void somebodyElsesSnapshotOnlyGoesWithAnApproval() {
    World world =
        world()
            .lxc(210, "web", "pve-01", false, "rootfs: thin:vm-210-disk-0,size=8G")
            .snapshots(210, snapshot("mine", ""));
    world.step("migrate", new Operation.Migrate(GuestType.LXC, 210, "pve-02", false));
    assertThat(asked(world)).contains("delete the snapshot mine, which Proxmox can't move");
    assertThat(world.review().runnable()).isEmpty();
  }

  @Test
  void theQuestionSaysThatAVmWouldKeepItsSnapshotsIfItWereShutDown() {
    World world =
        world()
            .vm(310, "db", "pve-01", true, "scsi0: zfs:vm-310-disk-0,size=8G")
            .snapshots(310, snapshot("mine", ""));
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    assertThat(asked(world)).contains("while the VM runs (shut down, it would keep its snapshots)");
  }

  @Test
  void theQuestionAboutScheduledSnapshotsStaysTheSameWhileTheScheduleGoesOn() {
    Question before = migratingWithScheduled(1, 2).review().openConfirmations().getFirst();
    Question after = migratingWithScheduled(2, 3, 4).review().openConfirmations().getFirst();
    assertThat(after.question()).containsOnlyOnce("delete 3 scheduled snapshots (");
    assertThat(after.key()).isEqualTo(before.key());
  }

  private static World migratingWithScheduled(int... hours) {
    World world =
        world()
            .lxc(210, "web", "pve-01", false, "rootfs: thin:vm-210-disk-0,size=8G")
            .snapshots(
                210,
                IntStream.of(hours)
                    .mapToObj(hour ->
                        new ScheduledSnapshot(210, Instant.ofEpochSecond(3600L * hour), hour))
                    .map(one -> snapshot(one.name(), one.description()))
                    .toArray(Snapshot[]::new));
    world.step("migrate", new Operation.Migrate(GuestType.LXC, 210, "pve-02", false));
    return world;
  }

  private static String asked(World world) {
    return world.review().openConfirmations().getFirst().question();
  }

  /** A VM on shared storage whose CD-ROM drive was emptied as suggested by the plan. */
  private static World emptied(Snapshot snapshot) {
    var then = new TreeMap<>(Map.of("ide2", "local:iso/debian.iso,media=cdrom"));
    World world =
        world()
            .storage("nfs", "nfs", true, "images")
            .vm(
                310,
                "db",
                "pve-01",
                true,
                "scsi0: nfs:310/vm-310-disk-0.qcow2,size=8G",
                "ide2: none,media=cdrom")
            .snapshots(310, snapshot.withConfig(then));
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    return world;
  }

  @Test
  void ourSnapshotThatStillHoldsACdRomImageIsRemovedBeforeTheMove() {
    assertThat(ids(emptied(ours()).review().plan().steps()))
        .containsExactly("310/snapshot-remove-before-move", "310/migrate");
    assertThat(asked(emptied(snapshot("mine", "")))).contains("delete the snapshot mine");
  }

  @Test
  void aSnapshotThatThisPlanTakesBeforeItEmptiesTheDriveIsRemovedBeforeTheMove() {
    World world =
        world()
            .storage("nfs", "nfs", true, "images")
            .vm(
                310,
                "db",
                "pve-01",
                true,
                "scsi0: nfs:310/vm-310-disk-0.qcow2,size=8G",
                "ide2: local:iso/debian.iso,media=cdrom")
            .configure(310, "ide2=none,media=cdrom");
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true), "configure");
    assertThat(ids(world.review().plan().steps()))
        .containsExactly(
            "310/snapshot", "310/configure", "310/snapshot-remove-before-move", "310/migrate");
  }

  @Test
  void unreadSnapshotsBlockAMoveThatOneWouldKeepFromHappeningAndNoPowerChange() {
    World move = vm("thin:vm-310-disk-0").unread(310);
    move.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    assertThat(said(move.review(), Rail.SNAPSHOT, "310/migrate"))
        .startsWith("blocked: ")
        .contains("one of them could prevent the migration");

    World power = vm("thin:vm-310-disk-0").unread(310);
    power.step("start", new Operation.Reboot(GuestType.QEMU, 310, 60));
    assertThat(said(power.review(), Rail.SNAPSHOT, "310/start")).isEmpty();
  }

  @Test
  void aMoveWaitsForTheRemovalOfTheSnapshotThatWouldHinderIt() {
    World world = vm("thin:vm-310-disk-0,size=8G").snapshots(310, ours());
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    assertThat(step(world.review(), "310/migrate").after())
        .containsExactly("310/snapshot-remove-before-move");
  }

  @Test
  void afterAMoveWithoutHindranceTheOlderSnapshotIsStillReplaced() {
    World world =
        world()
            .lxc(210, "web", "pve-01", false, "rootfs: zfs:subvol-210-disk-0,size=8G")
            .snapshots(210, ours());
    world.step("migrate", new Operation.Migrate(GuestType.LXC, 210, "pve-02", false));
    world.step(
        "configure",
        new Operation.Configure(GuestType.LXC, 210, settings("cores=4"), new TreeSet<>()),
        "migrate");
    assertThat(ids(world.review().plan().steps()))
        .containsExactly(
            "210/migrate",
            "210/interim",
            "210/snapshot-remove",
            "210/snapshot",
            "210/interim-remove",
            "210/configure");
  }

  @Test
  void aStoppedVmOnStorageThatMovesItsSnapshotsKeepsThem() {
    World world = world().vm(310, "db", "pve-01", false, "scsi0: zfs:vm-310-disk-0,size=8G");
    world.snapshots(310, ours(), snapshot("mine", ""));
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", false));
    assertThat(ids(world.review().plan().steps())).containsExactly("310/migrate");
  }

  @Test
  void aSnapshotThatWentForAnEarlierChangeIsNotRemovedAgainForTheMove() {
    World world =
        world()
            .vm(310, "db", "pve-01", true, "scsi0: thin:a,size=8G", "unused0: thin:vm-310-disk-1")
            .snapshots(310, ours())
            .entry(310, DesiredGuest.Restart.NEVER, true);
    world.step("delete", new Operation.DeleteVolume(GuestType.QEMU, 310, "unused0"));
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true), "delete");
    assertThat(ids(world.review().plan().steps()))
        .containsExactly("310/snapshot-remove", "310/delete", "310/migrate");
  }

  @ParameterizedTest
  @CsvSource({
    "false, zfspool, vm-310-disk-0,          true",
    "false, btrfs,   310/vm-310-disk-0.raw,  true",
    "false, btrfs,   310/vm-310-disk-0.vmdk, false",
    "false, dir,     310/vm-310-disk-0.qcow2, true",
    "false, dir,     310/vm-310-disk-0.raw,  false",
    "false, lvm,     vm-310-disk-0.qcow2,    false",
    "false, lvmthin, vm-310-disk-0,          false",
    "true,  zfspool, vm-310-disk-0,          false"
  })
  void whichSnapshotsMoveWithAVmFollowsItsStorage(
      boolean running, String type, String name, boolean moves) {
    World world = world().storage("store", type, "images");
    world.vm(310, "db", "pve-01", running, "scsi0: store:" + name + ",size=8G");
    world.snapshots(310, snapshot("mine", ""));
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", running));
    assertThat(ids(world.review().plan().steps()).contains("310/delete-snapshot-mine-before-move"))
        .isEqualTo(!moves);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          none,media=cdrom                     | false
          cdrom,media=cdrom                    | true
          nfs:iso/a.iso,media=cdrom            | false
          local:iso/a.iso,media=cdrom          | true
          unknown:iso/a.iso,media=cdrom        | true
          /srv/a.iso,media=cdrom               | true
          /srv/a.iso,media=cdrom,shared=1      | false
          nfs:310/vm-310-cloudinit,media=cdrom | false
          """)
  void aMediumThatOnlyTheNodeHasHoldsTheSnapshotBack(String drive, boolean holds) {
    Snapshot then = snapshot("mine", "").withConfig(new TreeMap<>(Map.of("ide2", drive)));
    World world = emptied(ours()).snapshots(310, then);
    assertThat(ids(world.review().plan().steps()).contains("310/delete-snapshot-mine-before-move"))
        .isEqualTo(holds);
  }
}
