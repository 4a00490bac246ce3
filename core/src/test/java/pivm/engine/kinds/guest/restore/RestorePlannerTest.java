package pivm.engine.kinds.guest.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.backup;
import static pivm.engine.kinds.guest.PlanningWorld.entry;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.steps;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfigFile;

/** Restores guests from a backup at a user's request. */
class RestorePlannerTest {
  private static final String VM = "local:backup/vzdump-qemu-310-2026_01_01-00_00_00.vma.zst";
  private static final String LXC = "local:backup/vzdump-lxc-310-2026_01_01-00_00_00.tar.zst";
  private static final String DISK = "name: db\nscsi0: ceph:vm-310-disk-0,size=8G\n";

  private static PlanningWorld world(Storage.Volume... backups) {
    return PlanningWorld.standard().free("local", 100L << 30).holds("pve-01", backups);
  }

  private static Plan restore(
      PlanningWorld world, @Nullable String backup, @Nullable String storage, String manifest) {
    return new RestorePlanner(310, RestoreOptions.of(backup, storage))
        .plan(
            PlanningWorld.read(manifest),
            world.inventory(),
            PlanOptions.defaults(),
            (_, type, _) ->
                GuestConfigFile.read(
                        type,
                        (type == GuestType.QEMU ? DISK : "rootfs: gone:vm-310-disk-0,size=8G")
                            .getBytes(StandardCharsets.UTF_8))
                    .config());
  }

  private static Plan restore(PlanningWorld world) {
    return restore(world, null, null, "[]");
  }

  private static Map<String, Setting> parameters(Plan plan) {
    return ((Operation.Create) step(plan, "310/restore").operation()).parameters();
  }

  @Test
  void theYoungestBackupOfTheGuestIsTaken() {
    String younger = VM.replace("2026", "2027");
    PlanningWorld world =
        world(
                backup(VM, 310, 1),
                backup(younger, 310, 2),
                backup(VM.replace("310", "311"), 311, 3),
                new Storage.Volume("local:310/vm-310-disk-0.raw", "images", 310, 1, "raw", 4))
            .offline("pve-03")
            .holds("pve-03", backup(VM.replace("2026", "2028"), 310, 5));
    Plan plan = restore(world);
    assertThat(parameters(plan)).isEqualTo(Map.of("archive", Setting.of(younger)));
    assertThat(fields(plan)).isEqualTo("backup: null → " + younger);
    assertThat(steps(plan)).isEqualTo("restore");
    assertThat(plan.changes().getFirst().action()).isEqualTo(ChangeAction.CREATE);
    assertThat(plan.changes().getFirst().subject()).isEqualTo("vm 310 db");
    assertThat(plan.basis()).containsOnlyKeys(310);
    assertThat(parameters(restore(world, VM, "ceph", "[]")))
        .isEqualTo(Map.of("archive", Setting.of(VM), "storage", Setting.of("ceph")));
  }

  private static Plan restore(PlanningWorld world, RestoreOptions options, String saved) {
    RestorePlanner.BackupConfigReader configs =
        (_, type, _) -> GuestConfigFile.read(type, saved.getBytes(StandardCharsets.UTF_8)).config();
    return options.as() == null
        ? new RestorePlanner(310, options, FormerTies.NONE, Set.of(), 900)
            .plan(PlanningWorld.read("[]"), world.inventory(), PlanOptions.defaults(), configs)
        : new CopyPlanner(310, 900, options, false)
            .plan(PlanningWorld.read("[]"), world.inventory(), configs);
  }

  @Test
  void aDateChoosesTheLatestBackupUpToThen() {
    PlanningWorld world =
        world(
            backup(VM.replace("2026", "2025"), 310, 1),
            backup(VM, 310, 5),
            backup(VM.replace("2026", "2027"), 310, 6));
    var options = new RestoreOptions(null, null, Instant.ofEpochSecond(5), null, null, null);
    assertThat(parameters(restore(world, options, DISK))).containsEntry("archive", Setting.of(VM));
  }

  @Test
  void aVmReturnsLiveOnAnotherNode() {
    String backup = "pbs:backup/vm/310/2026-01-01T00:00:00Z";
    PlanningWorld world =
        world()
            .storage("pbs", "pbs", true, "backup")
            .stoppedVm(310, DISK)
            .holds("pve-01", backup(backup, 310, 1));
    var options = new RestoreOptions(null, null, null, null, "pve-02", true);
    Plan plan = restore(world, options, DISK + "memory: 2048\n");
    assertThat(step(plan, "310/destroy").node()).isEqualTo("pve-01");
    assertThat(step(plan, "310/restore").node()).isEqualTo("pve-02");
    assertThat(step(plan, "310/restore").memory()).isEqualTo(2L << 30);
    assertThat(parameters(plan)).containsEntry("live-restore", Setting.of("1"));
    assertThat(parameters(restore(world, options, DISK.replace("ceph", "gone"))))
        .containsEntry("storage", Setting.of("ceph"));
    assertThat(refusal(restore(world.without(310), options, DISK.replace("ceph", "gone"))))
        .contains("pve-02 has no storage gone");
  }

