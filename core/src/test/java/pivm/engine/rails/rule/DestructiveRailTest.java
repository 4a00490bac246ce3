package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.said;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

public class DestructiveRailTest {
  static final Actor EVA = new Actor.Human("eva");

  static World world() {
    return new World()
        .node("pve-01", 100, 10)
        .node("pve-02", 100, 10)
        .storage("zfs", "zfspool", "images", "rootdir", "backup")
        .lxc(
            210,
            "web",
            "pve-01",
            true,
            "rootfs: zfs:subvol-210-disk-0,size=8G",
            "mp0: zfs:subvol-210-disk-1,mp=/data,backup=1,size=8G",
            "unused0: zfs:subvol-210-disk-2")
        .entry(210, DesiredGuest.Restart.ALLOWED, true)
        .preflight(210);
  }

  public static World destroy() {
    World world = world();
    world.step("stop", new Operation.Stop(GuestType.LXC, 210));
    return world.step("destroy", new Operation.Destroy(GuestType.LXC, 210), "stop");
  }

  static World with(Operation operation) {
    return world().step("it", operation);
  }

  static Operation configure(String key) {
    var delete = new TreeSet<String>();
    delete.add(key);
    return new Operation.Configure(GuestType.LXC, 210, World.settings(), delete);
  }

