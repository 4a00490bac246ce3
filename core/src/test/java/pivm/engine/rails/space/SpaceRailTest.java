package pivm.engine.rails.space;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.proxmox.GuestType.QEMU;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.AddressFacts;
import pivm.engine.model.inventory.ClusterObjects;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DueWork;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.World;
import pivm.engine.rails.move.MoveCheck;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.MemoryLedger;
import pivm.proxmox.config.GuestConfig;

/** Each storage has 1,000 GiB, of which 100 are in use unless a test says otherwise. */
class SpaceRailTest {
  private final World world = new World().node("a", 64, 4).node("b", 64, 4);

  private void storage(String id, String type) {
    world.storage(id, type, "images", "rootdir", "import");
    free(id, "a", 900);
    free(id, "b", 900);
  }

  private void free(String id, String node, long gib) {
    use(id, node, new Storage.Use(true, 1000 * GIB, gib * GIB));
  }

  private void use(String id, String node, Storage.Use now) {
    world.storages.computeIfPresent(
        id,
        (_, storage) -> {
          var use = new TreeMap<>(storage.use());
          use.put(node, now);
          return storage.withUse(use);
        });
  }

  private void vm(int vmid, boolean running, String storage, long gib, String... more) {
    String volume = storage + ":vm-" + vmid + "-disk-0";
    String disk = "scsi0: " + volume + ",size=" + gib + "G";
    world.vm(
        vmid,
        "vm" + vmid,
        "a",
        running,
        Stream.concat(Stream.of(disk), Stream.of(more)).toArray(String[]::new));
    world.volume("a", new Storage.Volume(volume, "images", vmid, gib * GIB, "raw", 0));
  }

  private void create(int vmid, String disk) {
    world.step(
        "create",
        new Operation.Create(QEMU, vmid, World.settings("name=n" + vmid, "scsi0=" + disk)));
  }

  private void clone(int vmid, int source, @Nullable String storage) {
    world.step(
        "clone",
        new Operation.Clone(
            QEMU, vmid, source, true, "n" + vmid, null, storage, null, null, null, null));
  }

  private void migrate(int vmid, boolean running) {
    world.step("migrate", new Operation.Migrate(QEMU, vmid, "b", running));
  }

  private String said(String step) {
    return World.said(world.review(), step.endsWith("migrate") ? Rail.MOVE : Rail.SPACE, step);
  }