  @Test
  void aCopyLosesTheDevicesOfItsOriginal() {
    PlanningWorld world = world(backup(VM, 310, 1), backup(LXC, 310, 0));
    Plan plan =
        restore(
            world,
            RestoreOptions.of(VM, null).asCopy(),
            DISK + "hostpci0: 01:00\nserial0: socket\nhookscript: local:snippets/a\n");
    assertThat(((Operation.Configure) step(plan, "900/detach").operation()).delete())
        .containsExactly("hookscript", "hostpci0");
    String raw = "rootfs: ceph:vm-310-disk-0,size=8G\nlxc.mount.entry: /srv srv none bind 0 0\n";
    assertThat(refusal(restore(world, RestoreOptions.of(LXC, null).asCopy(), raw)))
        .contains("lxc.mount.entry");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "efidisk0: ceph:vm-310-disk-1,size=1M            | efidisk0",
        "scsi1: ceph:vm-310-disk-1,product=My disk,size=1G | scsi1"
      })
  void aCopyLosesTheDisksThatProxmoxLeavesOnTheOriginalsVolumes(String line, String key) {
    Plan plan = restore(world(backup(VM, 310, 1)), RestoreOptions.LATEST.asCopy(), DISK + line);
    assertThat(((Operation.Configure) step(plan, "900/detach").operation()).delete())
        .containsExactly(key);
  }

  @Test
  void withoutABackupItIsSaidWhereToLook() {
    assertThat(refusal(restore(world()))).contains("no backup of it", "--backup");
    assertThat(refusal(restore(world(), VM, null, "[]"))).contains("its backup " + VM);
    Plan declared = restore(world(backup(LXC, 310, 1)), null, null, entry("vm", null));
    assertThat(refusal(declared)).contains("no backup of it");
    assertThat(declared.obstacles().getFirst().subject()).isEqualTo("vm 310 db");
  }

  @Test
  void aContainersDisksGoWhereTheyWere() {
    PlanningWorld world = world(backup(LXC, 310, 1));
    assertThat(refusal(restore(world))).contains("choose one with --storage");
    var expected = new TreeMap<>(Map.of("ostemplate", Setting.of(LXC), "restore", Setting.of("1")));
    expected.put("storage", Setting.of("ceph"));
    assertThat(parameters(restore(world, null, "ceph", "[]"))).isEqualTo(expected);
    String declared = entry("lxc", "'storage': 'ceph:8'");
    assertThat(parameters(restore(world, null, null, declared))).isEqualTo(expected);
    assertThat(refusal(restore(world, null, null, entry("lxc", null)))).contains("--storage");
    world.stoppedContainer(310, "hostname: db\nrootfs: local-lvm:vm-310-disk-0,size=8G");
    expected.put("storage", Setting.of("local-lvm"));
    expected.put("force", Setting.of("1"));
    assertThat(parameters(restore(world, null, null, declared))).isEqualTo(expected);
  }

  @Test
  void aGuestThatIsThereIsSavedAndOverwritten() {
    Plan running = restore(world(backup(VM, 310, 1)).runningVm(310, DISK));
    assertThat(steps(running)).isEqualTo("shutdown LIVE -1024, backup, restore");
    assertThat(parameters(running)).containsEntry("force", Setting.of("1"));
    assertThat(fields(running)).startsWith("scsi0: ceph:vm-310-disk-0,size=8G → null, backup:");
    assertThat(running.changes().getFirst().action()).isEqualTo(ChangeAction.DESTROY);
    assertThat(running.changes().getFirst().subject()).isEqualTo("vm 310 db");
    Plan stopped = restore(world(backup(VM, 310, 1)).stoppedVm(310, DISK));
    assertThat(steps(stopped)).isEqualTo("backup, restore");
  }

  @Test
  void aGuestThatIsThereStaysOnItsNode() {
    PlanningWorld elsewhere =
        world().stoppedVm(310, DISK).holds("pve-02", backup(VM, 310, 1)).free("local", 100L << 30);
    assertThat(refusal(restore(elsewhere))).contains("add --to pve-02");
    PlanningWorld shared =
        world()
            .storage("nfs", "nfs", true, "backup")
            .free("nfs", 100L << 30)
            .stoppedVm(310, DISK)
            .holds("pve-02", backup(VM.replace("local", "nfs"), 310, 1));
    assertThat(step(restore(shared), "310/restore").node()).isEqualTo("pve-01");
    assertThat(step(restore(shared, VM.replace("local", "nfs"), null, "[]"), "310/restore").node())
        .isEqualTo("pve-01");
  }

  @Test
  void aGuestMovesToANamedBackupThatItsNodeCannotRead() {
    PlanningWorld elsewhere =
        world().stoppedVm(310, DISK).holds("pve-02", backup(VM, 310, 1)).free("local", 100L << 30);
    Plan plan = restore(elsewhere, VM, null, "[]");
    assertThat(steps(plan)).isEqualTo("backup, destroy, restore");
    assertThat(step(plan, "310/restore").node()).isEqualTo("pve-02");
    assertThat(plan.changes().getFirst().notes())
        .contains("pve-01 can't read that backup, so the guest moves to pve-02");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "vm  | scsi1: ceph:vm-310-disk-1,size=1G          | true",
        "vm  | scsi0: ceph:vm-310-disk-0,backup=0,size=1G | false",
        "lxc | mp0: ceph:vm-310-disk-1,mp=/a,backup=1,size=1G | true",
        "lxc | mp0: /srv,mp=/a                                | true",
      })
  void whatNoBackupHoldsIsNotDestroyed(String type, String disk, boolean held) {
    PlanningWorld world = world(backup(VM, 310, 1), backup(LXC, 310, 1));
    if (type.equals("vm")) {
      world.stoppedVm(310, DISK + disk);
    } else {
      world.stoppedContainer(310, "hostname: db\nrootfs: ceph:vm-310-disk-0,size=8G\n" + disk);
    }
    Plan plan = restore(world);
    if (held) {
      assertThat(steps(plan)).isEqualTo("backup, restore");
    } else {
      assertThat(refusal(plan)).startsWith(disk.split(":")[0] + " is excluded from backups");
    }
  }

  @Test
  void whatCannotBeSavedIsNotDestroyed() {
    PlanningWorld full = world(backup(VM, 310, 1)).stoppedVm(310, DISK).free("local", 1L);
    assertThat(refusal(restore(full))).startsWith("it can't be backed up first: local has");
    PlanningWorld unread =
        world(backup(VM, 310, 1)).stoppedVm(310, DISK).with(310, guest -> guest.withConfig(null));
    assertThat(refusal(restore(unread))).contains("its configuration could not be read");
  }

  @Test
  void aVmStaysOnTheStorageThatItsDisksHaveMovedTo() {
    PlanningWorld world =
        world(backup(VM, 310, 1)).stoppedVm(310, DISK.replace("ceph", "local-lvm"));
    assertThat(parameters(restore(world))).containsEntry("storage", Setting.of("local-lvm"));
    assertThat(restore(world).changes().getFirst().notes())
        .contains("all its disks are restored to local-lvm");

    String second = "scsi1: ceph:vm-310-disk-1,size=1G";
    world.stoppedVm(310, DISK + second.replace("ceph", "local-lvm"));
    assertThat(restore(world, RestoreOptions.LATEST, DISK + second).changes().getFirst().notes())
        .contains("all its disks are restored to ceph", "that moves scsi1 from local-lvm to ceph");
  }

  @Test
  void startingAgainLeavesAGuestOffThatWasOff() {
    PlanningWorld world = world(backup(VM, 310, 1)).stoppedVm(310, DISK);
    assertThat(steps(restore(world, RestoreOptions.LATEST.startingAgain(), DISK)))
        .doesNotContain("start");
  }

  @Test
  void aContainerGetsItsBindMountsAndProtectionOnlyAfterItsKeptDisk() {
    String config =
        "rootfs: ceph:vm-310-disk-0,size=8G\nmp0: ceph:vm-310-disk-1,mp=/a,size=900G\nmp1: /srv,mp=/b\n";
    PlanningWorld world = world(backup(LXC, 310, 1)).stoppedContainer(310, config);
    assertThat(refusal(restore(world, RestoreOptions.LATEST, config)))
        .contains("can't keep mp0", "no container template");
    world.holds("pve-01", PlanningWorld.volume("local:vztmpl/debian.tar.zst"));

    Plan plan = restore(world, RestoreOptions.LATEST, config + "protection: 1\n");

    assertThat(steps(plan))
        .isEqualTo("backup, create, keep-mp0, restore, return-mp0, destroy, attach-volumes");
    assertThat(parameters(plan))
        .containsKey("rootfs")
        .containsEntry("protection", Setting.of("0"))
        .doesNotContainKeys("mp0", "mp1");
    assertThat(((Operation.Configure) step(plan, "310/attach-volumes").operation()).set())
        .containsOnlyKeys("mp1", "protection");
    assertThat(fields(plan)).doesNotContain("mp0");
  }

  @Test
  void aVmKeepsItsExcludedDisksButNotOnAnotherNodeOrLive() {
    String config = DISK + "scsi1: ceph:vm-310-disk-1,backup=0,size=1G\nscsi2: /dev/sdb,backup=0\n";
    PlanningWorld world =
        world()
            .storage("pbs", "pbs", true, "backup")
            .stoppedVm(310, config)
            .holds("pve-01", backup("pbs:backup/vm/310/2026-01-01T00:00:00Z", 310, 1));

    Plan plan = restore(world, RestoreOptions.LATEST, config);

    assertThat(((Operation.Configure) step(plan, "310/attach-volumes").operation()).set())
        .containsOnlyKeys("scsi1", "scsi2");
    assertThat(
            refusal(
                restore(world, new RestoreOptions(null, null, null, null, "pve-02", null), config)))
        .contains("scsi1", "leave out --to");
    assertThat(
            refusal(restore(world, new RestoreOptions(null, null, null, null, null, true), config)))
        .contains("scsi1", "leave out --live");
  }
}