  static World of(String what) {
    return switch (what) {
      case "destroy" -> with(new Operation.Destroy(GuestType.LXC, 210));
      case "stop" -> with(new Operation.Stop(GuestType.LXC, 210));
      case "shutdown" -> with(new Operation.Shutdown(GuestType.LXC, 210, 60));
      case "rollback" -> with(new Operation.Rollback(GuestType.LXC, 210, "mine"));
      case "snapshot" -> with(new Operation.DeleteSnapshot(GuestType.LXC, 210, "mine", false));
      case "volume" -> with(new Operation.DeleteVolume(GuestType.LXC, 210, "unused0"));
      case "unused" -> with(configure("unused0"));
      case "detach" -> with(configure("mp0"));
      case "replace" ->
          with(
              new Operation.Configure(
                  GuestType.LXC, 210, World.settings("mp0=zfs:8,mp=/data"), new TreeSet<>()));
      case "template" -> with(new Operation.ConvertToTemplate(GuestType.LXC, 210));
      case "ha" -> with(new Operation.SetHa(GuestType.LXC, 210, RamRailTest.ha("stopped"), true));
      default -> throw new IllegalArgumentException(what);
    };
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "destroy",
        "stop",
        "shutdown",
        "rollback",
        "snapshot",
        "volume",
        "unused",
        "detach",
        "replace",
        "template",
        "ha"
      })
  void isConfirmedByAPersonAndNeverByWhatAManifestAllows(String what) {
    ReviewedPlan reviewed = of(what).review();
    assertThat(said(reviewed, Rail.DESTRUCTIVE, "210/it")).startsWith("confirm: ");
    assertThat(ids(reviewed.runnable())).doesNotContain("210/it");
    assertThat(reviewed.openConfirmations()).hasSize(1);
  }

  private static String ofPendingDisk(String setting) {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .storage("thin", "lvmthin", "images")
            .vm(310, "db", "pve-01", true, "scsi0: thin:vm-310-disk-0", "scsi1> thin:vm-310-disk-1")
            .configure(310, setting);
    return said(world.review(), Rail.DESTRUCTIVE, "310/configure");
  }

  @Test
  void aDiskThatOnlyWaitsForTheNextStopIsReplacedAtAPersonsWordToo() {
    assertThat(ofPendingDisk("scsi1=thin:8")).startsWith("confirm: replace the volume of scsi1");
    assertThat(ofPendingDisk("scsi1=thin:vm-310-disk-1,discard=on")).doesNotContain("scsi1");
  }

  @Test
  void aStoppedGuestHasNothingToStop() {
    World world = new World().node("pve-01", 100, 10).lxc(210, "web", "pve-01", false);
    world.step("stop", new Operation.Stop(GuestType.LXC, 210));
    assertThat(world.review().openConfirmations()).isEmpty();
  }

  @Test
  void aRestartIsCoveredByItsStandingConsent() {
    ReviewedPlan reviewed = with(new Operation.Reboot(GuestType.LXC, 210, 60)).review();
    assertThat(said(reviewed, Rail.DESTRUCTIVE, "210/it"))
        .isEqualTo("allowed: restart lxc 210 web; its manifest says restart: allowed");
    World pair = world().step("shutdown", new Operation.Shutdown(GuestType.LXC, 210, 60));
    pair.step("start", new Operation.Start(GuestType.LXC, 210), "shutdown");
    assertThat(ids(pair.review().runnable())).containsExactly("210/shutdown", "210/start");
  }

  @Test
  void aRunningContainerThatMovesIsRestarted() {
    World world = with(new Operation.Migrate(GuestType.LXC, 210, "pve-02", true));
    assertThat(ids(world.review().runnable())).contains("210/it");
    world.entry(210, DesiredGuest.Restart.NEVER, true);
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/it"))
        .startsWith("confirm: restart on pve-02 lxc 210 web");
  }

  @Test
  void withoutConsentARestartAsks() {
    World world = with(new Operation.Reboot(GuestType.LXC, 210, 60));
    world.entry(210, DesiredGuest.Restart.NEVER, true);
    assertThat(world.review().openConfirmations()).hasSize(1);
  }

  @Test
  void unreadableServicesAreMentionedAndDoNotOverrideTheEntry() {
    World world = with(new Operation.Reboot(GuestType.LXC, 210, 60));
    world.preflights.put(
        210,
        world.preflightOf(
            210, Reading.unreadable("services of lxc 210 can't be read: no shell on pve-01")));
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/it"))
        .isEqualTo(
            "allowed: restart lxc 210 web (services of lxc 210 can't be read: no shell on pve-01); its manifest says restart: allowed");
    world.preflights.clear();
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/it"))
        .contains("no pre-flight check was run, so this needs a person's approval");
  }

  @Test
  void protectionBlocks() {
    World world =
        new World().node("pve-01", 100, 10).lxc(210, "web", "pve-01", false, "protection: 1");
    world.step("destroy", new Operation.Destroy(GuestType.LXC, 210));
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .isEqualTo(
            "blocked: lxc 210 web is protected (protection: 1); set \"protection\": 0 and apply"
                + " that first");
  }

  @Test
  void beingTheBaseOfLinkedClonesBlocks() {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .storage("thin", "lvmthin", "images")
            .vm(9000, "golden", "pve-01", false, "template: 1", "scsi0: thin:base-9000-disk-0")
            .vm(310, "db", "pve-01", true, "scsi0: thin:base-9000-disk-0/vm-310-disk-0");
    world.step("destroy", new Operation.Destroy(GuestType.QEMU, 9000));
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "9000/destroy"))
        .startsWith("blocked: vm 9000 golden is the base of the linked clone vm 310 db");
  }

  @Test
  void aMissingBackupIsStatedOrBlocksByPolicy() {
    World world = destroy();
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .contains("no backup newer than 7 d was found");
    world.policy =
        new RailPolicy(
            20,
            RailPolicy.RamBasis.COMMITTED,
            RailPolicy.Foreign.WARN,
            true,
            Duration.ofDays(7),
            Duration.ofHours(24),
            null,
            30,
            3,
            5,
            Duration.ofMinutes(2),
            null,
            RailPolicy.defaults().keepUpdateSnapshot(),
            false);
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .startsWith("blocked: ")
        .contains("rails.requireBackupBeforeDestroy");
    world.volume(
        "pve-01",
        new Storage.Volume(
            "zfs:backup/x", "backup", 210, 1, "tzst", World.NOW.getEpochSecond() - 10_000));
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .startsWith("confirm: ")
        .contains("the last backup is 2 h old");
  }

  @Test
  void oneQuestionIsAskedForAGuest() {
    Question asked = destroy().review().openConfirmations().getFirst();
    assertThat(asked.subject()).isEqualTo("lxc 210 web");
    assertThat(asked.question())
        .isEqualTo("power off lxc 210 web immediately, then destroy it with its disks");
    assertThat(asked.steps()).containsExactly("210/destroy", "210/stop");
  }

  @Test
  void whatIsDeclaredAsACopyOfItIsNamed() {
    World world = destroy().declareCopy(211, 210).declareCopy(212, 9).declareCopy(213, 210);
    world.lxc(213, "there", "pve-01", true).declareCopy(213, 210);
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .contains("lxc 211 new-211 is declared as a clone of this guest")
        .doesNotContain("lxc 212", "lxc 213");
  }

  private static void backup(World world, String content, int vmid, long age) {
    world.volume(
        "pve-01",
        new Storage.Volume(
            "local:backup/" + content + vmid + "-" + age,
            content,
            vmid,
            World.GIB,
            "tar.zst",
            World.NOW.getEpochSecond() - age));
  }

  @Test
  void theAgeOfTheYoungestBackupIsTold() {
    World world = destroy();
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .contains("no backup newer than");
    world.storage("local", "dir", "backup");
    backup(world, "backup", 210, 7200);
    backup(world, "backup", 210, 3 * 3600);
    backup(world, "backup", 211, 60);
    backup(world, "iso", 210, 60);
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .contains("the last backup is 2 h old");
  }

  private static VolumeUses.Use use(int vmid, String volume) {
    return new VolumeUses.Use(vmid, "vm " + vmid, "pve-01", "mp5", "", volume);
  }

  @Test
  void aVolumeThatAnotherGuestUsesIsNotTakenFromIt() {
    VolumeUses.Use own = use(210, "zfs:subvol-210-disk-0");
    VolumeUses.Use shared = use(211, "zfs:subvol-210-disk-0");
    World world = destroy().lxc(211, "other", "pve-01", true);
    world.uses = new VolumeUses(List.of(own, shared), List.of());
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .startsWith("blocked: zfs:subvol-210-disk-0 of lxc 210 web is also mp5 of vm 211")
        .contains("which would lose it");

    world.uses = new VolumeUses(List.of(own, use(211, "zfs:subvol-211-disk-0")), List.of());
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy")).startsWith("confirm: ");

    world.uses = new VolumeUses(List.of(own, use(211, "zfs:subvol-210-disk-9")), List.of());
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .as("what it does not name itself stays")
        .startsWith("confirm: ");
  }

  @Test
  void aDeletedVolumeIsLookedForByItsKey() {
    World world = with(new Operation.DeleteVolume(GuestType.LXC, 210, "unused0"));
    world.lxc(211, "other", "pve-01", true);
    List<VolumeUses.Use> own =
        List.of(use(210, "zfs:subvol-210-disk-1"), use(210, "zfs:subvol-210-disk-2"));
    List<VolumeUses.Use> all = new ArrayList<>(own);
    all.add(use(211, "zfs:subvol-210-disk-1"));
    world.uses = new VolumeUses(all, List.of());
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/it")).startsWith("confirm: ");
    all.add(use(211, "zfs:subvol-210-disk-2"));
    world.uses = new VolumeUses(all, List.of());
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/it")).startsWith("blocked: ");
  }

  @Test
  void protectionIsAboutDisksAndNotAboutPower() {
    World volume = of("volume");
    volume.lxc(210, "web", "pve-01", true, "protection: 1", "unused0: zfs:subvol-210-disk-2");
    volume.entry(210, DesiredGuest.Restart.NEVER, true);
    assertThat(said(volume.review(), Rail.DESTRUCTIVE, "210/it"))
        .startsWith("blocked: lxc 210 web is protected");
    World power = of("stop").lxc(210, "web", "pve-01", true, "protection: 1");
    assertThat(said(power.review(), Rail.DESTRUCTIVE, "210/it")).startsWith("confirm: ");
  }

  @Test
  void aBackupIsRecentUpToTheLastSecondOfItsTime() {
    World world = destroy().storage("local", "dir", "backup");
    Duration recent = world.policy.recentBackup();
    backup(world, "backup", 210, recent.toSeconds());
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy")).contains("the last backup");
    World late = destroy().storage("local", "dir", "backup");
    backup(late, "backup", 210, recent.toSeconds() + 1);
    assertThat(said(late.review(), Rail.DESTRUCTIVE, "210/destroy")).contains("no backup newer");
  }
}