  private List<Verdict> recheck(ReviewedPlan reviewed) {
    var facts =
        new FreshReadings(world.inventory(), world.now, world.window, world.holds, new TreeSet<>());
    return Rails.recheck(reviewed, reviewed.plan().steps().getLast(), facts, new MemoryLedger());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lvmthin | 0                | true  | blocked: .*1.2 TiB.*empty blocks.*shut the VM down first, or free.*
          lvmthin | 0,discard=on     | true  | blocked: .*shut the VM down first, or free.*
          lvmthin | 0                | false | ''
          dir     | 0.raw            | true  | blocked: .*discard=on for scsi0.*
          dir     | 0.raw,discard=on | true  | ''
          dir     | 0.qcow2          | true  | ''
          zfspool | 0                | true  | allowed: .*if ZFS compresses.*
          lvm     | 0                | false | blocked: .*only 900 GiB is free; free space.*
          """)
  void aLiveMigrationMayFillAThinDisk(String type, String disk, boolean running, String verdict) {
    storage("pool", type);
    world.vm(200, "big", "a", running, "scsi0: pool:vm-200-disk-" + disk + ",size=1200G");
    migrate(200, running);
    assertThat(said("200/migrate")).matches(verdict);
    assertThat(
            MoveCheck.of(world.inventory(), Objects.requireNonNull(world.guests.get(200)), "b")
                .possible())
        .as("a drain")
        .isEqualTo(!verdict.startsWith("blocked"));
  }

  @ParameterizedTest
  @CsvSource({"lvmthin,true,blocked.*", "lvmthin,false,''", "dir,true,''"})
  void withinANodeOnlyALiveCopyOfABlockDeviceSwells(String type, boolean running, String verdict) {
    storage("old", type);
    storage("new", "lvmthin");
    vm(200, running, "old", 1200);
    clone(201, 200, "new");
    assertThat(said("201/clone")).matches(verdict);
    world.steps.clear();
    world.step("move", new Operation.MoveDisk(QEMU, 200, "scsi0", "new", null));
    assertThat(said("200/move")).matches(verdict);
  }

  @Test
  void theStepsOfAPlanAddUp() {
    storage("pool", "lvmthin");
    for (int vmid : List.of(200, 201)) {
      vm(vmid, true, "pool", 500);
      migrate(vmid, true);
    }
    assertThat(said("200/migrate")).isEmpty();
    assertThat(said("201/migrate"))
        .contains("blocked", "400 GiB is free after the plan's earlier steps");
  }

  @Test
  void unusedVolumesMigrateToo() {
    storage("pool", "lvm");
    vm(200, false, "pool", 8, "unused0: pool:vm-200-disk-1");
    world.volume("a", new Storage.Volume("pool:vm-200-disk-1", "images", 200, 90 * GIB, "raw", 0));
    free("pool", "b", 50);
    migrate(200, false);
    assertThat(said("200/migrate")).contains("blocked", "98 GiB", "scsi0 and unused0");
  }

  @ParameterizedTest
  @CsvSource({
    "lvmthin,900,''",
    "lvmthin,20,allowed: .*can fill pool on a.*",
    "lvmthin,0,blocked: .*nothing is free.*",
    "lvm,900,blocked.*"
  })
  void aHugeEmptyDiskOnlyNeedsAThinPoolThatIsNotFull(String type, long free, String verdict) {
    storage("pool", type);
    free("pool", "a", free);
    create(200, "pool:8000");
    assertThat(said("200/create")).matches(verdict);
  }

  @ParameterizedTest
  @CsvSource({"300,''", "150,allowed: .*can't be read.*", "20,blocked.*", "0,blocked.*"})
  void aCloneIsTakenToBeAsFullAsItsPool(long free, String verdict) {
    storage("pool", "lvmthin");
    free("pool", "a", free);
    vm(200, false, "pool", 200);
    vm(210, false, "pool", 1800);
    clone(201, 200, null);
    assertThat(said("201/clone")).matches(verdict);
  }

  @Test
  void aCloneOnItsWayIsNotBlockedByItsOwnFirstCopy() {
    storage("pool", "lvmthin");
    free("pool", "b", 150);
    vm(200, false, "pool", 1200);
    clone(201, 200, null);
    migrate(201, false);
    assertThat(said("201/migrate")).doesNotContain("blocked");

    world.steps.removeFirst();
    vm(201, false, "pool", 1200, "description: " + DueWork.MOVE.addedTo(null));
    free("pool", "a", 800);
    assertThat(said("201/migrate")).doesNotContain("blocked");
  }

  @Test
  void anImportNeedsRoomForTheDataInItsImage() {
    storage("pool", "lvmthin");
    storage("files", "dir");
    world.volume(
        "a",
        new Storage.Volume("files:import/a.qcow2", "import", null, 0, "qcow2", 0)
            .withSizes(2000 * GIB, 30 * GIB));
    create(200, "pool:0,import-from=files:import/a.qcow2");
    assertThat(said("200/create")).isEmpty();
    free("pool", "a", 29);
    assertThat(said("200/create")).startsWith("blocked");
  }

  @ParameterizedTest
  @CsvSource({"200,''", "29,blocked.*"})
  void aHugeDiskIsRestoredWhereItsArchiveFits(long free, String verdict) {
    storage("pool", "lvmthin");
    storage("files", "dir");
    free("pool", "a", free);
    String archive = "files:backup/vzdump-qemu-200-2026_01_01-00_00_00.vma.zst";
    world.volume("a", new Storage.Volume(archive, "backup", 200, 30 * GIB, "vma.zst", 0));
    world.step("restore", new Operation.Create(QEMU, 200, World.settings("archive=" + archive)));
    var saved = GuestConfig.of(QEMU, new TreeMap<>(Map.of("scsi0", "pool:vm-200-disk-0,size=8T")));
    var facts = new AddressFacts(new TreeMap<>(), Map.of(), new TreeMap<>(), Map.of(200, saved));
    Inventory read = world.inventory().withObjects(ClusterObjects.UNREAD.withAddresses(facts));
    ReviewedPlan reviewed = Rails.review(world.request().withInventory(read, world.now));
    assertThat(World.said(reviewed, Rail.SPACE, "200/restore")).matches(verdict);
  }

  @Test
  void aStepWaitsForTheOneThatMakesRoomForIt() {
    storage("pool", "lvm");
    free("pool", "a", 200);
    vm(200, false, "pool", 500);
    migrate(200, false);
    create(201, "pool:600");
    assertThat(said("201/create")).isEmpty();
    assertThat(world.review().plan().steps().getLast().after()).contains("200/migrate");
  }

  @Test
  void aRecheckRefusesAStorageThatHasFilledButNotOneWithoutStatistics() {
    storage("pool", "lvmthin");
    vm(200, false, "pool", 200);
    clone(201, 200, null);
    ReviewedPlan reviewed = world.review();
    use("pool", "a", new Storage.Use(false, null, null));
    assertThat(recheck(reviewed)).isEmpty();
    free("pool", "a", 50);
    assertThat(recheck(reviewed)).extracting(Verdict::rail).containsExactly(Rail.SPACE);
  }

  @ParameterizedTest
  @CsvSource({"raw,''", "qcow2,blocked.*empty blocks.*"})
  void aLiveCopyOfAQcow2FileSwellsToo(String format, String verdict) {
    storage("old", "dir");
    storage("new", "lvmthin");
    world.vm(200, "big", "a", true, "scsi0: old:200/vm-200-disk-0." + format + ",size=1200G");
    world.step("move", new Operation.MoveDisk(QEMU, 200, "scsi0", "new", null));
    assertThat(said("200/move")).matches(verdict);
  }

  @ParameterizedTest
  @CsvSource({"lvm,.qcow2,900,true", "lvmthin,'',1,false"})
  void snapshotsAddUpIfTheyAreCopies(String type, String suffix, long free, boolean blocked) {
    storage("pool", type);
    free("pool", "a", free);
    for (int vmid : List.of(200, 201)) {
      world.vm(
          vmid,
          "vm" + vmid,
          "a",
          false,
          "scsi0: pool:vm-" + vmid + "-disk-0" + suffix + ",size=500G");
      world.step("snapshot", new Operation.TakeSnapshot(QEMU, vmid, "mine", ""));
    }
    assertThat(world.review().verdicts().stream().filter(Verdict::isBlocked).map(Verdict::step))
        .isEqualTo(blocked ? List.of("201/snapshot") : List.of());
  }

  @Test
  void aDownloadLeavesLessForThePlansGuests() {
    storage("pool", "dir");
    free("pool", "a", 6);
    var origin =
        new ImageOperation.Origin("os", "", "https://example.org/a", null, "", null, 6 * GIB);
    world.step("fetch", new ImageOperation.Download("pool", "import", "a.qcow2", origin));
    create(200, "pool:8");
    assertThat(said("200/create"))
        .matches("blocked.*nothing is free after the plan's earlier steps.*");
  }
}
