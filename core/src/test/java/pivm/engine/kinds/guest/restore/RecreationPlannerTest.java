package pivm.engine.kinds.guest.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.entry;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.stepIds;
import static pivm.engine.kinds.guest.PlanningWorld.steps;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;

/** Re-creates guests from their manifest at a user's request. */
class RecreationPlannerTest {
  private static final String VM = "name: db\nscsi0: local-lvm:vm-310-disk-0,size=8G\n";
  private static final String DATA = "scsi1: local-lvm:vm-310-disk-1,size=2G\n";
  private static final String ROOT = "hostname: db\nrootfs: local-lvm:vm-310-disk-0,size=8G\n";
  private static final String MOUNT = "mp0: ceph:vm-310-disk-1,mp=/a,size=2G\n";

  private static PlanningWorld world() {
    return PlanningWorld.standard().free("local", 100L << 30);
  }

  private static Plan recreate(PlanningWorld world, String manifest) {
    return new RecreationPlanner(
            310, PlanningWorld.read(manifest), world.inventory(), PlanOptions.defaults(), 999)
        .plan(FormerTies.NONE);
  }

  private static String vm(String more) {
    return entry("vm", "'storage': 'local-lvm:8'" + more);
  }

  @Test
  void whatNoEntryTellsToMakeIsRefused() {
    assertThat(refusal(recreate(world(), "[]"))).startsWith("it is not in any manifest");
    Plan absent = recreate(world().stoppedVm(310, VM), vm(", 'state': 'absent'"));
    assertThat(refusal(absent)).startsWith("it is not in any manifest");
    assertThat(absent.obstacles().getFirst().subject()).isEqualTo("vm 310 db");
    assertThat(refusal(recreate(world(), entry("vm", "'template': 'local:iso/EXISTING'"))))
        .startsWith("its entry has no template");
    assertThat(refusal(recreate(world(), vm("").replace("local-lvm", "nowhere"))))
        .contains("storage 'nowhere' doesn't exist");
    assertThat(refusal(recreate(world().stoppedContainer(310, ROOT), vm(""))))
        .startsWith("it is not the vm 310 db that the manifest declares");
  }

  @Test
  void oneThatIsGoneIsMade() {
    Plan plan = recreate(world(), vm(", 'state': 'running', 'memory': 512"));
    assertThat(steps(plan)).isEqualTo("create, start +512");
    assertThat(plan.changes().getFirst().action()).isEqualTo(ChangeAction.CREATE);
    assertThat(plan.basis()).containsOnlyKeys(310);
  }

  @Test
  void oneThatIsThereIsSavedAndDestroyedBefore() {
    Plan running = recreate(world().runningVm(310, VM.replace("db", "old")), vm(""));
    assertThat(steps(running)).isEqualTo("shutdown -1024, backup, destroy, create, start +512");
    assertThat(step(running, "310/create").after()).containsExactly("310/destroy");
    assertThat(fields(running))
        .contains("scsi0: local-lvm:vm-310-disk-0,size=8G → null", "scsi0: null → local-lvm:8");
    assertThat(running.changes().getFirst().action()).isEqualTo(ChangeAction.DESTROY);
    assertThat(running.changes().getFirst().subject()).isEqualTo("vm 310 old");
    assertThat(steps(recreate(world().stoppedVm(310, VM), vm(""))))
        .isEqualTo("backup, destroy, create");
  }

  @Test
  void itsDataDisksWaitInAnotherGuestAndComeBackBeforeItStarts() {
    String declared = vm(", 'state': 'running', 'options': {'scsi1': 'local-lvm:2'}");
    Plan plan = recreate(world().stoppedVm(310, VM + DATA), declared);
    assertThat(stepIds(plan))
        .containsExactly(
            "310/backup",
            "999/create",
            "310/keep-scsi1",
            "310/destroy",
            "310/create",
            "999/return-scsi1",
            "999/destroy",
            "310/start");
    assertThat(((Operation.Create) step(plan, "310/create").operation()).parameters())
        .containsKey("scsi0")
        .doesNotContainKey("scsi1");
    assertThat(((Operation.Create) step(plan, "999/create").operation()).parameters())
        .containsEntry("name", Setting.of("keeps-disks-of-310"));
    assertThat(step(plan, "310/start").after()).contains("999/return-scsi1");
    assertThat(step(plan, "999/return-scsi1").after()).contains("310/create");
    assertThat(fields(plan)).doesNotContain("scsi1");
    assertThat(plan.changes().getFirst().notes())
        .containsExactly(
            "scsi1 (local-lvm:vm-310-disk-1) is kept with its data",
            "it is started, as its entry says");
    assertThat(plan.basis()).containsOnlyKeys(310, 999);
  }

