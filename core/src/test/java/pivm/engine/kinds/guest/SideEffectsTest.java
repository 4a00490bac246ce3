package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.field;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.stepIds;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Plan;
import pivm.proxmox.GuestType;

/** Changes to one key that Proxmox applies to others, or rejects because of them. */
class SideEffectsTest {
  private static final String DATA = "local-lvm:vm-310-disk-1";
  private static final String VM =
      """
      name: worker-01
      boot: order=scsi0
      scsi0: local-lvm:vm-310-disk-0,size=8G
      scsi1: local-lvm:vm-310-disk-1,size=8G
      """;

  private static final String PROTECTED =
      """
      hostname: proxy
      protection: 1
      rootfs: local-lvm:vm-210-disk-0,size=8G
      mp0: local-lvm:vm-210-disk-1,mp=/srv,size=8G
      """;

  private static final String KEPT = "local-lvm:vm-210-disk-1,mp=/srv,size=8G";

  private static Plan vm(String options) {
    return PlanningWorld.standard()
        .stoppedVm(310, VM)
        .plan(
            """
            [{"type": "vm", "vmid": 310, "hostname": "worker-01", "options": {%s}}]
            """
                .formatted(options));
  }

  private static Plan container(String options) {
    return PlanningWorld.standard()
        .stoppedContainer(210, PROTECTED)
        .plan(
            """
            [{"type": "lxc", "vmid": 210, "hostname": "proxy", "options": {%s},
              "template": "local:vztmpl/EXISTING"}]
            """
                .formatted(options));
  }

  private static Operation.Configure configure(Plan plan, String id) {
    return (Operation.Configure) step(plan, id).operation();
  }

  @Test
  void aDeclaredBootOrderIsSentAgainAfterANewCdRomWhichProxmoxAppends() {
    Plan plan = vm("\"boot\": \"order=scsi0\", \"ide2\": \"none,media=cdrom\"");

    assertThat(stepIds(plan)).containsExactly("310/configure", "310/boot-order");
    assertThat(configure(plan, "310/configure").set()).containsOnlyKeys("ide2");
    assertThat(configure(plan, "310/boot-order").set()).containsOnlyKeys("boot");
  }

  @Test
  void aBootOrderThatIsNotDeclaredIsLeftToProxmoxAndThePlanSaysSo() {
    Plan plan = vm("\"ide2\": \"none,media=cdrom\"");

    assertThat(stepIds(plan)).containsExactly("310/configure");
    assertThat(plan.changes().getFirst().notes().getFirst()).contains("order=scsi0;ide2");
    assertThat(plan.changes().getFirst().notesWith(MarkedNote.Mark.PROMINENT)).hasSize(1);
  }

  @Test
  void aPendingBootOrderSurvivesANewCdRom() {
    Plan plan =
        PlanningWorld.standard()
            .runningVm(310, VM + "boot> order=scsi1\n")
            .plan(
                """
                [{"type": "vm", "vmid": 310, "hostname": "worker-01", "restart": "allowed", "options": {"ide2": "none,media=cdrom"}}]
                """);

    assertThat(configure(plan, "310/boot-order").set())
        .containsEntry("boot", Setting.of("order=scsi1"));
  }

  @Test
  void aBootOrderMustNotNameADiskThatGoes() {
    Plan plan = vm("\"boot\": \"order=scsi1;scsi0\", \"scsi1\": null");

    assertThat(plan.steps()).isEmpty();
    assertThat(plan.obstacles().getFirst().message()).contains("boot", "scsi1");
  }

  @Test
  void aProtectedContainersMountPointIsNotChanged() {
    Plan plan = container("\"mp0\": \"local-lvm:8,mp=/srv,ro=1\"");

    assertThat(plan.steps()).isEmpty();
    assertThat(plan.obstacles().getFirst().message()).contains("protection", "apply that first");
  }

  @Test
  void protectionIsGivenUpBeforeTheDiskThatItHolds() {
    Plan plan = container("\"mp0\": null, \"protection\": 0");

    assertThat(stepIds(plan)).containsExactly("210/unprotect", "210/configure");
    assertThat(configure(plan, "210/unprotect").set()).containsOnlyKeys("protection");
    assertThat(configure(plan, "210/configure").delete()).containsExactly("mp0");
  }

  @Test
  void whatWaitsForTheStopThatThisPlanMakesIsNoLongerPending() {
    Plan plan =
        PlanningWorld.standard()
            .runningContainer(
                210, "hostname: proxy\nrootfs: local-lvm:vm-210-disk-0,size=8G\ntty: 2\ntty> 4\n")
            .plan(
                """
                [{"type": "lxc", "vmid": 210, "hostname": "proxy", "state": "stopped",
                  "template": "local:vztmpl/EXISTING", "options": {"tty": 4}}]
                """);

    assertThat(stepIds(plan)).containsExactly("210/shutdown");
    assertThat(field(plan, "tty").effect()).isEqualTo(ChangeEffect.NONE);
  }

