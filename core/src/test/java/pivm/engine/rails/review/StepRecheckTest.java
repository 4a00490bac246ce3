package pivm.engine.rails.review;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.engine.rails.World.snapshot;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Answer;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.World;
import pivm.engine.rails.rule.MemoryLedger;
import pivm.proxmox.GuestType;

/** Steps that are refused right before they are sent, although the plan was allowed. */
class StepRecheckTest {
  private static final GuestType VM = GuestType.QEMU;
  private final MemoryLedger ledger = new MemoryLedger();

  private static World world(String... config) {
    return new World()
        .node("pve-01", 100, 10)
        .node("pve-02", 100, 10)
        .storage("local", "dir", "images", "iso", "backup")
        .storage("thin", "lvmthin", "images")
        .storage("nfs", "nfs", true, "images")
        .vm(310, "db", "pve-01", true, config);
  }

  /** The messages about a step for the current state of the cluster. */
  private List<String> again(ReviewedPlan reviewed, World now, String step, String... done) {
    Step one =
        reviewed.plan().steps().stream()
            .filter(each -> each.id().equals(step))
            .findFirst()
            .orElseThrow();
    var facts =
        new FreshReadings(
            now.inventory(), World.NOW, now.window, now.holds, new TreeSet<>(Arrays.asList(done)));
    return Rails.recheck(reviewed, one, facts, ledger).stream()
        .map(verdict -> verdict.result().word() + ": " + verdict.message())
        .toList();
  }

  @Test
  void whatIsAsItWasMayBeDone() {
    World world = world("scsi0: thin:vm-310-disk-0,size=8G").configure(310, "cores=4");
    ReviewedPlan reviewed = world.review();
    assertThat(again(reviewed, world, "310/snapshot")).isEmpty();
    assertThat(again(reviewed, world, "310/configure")).isEmpty();
  }

  @Test
  void aSnapshotThatHasComeIntoTheWayOfARollbackIsNamed() {
    var old = new Snapshot("old", Instant.ofEpochSecond(1000), "", null, false, null);
    var late = new Snapshot("late", Instant.ofEpochSecond(2000), "", "old", false, null);
    World world =
        world("scsi0: tank:vm-310-disk-0,size=8G")
            .storage("tank", "zfspool", "images")
            .snapshots(310, old);
    world.step("rollback", new Operation.Rollback(VM, 310, "old"));
    ReviewedPlan reviewed = confirmed(world);
    assertThat(again(reviewed, world.snapshots(310, old, late), "310/rollback"))
        .anySatisfy(said -> assertThat(said).contains("now has the later snapshot late"));
  }

  @Test
  void aRightThatIsWithdrawnStopsTheRun() {
    World world = world("scsi0: thin:vm-310-disk-0,size=8G").configure(310, "cores=4");
    ReviewedPlan reviewed = world.review();
    var own = new TreeMap<String, SortedSet<String>>();
    own.put("/vms/310", new TreeSet<>(List.of("VM.Audit", "VM.Config.CPU", "VM.Snapshot")));
    world.rights = new AccessRights(false, own, new TreeMap<>());
    assertThat(again(reviewed, world, "310/configure"))
        .anySatisfy(said -> assertThat(said).contains("missing VM.Audit on /vms"));
  }

  @Test
  void whatWasNotAllowedIsNotDone() {
    World world = world("scsi0: thin:vm-310-disk-0");
    world.step("destroy", new Operation.Destroy(VM, 310));
    assertThat(again(world.review(), world, "310/destroy"))
        .singleElement()
        .asString()
        .contains("was not allowed when the plan was reviewed");
  }

  private static ReviewedPlan confirmed(World world) {
    world
        .review()
        .openConfirmations()
        .forEach(
            question -> world.given.add(Answer.typed(question, Answer.When.NOW, question.word())));
    return world.review();
  }

  @Test
  void whatWasAgreedToIsVoidOnceTheGuestIsAnother() {
    World world = world("scsi0: thin:vm-310-disk-0").preflight(310);
    world.step("stop", new Operation.Stop(VM, 310));
    world.step("destroy", new Operation.Destroy(VM, 310), "stop");
    ReviewedPlan reviewed = confirmed(world);
    assertThat(again(reviewed, world, "310/stop")).isEmpty();

    World edited = world("scsi0: thin:vm-310-disk-0", "description: precious").preflight(310);
    assertThat(again(reviewed, edited, "310/stop"))
        .singleElement()
        .asString()
        .contains("the approval for vm 310 db is no longer valid: its configuration has changed");
    assertThat(again(reviewed, edited, "310/destroy", "310/stop"))
        .as("this run has stopped it")
        .isEmpty();

    World guarded = world("scsi0: thin:vm-310-disk-0", "protection: 1").preflight(310);
    assertThat(again(reviewed, guarded, "310/destroy", "310/stop"))
        .anySatisfy(said -> assertThat(said).contains("it has been protected"));
  }