  @Test
  void theSystemDisksOptionsAreNamedIfTheyAreLost() {
    PlanningWorld world =
        world()
            .stoppedVm(
                310,
                VM.replace("size=8G", "discard=on,size=8G,ssd=1")
                    + DATA.replace("size=2G", "backup=0,size=2G"));
    assertThat(recreate(world, vm("")).changes().getFirst().notes())
        .contains("it loses what its entry doesn't declare: scsi0.discard and scsi0.ssd");
    String declared = entry("vm", "'options': {'scsi0': 'local-lvm:8,discard=on,ssd=1'}");
    assertThat(recreate(world, declared).changes().getFirst().notes())
        .isNotEmpty()
        .noneMatch(note -> note.contains("loses"));
  }

  @Test
  void haOnlyGetsItOnceItHasItsDataDisks() {
    String declared =
        vm(", 'state': 'running', 'ha': {'state': 'started'}, 'options': {'scsi1': 'local-lvm:2'}");
    Plan plan = recreate(world().stoppedVm(310, VM + DATA), declared);
    assertThat(step(plan, "310/ha").after()).contains("999/return-scsi1");
    assertThat(step(plan, "310/start").after()).contains("310/ha", "999/return-scsi1");
  }

  @Test
  void aContainerIsSetUpAgainOnceItHasItsDataAndHasStarted() {
    String declared =
        entry(
            "lxc",
            "'storage': 'local-lvm:8', 'state': 'running', 'setup': {'packages': ['nginx']}");
    Plan plan = recreate(world().stoppedContainer(310, ROOT + MOUNT), declared);
    List<String> ids = stepIds(plan);
    assertThat(ids.subList(ids.size() - 3, ids.size()))
        .containsExactly("999/destroy", "310/start", "310/setup");
    assertThat(step(plan, "310/setup").after()).containsExactly("310/start");
  }

  @Test
  void theDiskThatItBootsIsItsSystem() {
    PlanningWorld world = world().stoppedVm(310, VM + DATA + "boot: order=net0;scsi1");
    assertThat(stepIds(recreate(world, vm("")))).contains("310/keep-scsi0");
    assertThat(stepIds(recreate(world, vm("")))).doesNotContain("310/keep-scsi1");
  }

  @Test
  void aContainersKeeperIsMadeFromItsTemplateBesideTheDisk() {
    PlanningWorld world = world().stoppedContainer(310, ROOT + MOUNT);
    Plan plan = recreate(world, entry("lxc", "'storage': 'local-lvm:8'"));
    assertThat(((Operation.Create) step(plan, "999/create").operation()).parameters())
        .containsEntry("hostname", Setting.of("keeps-disks-of-310"))
        .containsEntry("ostemplate", Setting.of("local:vztmpl/debian.tar.zst"))
        .containsEntry("rootfs", Setting.of("ceph:4"));
    world.stoppedContainer(900, ROOT.replace("310", "900"));
    String copy = entry("lxc", null).replace("\"local:vztmpl/debian.tar.zst\"", "900");
    assertThat(refusal(recreate(world, copy))).contains("its data disks mp0 can't be kept");
  }

  @Test
  void disksThatAnEarlierRunLeftWithTheirKeeperComeBack() {
    String keeper = "name: keeps-disks-of-310\nscsi1: local-lvm:vm-998-disk-0,size=2G";
    PlanningWorld world = world().stoppedVm(998, keeper);
    assertThat(stepIds(recreate(world, vm(""))))
        .containsExactly("310/create", "998/return-scsi1", "998/destroy");
    assertThat(recreate(world, vm("")).basis()).containsOnlyKeys(310, 998);
    world.stoppedVm(310, VM + DATA.replace("scsi1", "scsi2"));
    assertThat(stepIds(recreate(world, vm(""))))
        .containsExactly(
            "310/backup",
            "310/keep-scsi2",
            "310/destroy",
            "310/create",
            "998/return-scsi1",
            "998/return-scsi2",
            "998/destroy");
    world.stoppedVm(310, VM + DATA);
    assertThat(refusal(recreate(world, vm(""))))
        .contains(
            "keeps-disks-of-310 still holds the guest's scsi1", "the guest has another scsi1 now");
    world.stoppedVm(998, "name: keeps-disks-of-310").stoppedVm(310, VM);
    assertThat(stepIds(recreate(world, vm("")))).endsWith("310/create", "998/destroy");
  }

