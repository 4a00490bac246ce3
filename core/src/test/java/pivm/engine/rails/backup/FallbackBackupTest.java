package pivm.engine.rails.backup;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.said;
import static pivm.engine.rails.backup.SnapshotRailTest.step;
import static pivm.engine.rails.backup.SnapshotRailTest.vm;
import static pivm.engine.rails.backup.SnapshotRailTest.world;

import java.time.Duration;
import java.util.Objects;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.RailChecks;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** The backup used when no snapshot is possible. */
class FallbackBackupTest {

  @Test
  void aContainerThatCannotSnapshotIsSuspendedDuringTheCopyAndThePlanSaysSo() {
    World world =
        world().lxc(210, "web", "pve-01", true, "rootfs: local:210/vm-210-disk-0.raw,size=8G");
    ReviewedPlan reviewed = world.configure(210, "cores=2").review();
    assertThat(said(reviewed, Rail.SNAPSHOT, "210/configure"))
        .contains("suspend mode: it is suspended during the copy");
    assertThat(step(reviewed, "210/backup").operation())
        .isEqualTo(
            new Operation.Backup(
                GuestType.LXC, 210, "local", "suspend", own(world, 210, "meaning210"), null));
    assertThat(step(reviewed, "210/configure").after()).containsExactly("210/backup");
  }

  @Test
  void aBackupThatLeavesOutWhatIsChangedDoesNotCount() {
    World world =
        world()
            .lxc(
                210,
                "web",
                "pve-01",
                true,
                "rootfs: local:210/vm-210-disk-0.raw,size=8G",
                "mp0: local:210/vm-210-disk-1.raw,mp=/data,size=8G");
    world.step("resize", new Operation.Resize(GuestType.LXC, 210, "mp0", 9 * GIB));
    ReviewedPlan reviewed = world.review();
    assertThat(said(reviewed, Rail.SNAPSHOT, "210/resize"))
        .startsWith("blocked: ")
        .contains("mp0 is excluded from backups; set backup=1 on it");
    assertThat(reviewed.runnable()).isEmpty();
  }

  @Test
  void withoutRoomForABackupTheChangeIsBlocked() {
    World world = withoutRoom();
    assertThat(said(world.review(), Rail.SNAPSHOT, "310/configure"))
        .startsWith("blocked: 310 can't be protected")
        .contains("scsi0 is raw on local (dir)")
        .contains("local has 100 GiB free, but the backup may need 600 GiB")
        .contains("\"snapshot\": \"unavailable-accepted\"");
  }

  @Test
  void itMayBeAcceptedInTheManifest() {
    World world = withoutRoom();
    world.entry(310, DesiredGuest.Restart.NEVER, true);
    ReviewedPlan reviewed = world.review();
    assertThat(said(reviewed, Rail.SNAPSHOT, "310/configure"))
        .startsWith("allowed: 310 is changed without protection");
    assertThat(ids(reviewed.runnable())).containsExactly("310/configure");
  }

  @Test
  void aChangeThatASnapshotProtectsAsksNothing() {
    World world = world().lxc(210, "web", "pve-01", true, "rootfs: ceph:vm-210-disk-0,size=8G");
    world.actor = new Actor.Assistant("gemini-cli");
    assertThat(world.configure(210, "cores=2").review().openConfirmations()).isEmpty();
  }

  @Test
  void anAssistantCannotAcceptItByWritingTheManifest() {
    World world = withoutRoom();
    world.entry(310, DesiredGuest.Restart.NEVER, true);
    world.actor = new Actor.Assistant("gemini-cli");
    ReviewedPlan reviewed = world.review();
    assertThat(said(reviewed, Rail.SNAPSHOT, "310/configure"))
        .startsWith("confirm: 310 is changed without protection")
        .contains("once a person has approved this entry");
    assertThat(reviewed.openConfirmations())
        .extracting(Question::question)
        .singleElement(as(InstanceOfAssertFactories.STRING))
        .contains("change without a snapshot or backup");
    assertThat(reviewed.runnable()).isEmpty();

    var agreed = Rails.permissions(world.request());
    ReviewedPlan after = Rails.review(world.request().withApprovals(World.standing(agreed)));
    assertThat(ids(after.runnable())).containsExactly("310/configure");
  }