  @Test
  void aSnapshotNeedsItsRoomNow() {
    World world = world("scsi0: thin:vm-310-disk-0,size=8G").configure(310, "cores=4");
    ReviewedPlan reviewed = world.review();
    room(world, "thin", GIB);
    assertThat(again(reviewed, world, "310/snapshot"))
        .singleElement()
        .asString()
        .contains("in thin", "for a snapshot, but only 1 GiB is free");

    World moved = world("scsi0: local:310/vm-310-disk-0.raw,size=8G");
    assertThat(again(reviewed, moved, "310/snapshot"))
        .singleElement()
        .asString()
        .contains("can no longer be snapshotted: scsi0 is raw on local");
  }

  private static void room(World world, String id, long bytes) {
    world.storages.computeIfPresent(
        id,
        (_, storage) -> {
          var use = new TreeMap<>(storage.use());
          use.put("pve-01", new Storage.Use(true, 1000 * GIB, bytes));
          return storage.withUse(use);
        });
  }

  @Test
  void aBackupNeedsItsRoomNow() {
    World world = world("scsi0: local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    ReviewedPlan reviewed = world.review();
    room(world, "local", 8 * GIB);
    assertThat(again(reviewed, world, "310/backup")).isEmpty();
    room(world, "local", 8 * GIB - 1);
    assertThat(again(reviewed, world, "310/backup"))
        .singleElement()
        .asString()
        .contains("needs up to 8 GiB in local on pve-01 for its backup");
  }

  @Test
  void aMoveIsHeldByWhatHasComeInItsWay() {
    World world = world("scsi0: thin:vm-310-disk-0");
    world.step("migrate", new Operation.Migrate(VM, 310, "pve-02", true));
    ReviewedPlan reviewed = world.review();
    assertThat(again(reviewed, world, "310/migrate")).isEmpty();

    world.snapshots(310, snapshot("mine", ""));
    assertThat(again(reviewed, world, "310/migrate"))
        .anySatisfy(said -> assertThat(said).contains("pve-02: its snapshot mine"));

    World medium = world("scsi0: thin:vm-310-disk-0", "ide2: local:iso/a.iso,media=cdrom");
    assertThat(again(reviewed, medium, "310/migrate"))
        .singleElement()
        .asString()
        .contains("vm 310 db can no longer be moved to pve-02: ide2 contains local:iso/a.iso");
  }

  @Test
  void aTemplateIsNotMadeOfAGuestThatHasASnapshotByNow() {
    World world = world("scsi0: thin:vm-310-disk-0,size=8G").vm(310, "db", "pve-01", false);
    world.step("template", new Operation.ConvertToTemplate(VM, 310));
    ReviewedPlan reviewed = confirmed(world);
    assertThat(again(reviewed, world, "310/template", "310/backup")).isEmpty();
    world.snapshots(310, snapshot("mine", ""));
    assertThat(again(reviewed, world, "310/template", "310/backup"))
        .singleElement()
        .asString()
        .contains("now has the snapshot mine, so Proxmox refuses this");
  }

  @Test
  void memoryThatAStepInFlightWasGivenIsNotGivenAgain() {
    World world = new World().node("pve-01", 100, 10);
    world.lxc(210, "a", "pve-01", false, "memory: 30720");
    world.lxc(211, "b", "pve-01", false, "memory: 30720");
    world.step("start", new Operation.Start(GuestType.LXC, 210));
    world.step("start", new Operation.Start(GuestType.LXC, 211));
    ReviewedPlan reviewed = world.review();
    assertThat(again(reviewed, world, "210/start")).isEmpty();
    assertThat(again(reviewed, world, "211/start")).isEmpty();

    World less = new World().node("pve-01", 100, 41);
    less.lxc(210, "a", "pve-01", false, "memory: 30720");
    less.lxc(211, "b", "pve-01", false, "memory: 30720");
    assertThat(again(reviewed, less, "211/start"))
        .singleElement()
        .asString()
        .startsWith("blocked: 30 GiB more would leave pve-01");
    ledger.release("210/start");
    assertThat(again(reviewed, less, "211/start")).isEmpty();
  }

  @Test
  void aRestartOfANodeWaitsForTheNextWindowOnceThisOneHasClosed() {
    World world = new World().node("pve-01", 100, 10);
    world.window = new WindowState(Duration.ofHours(1), null);
    world.steps.add(
        new Step(
            "node/reboot",
            new TreeSet<>(),
            new HostOperation.Reboot("pve-01", true, "the manifest says so", List.of(), 60, true),
            "pve-01",
            pivm.engine.model.plan.ChangeEffect.NONE,
            0,
            new TreeSet<>()));
    ReviewedPlan reviewed =
        Rails.review(
            world.request().with(draft -> draft.shells = new TreeSet<>(List.of("pve-01"))));
    assertThat(again(reviewed, world, "node/reboot")).isEmpty();
    world.window = new WindowState(Duration.ZERO, World.NOW.plusSeconds(3600));
    assertThat(again(reviewed, world, "node/reboot"))
        .anySatisfy(said -> assertThat(said).contains("may only start in the maintenance window"));
  }

  @Test
  void aStepOfAnotherPlanIsNotDone() {
    World world = world("scsi0: thin:vm-310-disk-0").configure(310, "cores=4");
    ReviewedPlan reviewed = world.review();
    world.steps.clear();
    world.step("start", new Operation.Start(VM, 310));
    var now =
        new FreshReadings(
            world.inventory(), World.NOW, WindowState.NONE, world.holds, new TreeSet<>());
    assertThat(Rails.recheck(reviewed, world.steps.getFirst(), now, ledger))
        .singleElement()
        .satisfies(one -> assertThat(one.message()).contains("310/start was not allowed"));
  }

  @Test
  void aGuestThatWasStartedSinceIsNotCutOffUnasked() {
    World world = world("scsi0: thin:vm-310-disk-0").vm(310, "db", "pve-01", false);
    world.step("stop", new Operation.Stop(VM, 310));
    ReviewedPlan reviewed = world.review();
    assertThat(again(reviewed, world, "310/stop")).isEmpty();
    assertThat(again(reviewed, world("scsi0: thin:vm-310-disk-0"), "310/stop"))
        .singleElement()
        .asString()
        .startsWith("confirm: power off immediately vm 310 db");
  }

  /** Applies even right after the approval, when the pre-flight check is still recent. */
  @Test
  void whatWasAgreedToIsVoidOnceTheGuestHasBeenStartedAgain() {
    World world = world("scsi0: thin:vm-310-disk-0").preflight(310);
    world.step("stop", new Operation.Stop(VM, 310));
    ReviewedPlan reviewed = confirmed(world);
    assertThat(again(reviewed, world, "310/stop")).isEmpty();
    assertThat(again(reviewed, world.up(310, 10), "310/stop"))
        .singleElement()
        .asString()
        .contains("is no longer valid: it has been restarted");
  }

  @Test
  void snapshotsThatCannotBeReadNowDoNotVoidIt() {
    World world = world("scsi0: thin:vm-310-disk-0").snapshots(310, snapshot("mine", ""));
    world.preflight(310).step("stop", new Operation.Stop(VM, 310));
    ReviewedPlan reviewed = confirmed(world);
    assertThat(again(reviewed, world.unread(310), "310/stop")).isEmpty();
  }

  @Test
  void aNewStorageWithoutStatisticsDoesNotCountAsFull() {
    World world = world("scsi0: local:310/vm-310-disk-0.raw,size=8G").configure(310, "cores=4");
    ReviewedPlan reviewed = world.review();
    world.storages.computeIfPresent("local", (_, storage) -> storage.withUse(new TreeMap<>()));
    assertThat(again(reviewed, world, "310/backup")).isEmpty();
  }

  @Test
  void whatTakesNoMemoryIsDoneWhereTheMemoryCannotBeRead() {
    World world = world("scsi0: thin:vm-310-disk-0").configure(310, "cores=4");
    ReviewedPlan reviewed = world.review();
    world.nodes.computeIfPresent("pve-01", (_, node) -> node.withMemory(null, null));
    assertThat(again(reviewed, world, "310/configure")).isEmpty();
  }
}