  @Test
  void itIsMadeWhereItsDataIs() {
    PlanningWorld world = world().node("pve-02", 256).stoppedVm(310, VM + DATA);
    assertThat(step(recreate(world, vm("")), "310/create").node()).isEqualTo("pve-01");
    assertThat(refusal(recreate(world, vm(", 'node': 'pve-02'"))))
        .contains("its data disks are on pve-01", "its manifest specifies node pve-02");
    assertThat(recreate(world, vm(", 'node': 'pve-01'")).obstacles()).isEmpty();
    world.stoppedVm(310, VM);
    assertThat(step(recreate(world, vm("")), "310/create").node()).isEqualTo("pve-02");
    assertThat(recreate(world, vm(", 'node': 'pve-02'")).obstacles()).isEmpty();
  }

  @Test
  void onlySnapshotsOfPivmAreRemovedToFreeItsData() {
    var own = new Snapshot("pre_automation_backup", null, "PIVM x", null, false, null);
    var other = new Snapshot("mine", null, "", null, false, null);
    PlanningWorld world =
        world().stoppedVm(310, VM + DATA).with(310, guest -> guest.withSnapshots(List.of(own)));
    assertThat(stepIds(recreate(world, vm("")))).contains("310/snapshot-remove");
    world.with(310, guest -> guest.withSnapshots(List.of(other)));
    assertThat(refusal(recreate(world, vm(""))))
        .contains("its snapshot mine includes the data disks scsi1", "pivm snapshot 310 mine");
    world.stoppedVm(310, VM).with(310, guest -> guest.withSnapshots(List.of(other)));
    assertThat(recreate(world, vm("")).obstacles()).isEmpty();
  }

  @Test
  void noSnapshotOfPivmStaysOnTheVolumeOfAnotherOwner() {
    var own = new Snapshot("pre_automation_backup", null, "PIVM x", null, false, null);
    var other = new Snapshot("mine", null, "", null, false, null);
    PlanningWorld world =
        world()
            .stoppedVm(310, VM + "scsi1: local-lvm:vm-9999-pv-db,size=1G\n")
            .with(310, guest -> guest.withSnapshots(List.of(own, other)));
    assertThat(stepIds(recreate(world, vm(""))))
        .startsWith("310/backup", "310/snapshot-remove", "310/destroy");
  }

  @Test
  void itIsNotShutDownForASnapshotThatReplicationNeeds() {
    var never = new ReplicationJob.Status(null, 0, null);
    for (String disk : List.of(DATA, "scsi1: local-lvm:vm-9999-pv-db,size=1G\n")) {
      Plan plan = replicated(VM + disk, never);
      assertThat(plan.steps()).isEmpty();
      assertThat(refusal(plan)).contains("310-0 still needs them", "pvesr schedule-now 310-0");
      assertThat(stepIds(replicated(VM + disk, new ReplicationJob.Status(Instant.EPOCH, 0, null))))
          .contains("310/snapshot-remove");
    }
    assertThat(replicated(VM, never).obstacles()).isEmpty();
  }

  private static Plan replicated(String config, ReplicationJob.Status status) {
    var own = new Snapshot("pre_automation_backup", null, "PIVM x", null, false, null);
    Inventory seen =
        world()
            .runningVm(310, config)
            .with(310, one -> one.withSnapshots(List.of(own)))
            .inventory();
    var job = new ReplicationJob("310-0", 310, "pve-02", true, false, status);
    return new RecreationPlanner(
            310,
            PlanningWorld.read(vm("")),
            seen.withCluster(seen.cluster().withReplication(List.of(job))),
            PlanOptions.defaults(),
            999)
        .plan(FormerTies.NONE);
  }

  @Test
  void whatCannotBeSavedIsNotDestroyed() {
    PlanningWorld world = world().free("local", 1L).stoppedVm(310, VM);
    assertThat(refusal(recreate(world, vm("")))).startsWith("it can't be backed up first");
    world.free("local", 100L << 30).with(310, guest -> guest.withConfig(null));
    assertThat(refusal(recreate(world, vm("")))).contains("configuration could not be read");
  }
}