  private static World withoutRoom() {
    World world = vm("local:310/vm-310-disk-0.raw,size=600G").configure(310, "cores=4");
    room(world, "local", 100 * GIB);
    return world;
  }

  private static String own(World world, int vmid, String meaning) {
    return new BackupNotes(
            GuestIdentity.label(Objects.requireNonNull(world.guests.get(vmid))),
            meaning,
            CopyPurpose.CHANGE)
        .text();
  }

  private static World withOwn(String meaning, long age) {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    return backup(world, 310, own(world, 310, meaning), age);
  }

  private static World withBackup(String notes, long age) {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    return backup(world, 310, notes, age);
  }

  private static World backup(World world, int vmid, String notes, long age) {
    return world.volume(
        "pve-01",
        new Storage.Volume(
            "local:backup/vzdump-qemu-310.vma.zst",
            "backup",
            vmid,
            GIB,
            "vma.zst",
            World.NOW.getEpochSecond() - age,
            null,
            notes));
  }

  @Test
  void aRecentBackupOfPivmCountsWhileNothingHasChanged() {
    ReviewedPlan reviewed = withOwn("meaning310", 3 * 3600).review();
    assertThat(ids(reviewed.plan().steps())).containsExactly("310/configure");
    assertThat(said(reviewed, Rail.SNAPSHOT, "310/configure"))
        .contains("the backup local:backup/vzdump-qemu-310.vma.zst, 3 h old, protects 310");
    assertThat(RailChecks.of(reviewed, _ -> true, _ -> true))
        .anyMatch(check -> check.text().equals("1 guest has a recent backup"));
  }

  @Test
  void anOldOneOrOneOfAnotherConfigOrOfSomebodyElseDoesNot() {
    for (World world :
        new World[] {
          withOwn("meaning310", 25 * 3600), withOwn("other", 60), withBackup("nightly", 60)
        }) {
      assertThat(ids(world.review().plan().steps())).contains("310/backup");
    }
  }

  @Test
  void oneThatIsOlderThanTheVmIsOfAnEarlierOne() {
    World world =
        world()
            .vm(
                310,
                "db",
                "pve-01",
                true,
                "scsi0: local:310/vm-310-disk-0.raw,size=8G",
                "meta: creation-qemu=10.0.2,ctime=" + (World.NOW.getEpochSecond() - 60))
            .configure(310, "cores=4");
    backup(world, 310, own(world, 310, "meaning310"), 90);
    assertThat(ids(world.review().plan().steps())).contains("310/backup");
    backup(world, 310, own(world, 310, "meaning310"), 30);
    assertThat(ids(world.review().plan().steps())).doesNotContain("310/backup");
  }

  @Test
  void oneThatIsOlderThanTheContainersRootDiskIsNotReliedOn() {
    World world =
        world()
            .lxc(
                210,
                "web",
                "pve-01",
                true,
                "rootfs: thin:vm-210-disk-0,size=8G",
                "mp0: local:210/vm-210-disk-1.raw,mp=/data,backup=1,size=8G")
            .volume(
                "pve-01",
                new Storage.Volume(
                    "thin:vm-210-disk-0",
                    "rootdir",
                    210,
                    8 * GIB,
                    "raw",
                    World.NOW.getEpochSecond() - 60))
            .configure(210, "cores=2");
    backup(world, 210, own(world, 210, "meaning210"), 90);
    assertThat(ids(world.review().plan().steps())).contains("210/backup");
    backup(world, 210, own(world, 210, "meaning210"), 30);
    assertThat(ids(world.review().plan().steps())).doesNotContain("210/backup");
  }

  @Test
  void thoseThatPivmMadeEarlierGoOnceTheNewOneIsThereAndTheChangeIsMade() {
    World world = withOwn("earlier", 60);
    ReviewedPlan reviewed = world.review();
    assertThat(ids(reviewed.plan().steps()))
        .containsExactly(
            "310/backup", "310/configure", "310/backup-remove-release", "310/backup-remove");
    assertThat(step(reviewed, "310/backup-remove-release").after())
        .containsExactly("310/backup", "310/configure");
    assertThat(step(reviewed, "310/backup-remove").after())
        .containsExactly("310/backup-remove-release");
    assertThat(said(reviewed, Rail.SNAPSHOT, "310/configure"))
        .contains("then local:backup/vzdump-qemu-310.vma.zst, which PIVM made", "is removed");

    assertThat(ids(withBackup("nightly", 60).review().plan().steps()))
        .containsExactly("310/backup", "310/configure");
  }