  @Test
  void aCloudInitDriveTakesNoSlotThatMustStayEmpty() {
    Plan plan =
        PlanningWorld.standard()
            .stoppedVm(310, VM)
            .plan(
                """
                [{"type": "vm", "vmid": 310, "hostname": "worker-01",
                  "cloud_init": {"enable": true}, "options": {"ide2": null}}]
                """);

    assertThat(configure(plan, "310/configure").set()).containsOnlyKeys("ide0");
  }

  /** A running container with a mount point whose removal is pending until the next stop. */
  private static Plan withPendingRemoval(String mountPoint, String more) {
    return PlanningWorld.standard()
        .runningContainer(
            210,
            "hostname: proxy\nrootfs: local-lvm:vm-210-disk-0,size=8G\nmp0: " + KEPT + "\nmp0>\n")
        .plan(
            """
            [{"type": "lxc", "vmid": 210, "hostname": "proxy", %s
              "template": "local:vztmpl/EXISTING", "options": {"mp0": "%s"}}]
            """
                .formatted(more, mountPoint));
  }

  @Test
  void aDiskWhoseRemovalIsPendingIsKeptAndNoNewOneMade() {
    Plan plan = withPendingRemoval("local-lvm:8,mp=/srv", "");

    assertThat(stepIds(plan)).containsExactly("210/configure");
    assertThat(configure(plan, "210/configure").set()).containsEntry("mp0", Setting.of(KEPT));
  }

  @Test
  void aBindMountIsKeptByACallThatDoesNotNeedRoot() {
    PlanningWorld world =
        PlanningWorld.standard()
            .runningContainer(
                210,
                "hostname: proxy\nrootfs: local-lvm:vm-210-disk-0,size=8G\nmp0: /srv,mp=/srv\nmp0>\n");
    String manifest =
        """
        [{"type": "lxc", "vmid": 210, "template": "EXISTING", "hostname": "proxy",
          "options": {"mp0": "/srv,mp=/srv"}}]
        """;
    assertThat(stepIds(world.plan(manifest))).containsExactly("210/configure");

    Plan plan = world.withoutRoot().plan(manifest);
    assertThat(stepIds(plan)).containsExactly("210/keep");
    assertThat(configure(plan, "210/keep").revert()).containsExactly("mp0");
  }

  /** A running VM with an 8 GiB disk that has a pending value. */
  private static PlanningWorld withPendingDisk(String pending) {
    return PlanningWorld.standard()
        .runningVm(310, "name: worker-01\nscsi1: " + DATA + ",size=8G\nscsi1> " + pending + "\n");
  }

  private static String declaring(String disk, String restart) {
    return """
    [{"type": "vm", "vmid": 310, "template": "EXISTING", "restart": "%s",
      "options": {"scsi1": "%s"}}]
    """
        .formatted(restart, disk);
  }

  @Test
  void aCorrectedSizeDoesNotBringBackACancelledReplacement() {
    Plan plan =
        withPendingDisk("local-lvm:vm-310-disk-7,size=2G")
            .holds("pve-01", new Storage.Volume(DATA, "images", 310, 9L << 30, "raw", 0))
            .plan(declaring(DATA + ",size=9G", "never"));

    assertThat(configure(plan, "310/grow-scsi1").set())
        .containsEntry("scsi1", Setting.of(DATA + ",size=9G"));
  }

  @Test
  void anApproximateSizeDoesNotRefuseAGrowth() {
    var listed =
        new Storage.Volume(
            DATA, "images", 310, 10L << 30, "qcow2", 0, null, null, false, false, null, true, null);
    Plan plan =
        PlanningWorld.standard()
            .stoppedVm(310, "name: worker-01\nscsi1: " + DATA + ",size=8G\n")
            .holds("pve-01", listed)
            .plan(declaring(DATA + ",size=9G", "never"));

    assertThat(stepIds(plan)).containsExactly("310/grow-scsi1");
  }

  @Test
  void aPendingValueGrowsWithItsDisk() {
    Plan plan =
        withPendingDisk(DATA + ",iothread=1,size=8G")
            .plan(declaring("local-lvm:9,iothread=1", "never"));

    assertThat(stepIds(plan)).containsExactly("310/grow-scsi1", "310/size-scsi1");
    assertThat(configure(plan, "310/size-scsi1").set().toString()).contains("iothread=1", "9G");
  }

