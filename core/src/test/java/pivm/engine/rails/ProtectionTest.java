package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.ours;
import static pivm.engine.rails.World.said;
import static pivm.engine.rails.World.settings;
import static pivm.engine.rails.World.snapshot;
import static pivm.engine.rails.backup.SnapshotRailTest.step;
import static pivm.engine.rails.backup.SnapshotRailTest.vm;
import static pivm.engine.rails.backup.SnapshotRailTest.world;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** The protection of a guest that is also migrated, and data missing in backups. */
class ProtectionTest {
  private static final GuestType VM = GuestType.QEMU;

  private static World moved(World world, String... after) {
    return world.step("migrate", new Operation.Migrate(VM, 310, "pve-02", true), after);
  }

  private static void free(World world, String storage, long bytes) {
    world.storages.computeIfPresent(
        storage,
        (_, one) ->
            one.withUse(new TreeMap<>(Map.of("pve-01", new Storage.Use(true, 100 * GIB, bytes)))));
  }

  @Test
  void anOlderSnapshotThatStaysBesideABackupIsStillRemovedBeforeTheMove() {
    World world = vm("thin:vm-310-disk-0,size=8G").snapshots(310, ours()).configure(310, "cores=4");
    free(world, "thin", GIB);
    assertThat(ids(moved(world, "configure").review().plan().steps()))
        .containsExactly(
            "310/backup", "310/configure", "310/snapshot-remove-before-move", "310/migrate");
  }

  @Test
  void whereABackupWasMadeInsteadThereIsNoSnapshotToRemove() {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    assertThat(ids(moved(world, "configure").review().plan().steps()))
        .containsExactly("310/backup", "310/configure", "310/migrate");
  }

  @Test
  void aSnapshotThatMovesAlongStays() {
    World world =
        world()
            .vm(310, "db", "pve-01", false, "scsi0: zfs:vm-310-disk-0,size=8G")
            .configure(310, "cores=4");
    world.step("migrate", new Operation.Migrate(VM, 310, "pve-02", false), "configure");
    assertThat(ids(world.review().plan().steps()))
        .containsExactly("310/snapshot", "310/configure", "310/migrate");
  }

  @Test
  void aGuestIsLeftWholeWhenOneOfItsChangesIsBlocked() {
    World world = vm("thin:vm-310-disk-0,size=8G").snapshots(310, ours(), snapshot("mine", ""));
    ReviewedPlan reviewed = moved(world).configure(310, "cores=4").review();
    assertThat(reviewed.runnable()).isEmpty();
  }

  @Test
  void aStorageWithJustEnoughRoomTakesASnapshot() {
    World world = vm("thin:vm-310-disk-0,size=8G").configure(310, "cores=4");
    free(world, "thin", 5 * GIB);
    assertThat(ids(world.review().plan().steps())).contains("310/snapshot");
    free(world, "thin", 5 * GIB - 1);
    assertThat(ids(world.review().plan().steps())).contains("310/backup");
  }

  @Test
  void aStorageThatCannotBeSeenTakesNoSnapshot() {
    assertThat(
            said(
                vm("gone:vm-310-disk-0,size=8G").configure(310, "cores=4").review(),
                Rail.SNAPSHOT,
                "310/configure"))
        .contains("scsi0 is on gone:vm-310-disk-0, a storage that PIVM can't see");
  }

  @Test
  void aUserWhoMayNotSeeTheStorageLearnsWhichPrivilegeIsMissing() {
    World world = vm("hidden:vm-310-disk-0,size=8G").configure(310, "cores=4");
    world.storages.clear();
    var own = new TreeSet<>(Set.of("VM.Audit", "VM.Config.CPU", "VM.Snapshot"));
    world.rights = new AccessRights(false, new TreeMap<>(Map.of("/vms/310", own)));
    assertThat(said(world.review(), Rail.SNAPSHOT, "310/configure"))
        .contains("can't see without Datastore.Audit on /storage/hidden")
        .contains("PIVM sees no storage for backups");
  }

  @Test
  void changingHowADiskIsAttachedIsProtectedToo() {
    World world = vm("thin:vm-310-disk-0,size=8G");
    var options = new TreeMap<>(Map.of("cache", "none"));
    world.step("disk", new Operation.SetDiskOptions(VM, 310, "scsi0", options, new TreeSet<>()));
    assertThat(ids(world.review().plan().steps())).containsExactly("310/snapshot", "310/disk");
  }

  @Test
  void aBindMountKeepsNeitherAChangeNorAnUpgradeFromItsBackup() {
    World world =
        world()
            .lxc(
                210,
                "web",
                "pve-01",
                true,
                "rootfs: thin:vm-210-disk-0,size=8G",
                "mp0: /srv/data,mp=/data,backup=1");
    world.step(
        "configure",
        new Operation.Configure(
            GuestType.LXC, 210, settings("mp0=/srv/data,mp=/srv"), new TreeSet<>()));
    assertThat(said(world.review(), Rail.SNAPSHOT, "210/configure")).contains("is backed up to");

    world.step(
        "upgrade",
        new PatchOperation.Upgrade(
            210, "apt", false, new PatchOperation.Terms(null, false, false, 60, 60)));
    assertThat(said(world.review(), Rail.SNAPSHOT, "210/configure"))
        .contains("is backed up to", "doesn't contain mp0");
  }

  @Test
  void aPassedThroughDiskDoesNotKeepAnotherDisksFileSystemFromGrowing() {
    World world =
        world()
            .vm(
                210,
                "nas",
                "pve-01",
                true,
                "scsi0: thin:vm-210-disk-0,size=8G",
                "scsi1: /dev/sdb,backup=0");
    world.step("grow", new FileSystemGrowth(210, "scsi0"));
    assertThat(said(world.review(), Rail.SNAPSHOT, "210/grow")).contains("is backed up to");
  }

  /** Upgrades and conversions to a template affect all disks of a guest. */
  @Test
  void aDiskThatIsLeftOutOfBackupsHoldsBackWhatWorksOnAll() {
    World world =
        world()
            .lxc(
                210,
                "web",
                "pve-01",
                true,
                "rootfs: local:210/vm-210-disk-0.raw,size=8G",
                "mp0: thin:vm-210-disk-1,mp=/data,size=8G");
    var terms = new PatchOperation.Terms(null, false, false, 60, 60);
    world.step("upgrade", new PatchOperation.Upgrade(210, "apt", false, terms));
    assertThat(said(world.review(), Rail.SNAPSHOT, "210/upgrade"))
        .contains("mp0 is excluded from backups; set backup=1 on it");

    World template =
        world()
            .vm(
                310,
                "db",
                "pve-01",
                false,
                "scsi0: thin:vm-310-disk-0,size=8G",
                "scsi1: thin:vm-310-disk-1,backup=0,size=8G");
    template.step("template", new Operation.ConvertToTemplate(VM, 310));
    assertThat(said(template.review(), Rail.SNAPSHOT, "310/template"))
        .contains("scsi1 is excluded from backups; set backup=1 on it");
  }

  @Test
  void aGuestAtRestIsCopiedAsItLies() {
    World world =
        world().vm(310, "db", "pve-01", false, "scsi0: local:310/vm-310-disk-0.raw,size=8G");
    ReviewedPlan reviewed = world.configure(310, "cores=4").review();
    assertThat(said(reviewed, Rail.SNAPSHOT, "310/configure"))
        .contains("(stop mode: it is not running;");
    assertThat(((Operation.Backup) step(reviewed, "310/backup").operation()).mode())
        .isEqualTo("stop");
  }
}