  @Test
  void theRoomiestStorageThatTheNodeHasTakesIt() {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    world.storage("a-small", "dir", "backup").storage("big", "dir", "backup");
    for (String id : new String[] {"local", "a-small"}) {
      room(world, id, 100 * GIB);
    }
    assertThat(backupOf(world).storage()).isEqualTo("big");
    room(world, "big", 8 * GIB);
    room(world, "local", 8 * GIB - 1);
    room(world, "a-small", 7 * GIB);
    assertThat(backupOf(world).storage()).isEqualTo("big");
  }

  @Test
  void itGoesToTheStorageThatTheSettingsName() {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    world.storage("big", "dir", "backup").storage("small", "dir", "backup");
    room(world, "small", 100 * GIB);
    world.policy =
        new RailPolicy(
            20,
            RailPolicy.RamBasis.COMMITTED,
            RailPolicy.Foreign.WARN,
            false,
            Duration.ofDays(7),
            Duration.ofHours(24),
            "small",
            30,
            3,
            5,
            Duration.ofMinutes(2),
            null,
            RailPolicy.defaults().keepUpdateSnapshot(),
            false);
    assertThat(backupOf(world).storage()).isEqualTo("small");
  }

  @Test
  void itIsReliedOnToTheLastSecondOfItsDay() {
    assertThat(ids(withOwn("meaning310", 24 * 3600).review().plan().steps()))
        .doesNotContain("310/backup");
    assertThat(ids(withOwn("meaning310", 24 * 3600 + 1).review().plan().steps()))
        .contains("310/backup");
  }

  private static World two(String name, String node, long age, World world, String meaning) {
    return world.volume(
        node,
        new Storage.Volume(
            "local:backup/" + name,
            "backup",
            310,
            GIB,
            "vma.zst",
            World.NOW.getEpochSecond() - age,
            null,
            own(world, 310, meaning)));
  }

  @Test
  void ofSeveralTheYoungestIsReliedOn() {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    two("a", "pve-01", 3 * 3600, world, "meaning310");
    two("b", "pve-01", 2 * 3600, world, "meaning310");
    two("c", "pve-01", 4 * 3600, world, "meaning310");
    assertThat(said(world.review(), Rail.SNAPSHOT, "310/configure"))
        .contains("the backup local:backup/b, 2 h old, protects 310");
  }

  /** Backups on another node's local storage are not accessible from this node. */
  @Test
  void allEarlierOnesOfItsNodeAreRemovedEachByAStepOfItsOwn() {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    two("a", "pve-01", 60, world, "earlier");
    two("b", "pve-01", 60, world, "earlier");
    two("c", "pve-02", 60, world, "earlier");
    assertThat(ids(world.review().plan().steps()))
        .containsExactly(
            "310/backup",
            "310/configure",
            "310/backup-remove-release",
            "310/backup-remove",
            "310/backup-remove-2-release",
            "310/backup-remove-2");
  }

  private static World container(String name, String... cards) {
    String[] config = java.util.Arrays.copyOf(cards, cards.length + 1);
    config[cards.length] = "rootfs: local:210/vm-210-disk-0.raw,size=8G";
    return world().lxc(210, name, "pve-01", true, config).configure(210, "cores=2");
  }

  /** True if a container's backup is accepted for another container with the same VMID. */
  private static boolean counts(World then, World now) {
    backup(now, 210, own(then, 210, "meaning210"), 60);
    return !ids(now.review().plan().steps()).contains("210/backup");
  }