  @Test
  void aFurtherChangeOfOptionsSendsThePresentSize() {
    PlanningWorld world = withPendingDisk(DATA + ",iothread=1,size=7G");

    assertThat(stepIds(world.plan(declaring("local-lvm:8,iothread=1", "never")))).isEmpty();
    Plan other = world.plan(declaring("local-lvm:8,iothread=1,ssd=1", "never"));
    assertThat(configure(other, "310/configure").set().toString()).contains("size=8G");
  }

  @Test
  void aNewDiskNamesTheUnusedVolumesOnItsStorage() {
    PlanningWorld world =
        PlanningWorld.standard().stoppedVm(310, VM + "unused0: local-lvm:vm-310-disk-2\n");
    String entry =
        "[{\"type\": \"vm\", \"vmid\": 310, \"hostname\": \"worker-01\", \"options\": {%s}}]";

    assertThat(
            world.plan(entry.formatted("\"scsi2\": \"local-lvm:8\"")).changes().getFirst().notes())
        .anyMatch(note -> note.matches("scsi2 gets a new, empty .*vm-310-disk-2 \\(unused0\\)"));
    for (String options :
        List.of(
            "\"scsi2\": \"ceph:8\"",
            "\"scsi2\": \"local-lvm:8\", \"unused0\": null",
            "\"scsi2\": \"local-lvm:8\", \"scsi3\": \"local-lvm:vm-310-disk-2\"")) {
      assertThat(world.plan(entry.formatted(options)).changes().getFirst().notes())
          .noneMatch(note -> note.contains("new, empty"));
    }
  }

  @Test
  void whatElseIsDeclaredOfADiskThatIsKeptIsDoneInTheSameRun() {
    Plan plan = withPendingRemoval("local-lvm:9,mp=/srv,mountoptions=noatime", "");

    assertThat(stepIds(plan)).containsExactly("210/configure", "210/grow-mp0", "210/configure-2");
    assertThat(configure(plan, "210/configure").set()).containsEntry("mp0", Setting.of(KEPT));
    assertThat(configure(plan, "210/configure-2").set().toString())
        .contains("vm-210-disk-1", "size=9G", "mountoptions=noatime");
  }

  @Test
  void aDiskIsKeptBeforeTheStopWithWhichItsRemovalWouldBeDone() {
    Plan plan = withPendingRemoval("ceph:8,mp=/srv", "\"restart\": \"allowed\",");

    assertThat(stepIds(plan))
        .containsExactly("210/configure", "210/shutdown", "210/move-mp0", "210/start");
  }

  @Test
  void aDiskIsGrownBeforeItsOptionsAreSetWithItsNewSize() {
    Plan plan =
        PlanningWorld.standard()
            .runningContainer(
                210,
                """
                hostname: proxy
                rootfs: local-lvm:vm-210-disk-0,size=8G
                mp0: local-lvm:vm-210-disk-1,mp=/srv,size=2G
                """)
            .plan(
                """
                [{"type": "lxc", "vmid": 210, "hostname": "proxy",
                  "template": "local:vztmpl/EXISTING",
                  "options": {"mp0": "local-lvm:3,mp=/srv,mountoptions=noatime"}}]
                """);

    assertThat(stepIds(plan)).containsExactly("210/grow-mp0", "210/configure");
    assertThat(configure(plan, "210/configure").set().toString()).contains("size=3G");
  }

  @Test
  void optionsThatWaitNeverBringBackTheVolumeFromBeforeAMove() {
    Plan plan =
        PlanningWorld.standard()
            .runningVm(310, VM)
            .plan(
                """
                [{"type": "vm", "vmid": 310, "hostname": "worker-01",
                  "options": {"scsi1": "ceph:8,iothread=1"}}]
                """);

    assertThat(stepIds(plan)).containsExactly("310/move-scsi1", "310/options-scsi1");
    assertThat(step(plan, "310/options-scsi1").operation())
        .isEqualTo(
            new Operation.SetDiskOptions(
                GuestType.QEMU,
                310,
                "scsi1",
                new TreeMap<>(Map.of("iothread", "1")),
                new TreeSet<>()));
    assertThat(field(plan, "scsi1.iothread").effect()).isEqualTo(ChangeEffect.PENDING);
  }

  @Test
  void aDiskThatIsNotPluggedInYetIsMadeElsewhereInsteadOfMoved() {
    Plan plan =
        PlanningWorld.standard()
            .runningVm(310, VM + "efidisk0> local-lvm:vm-310-disk-2,efitype=4m,size=4M")
            .plan(
                """
                [{"type": "vm", "vmid": 310, "hostname": "worker-01",
                  "options": {"efidisk0": "ceph:,efitype=4m"}}]
                """);

    assertThat(stepIds(plan)).containsExactly("310/configure");
    assertThat(configure(plan, "310/configure").set().toString()).contains("ceph:");
  }
}