  @Test
  void aContainerIsKnownByTheAddressOfItsFirstCard() {
    String first = "net0: name=eth0,hwaddr=BC:24:11:00:00:01";
    String second = "net1: name=eth1,hwaddr=BC:24:11:00:00:02";
    World then = container("web", "description: hwaddr=x", first, second);
    assertThat(counts(then, container("renamed", first))).isTrue();
    assertThat(counts(then, container("web", second))).isFalse();
    assertThat(counts(container("web", "net0: name=eth0", second), container("x", second)))
        .isTrue();
    assertThat(counts(container("web"), container("web", "net0: name=eth0"))).isTrue();
    assertThat(counts(container("web"), container("renamed"))).isFalse();
  }

  private static Operation.Backup backupOf(World world) {
    return (Operation.Backup) step(world.review(), "310/backup").operation();
  }

  static void room(World world, String id, long bytes) {
    world.storages.computeIfPresent(
        id,
        (_, storage) ->
            storage.withUse(
                new java.util.TreeMap<>(
                    java.util.Map.of("pve-01", new Storage.Use(true, 1000 * GIB, bytes)))));
  }

  private static World withOneFrom(CopyPurpose purpose, Duration age) {
    World world = vm("local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    return backup(
        world,
        310,
        Objects.requireNonNull(BackupNotes.parse(own(world, 310, "earlier"))).with(purpose).text(),
        age.toSeconds());
  }

  @ParameterizedTest
  @CsvSource({"UPDATE, 6, true", "UNKNOWN, 6, true", "UPDATE, 7, false", "EMPTY_UPDATE, 1, false"})
  void oneFromBeforeAnUpdateStaysForAWeekAndTheGuestsLineSaysWhatGoes(
      CopyPurpose purpose, int days, boolean stays) {
    ReviewedPlan reviewed = withOneFrom(purpose, Duration.ofDays(days)).review();
    assertThat(ids(reviewed.runnable()).contains("310/backup-remove")).isNotEqualTo(stays);
    assertThat(reviewed.verdicts())
        .anyMatch(one ->
            one.detail() instanceof VerdictDetail.Protection shown
                && shown
                    .note()
                    .contains(
                        stays
                            ? "stays until 18 Jan 2026"
                            : "vzdump-qemu-310.vma.zst, which PIVM made for an earlier change, is removed"));
  }

  @Test
  void aLargeDiskNeedsAboutAsMuchRoomAsItsLastBackup() {
    World world = vm("local:310/vm-310-disk-0.raw,size=600G").configure(310, "cores=4");
    room(backup(world, 310, "nightly", 60), "local", 2 * GIB);
    assertThat(said(world.review(), Rail.SNAPSHOT, "310/configure")).contains("about 1 GiB");
    assertThat(ids(world.review().runnable())).containsExactly("310/backup", "310/configure");
    room(world, "local", GIB);
    assertThat(world.review().runnable()).isEmpty();
  }

  @Test
  void aBackupServerOnlyNeedsRoomForWhatIsNew() {
    World world = vm("local:310/vm-310-disk-0.raw,size=600G").configure(310, "cores=4");
    world
        .storage("pbs", "pbs", true, "backup")
        .volume(
            "pve-01",
            new Storage.Volume(
                "pbs:backup/vm/310/2026-01-17T02:00:00Z",
                "backup",
                310,
                600 * GIB,
                "pbs-vm",
                World.NOW.getEpochSecond()));
    room(world, "pbs", 20 * GIB);
    assertThat(backupOf(world).storage()).isEqualTo("pbs");
    assertThat(ids(world.review().runnable())).containsExactly("310/backup", "310/configure");
  }

  @Test
  void goingOnWithoutOneTakesAnAnswerAndLeavesTheOlderOnes() {
    World world = withOwn("earlier", 60);
    world.policy = world.policy.skippingBackups(true);
    assertThat(world.review().runnable()).isEmpty();
    assertThat(Rails.permissions(world.request())).isEmpty();
    world.given.add(Answer.now(world.review().openConfirmations().getFirst()));
    assertThat(ids(world.review().runnable())).containsExactly("310/configure");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"backup=0|false", "backup=0,cache=unsafe|true"})
  void onlyLeavingADiskOutOfBackupsNeedsNone(String options, boolean blocked) {
    World world = vm("/dev/sdb,size=900G").configure(310, "scsi0=/dev/sdb,size=900G," + options);
    assertThat(world.review().blocked()).isEqualTo(blocked);
  }
}
