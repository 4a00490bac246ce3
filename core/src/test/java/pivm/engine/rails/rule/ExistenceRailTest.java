package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

class ExistenceRailTest {

  private static World world() {
    return new World()
        .node("pve-01", 100, 10)
        .node("pve-02", 100, 10)
        .node("pve-03", 100, 10)
        .storage("local", "dir", "rootdir")
        .storage("thin", "lvmthin", "rootdir");
  }

  private static String said(World world) {
    return World.said(world.review(), Rail.EXISTENCE, "210/create");
  }

  @Test
  void aFreeIdSaysWhereItWasLookedFor() {
    assertThat(said(world().create(210, "pve-01", 512)))
        .isEqualTo("allowed: 210 is free on 3 nodes and 2 storages");
  }

  @Test
  void anIdOfAnyNodeAndTypeIsTaken() {
    assertThat(said(world().vm(210, "db", "pve-03", true).create(210, "pve-01", 512)))
        .startsWith("blocked: 210 already exists: vm 210 db on pve-03. Use another VMID")
        .doesNotContain("template");
    assertThat(
            said(world().vm(210, "db", "pve-03", false, "template: 1").create(210, "pve-01", 512)))
        .contains("on pve-03, a template.");
  }

  @Test
  void anIdThatAJobNamesIsNotFree() {
    World world = world().create(210, "pve-01", 512);
    world.claims.put(210, "the replication job 210-0");
    assertThat(said(world))
        .isEqualTo(
            "blocked: 210 is not free: the replication job 210-0 refers to it; remove that reference or choose another id");
  }

  @Test
  void aVolumeThatIsLeftOverIsFoundWhateverItsForm() {
    for (String id :
        new String[] {
          "thin:vm-210-disk-0",
          "thin:base-210-disk-0",
          "local:210/vm-210-disk-0.raw",
          "local:subvol-210-disk-0",
          "thin:base-100-disk-0/vm-210-disk-1"
        }) {
      World world = world().volume("pve-01", new Storage.Volume(id, "rootdir", 210, 1, "raw", 0));
      ReviewedPlan reviewed = world.create(210, "pve-01", 512).review();
      assertThat(World.said(reviewed, Rail.DECISION, "210/create"))
          .startsWith("blocked: 210 is not free: " + id + " is left over on ");
      assertThat(reviewed.blocked()).as("the others go on").isFalse();
    }
  }

  @Test
  void aVolumeOfAnotherNumberOrOnAnotherNodeDoesNotMatter() {
    World world =
        world()
            .volume(
                "pve-01", new Storage.Volume("thin:vm-2100-disk-0", "rootdir", 2100, 1, "raw", 0))
            .volume(
                "pve-02", new Storage.Volume("thin:vm-210-disk-0", "rootdir", 210, 1, "raw", 0));
    assertThat(said(world.create(210, "pve-01", 512))).startsWith("allowed: ");
  }

  @Test
  void whatCouldNotBeCheckedIsSaid() {
    World world = world().create(210, "pve-01", 512);
    world.storages.computeIfPresent("thin", (_, storage) -> storage.withVolumes(new TreeMap<>()));
    assertThat(said(world))
        .isEqualTo("allowed: 210 is free on 3 nodes and 1 storage; not checked on thin");
  }

  @Test
  void aHostNameInUseBlocksOnlyWhatIsCreated() {
    World world = world().vm(100, "NEW-210", "pve-01", true).create(210, "pve-01", 512);
    assertThat(said(world)).startsWith("blocked: the name new-210 is in use by vm 100 NEW-210");
    World existing = world().vm(100, "same", "pve-01", false).vm(101, "same", "pve-01", false);
    existing.configure(100, "cores=2");
    assertThat(existing.review().blocked()).isFalse();
  }

  @Test
  void twoNewGuestsOfOneNameAreCaught() {
    World world = world();
    for (int vmid : new int[] {210, 211}) {
      world.on(
          "pve-01",
          "create",
          new Operation.Create(GuestType.LXC, vmid, World.settings("hostname=web")),
          ChangeEffect.NONE,
          0);
    }
    assertThat(World.said(world.review(), Rail.EXISTENCE, "211/create"))
        .startsWith("blocked: the name web is in use by lxc 210 web");
  }

  @Test
  void aCopyNeedsItsSourceOfTheSameType() {
    World world = world().vm(9000, "golden", "pve-01", false, "template: 1");
    world.on("pve-01", "clone", clone(210, 9001), ChangeEffect.NONE, 0);
    assertThat(World.said(world.review(), Rail.EXISTENCE, "210/clone"))
        .startsWith("blocked: the clone's source, guest 9001, does not exist");
    World other = world().vm(9000, "golden", "pve-01", false, "template: 1");
    other.on("pve-01", "clone", clone(210, 9000), ChangeEffect.NONE, 0);
    assertThat(World.said(other.review(), Rail.EXISTENCE, "210/clone"))
        .contains("vm 9000 golden can't be cloned as a lxc");
  }

  private static Operation clone(int vmid, int source) {
    return new Operation.Clone(
        GuestType.LXC, vmid, source, true, "copy", null, null, null, null, null, null);
  }

  @Test
  void aGuestThatIsGoneOrOfTheOtherTypeIsNotTouched() {
    World world = world();
    world.step("start", new Operation.Start(GuestType.LXC, 210));
    assertThat(World.said(world.review(), Rail.EXISTENCE, "210/start"))
        .startsWith("blocked: guest 210 no longer exists");
    World other = world().vm(210, "db", "pve-01", false);
    other.step("start", new Operation.Start(GuestType.LXC, 210));
    assertThat(World.said(other.review(), Rail.EXISTENCE, "210/start"))
        .contains("is not the type of guest that the plan expects");
  }

  @Test
  void obstaclesOfThePlanBlockTheRun() {
    World world = world().create(210, "pve-01", 512);
    world.obstacles.add(
        new Obstacle(Subject.guest(GuestType.LXC, 211, ""), "its template is not there"));
    ReviewedPlan reviewed = world.review();
    assertThat(World.said(reviewed, Rail.PLAN, null))
        .isEqualTo("blocked: lxc 211: its template is not there");
    assertThat(reviewed.blocked()).isTrue();
    assertThat(World.ids(reviewed.runnable())).containsExactly("210/create", "210/start");
  }

  @Test
  void onlyStoragesThatHoldGuestsAreLookedAt() {
    World world = world().storage("iso", "dir", "iso").storage("vms", "lvmthin", "images");
    world.storage("more", "lvmthin", "images");
    assertThat(said(world.create(210, "pve-01", 512)))
        .isEqualTo("allowed: 210 is free on 3 nodes and 4 storages");
  }

  @Test
  void aSharedStorageIsLookedAtThroughAnyNode() {
    World world = world().storage("nfs", "nfs", true, "rootdir");
    world.volume(
        "pve-02", new Storage.Volume("nfs:210/vm-210-disk-0.raw", "rootdir", 210, 1, "raw", 0));
    world.storages.computeIfPresent(
        "nfs",
        (_, storage) -> {
          var volumes = new TreeMap<>(storage.volumes());
          volumes.keySet().retainAll(List.of("pve-02"));
          return storage.withVolumes(volumes);
        });
    assertThat(World.said(world.create(210, "pve-01", 512).review(), Rail.DECISION, "210/create"))
        .contains("nfs:210/vm-210-disk-0.raw is left over on nfs");
  }

  /** Proxmox hides the volumes of guests whose disks the user may not change. */
  @ParameterizedTest
  @CsvSource({
    "Datastore.Allocate,              true",
    "Datastore.Audit VM.Config.Disk,  true",
    "Datastore.Audit,                 false",
    "VM.Config.Disk,                  false"
  })
  void aStorageWhoseVolumesMayBeHiddenIsNotCalledFree(String rights, boolean checked) {
    World world = world().create(210, "pve-01", 512);
    world.rights = RightsRailTest.rights("/", rights.split(" ", -1));
    assertThat(said(world).contains("not checked on local and thin")).isEqualTo(!checked);
  }

  @Test
  void whatThePlanDestroysFirstLeavesNothingOver() {
    World world = world().lxc(210, "old", "pve-01", false, "rootfs: thin:vm-210-disk-0");
    world.volume("pve-01", new Storage.Volume("thin:vm-210-disk-0", "rootdir", 210, 1, "raw", 0));
    world.step("destroy", new Operation.Destroy(GuestType.LXC, 210));
    world.step(
        "create",
        new Operation.Create(GuestType.LXC, 210, World.settings("hostname=new")),
        "destroy");
    assertThat(said(world)).startsWith("allowed: 210 is free");
  }

  @Test
  void aContainerIsPatchedAndAVmIsNot() {
    var terms = new PatchOperation.Terms(null, false, true, 60, 60);
    World world = world().vm(210, "db", "pve-01", true).lxc(211, "web", "pve-01", true);
    world.step("it", new PatchOperation.Upgrade(210, "apt", false, terms));
    world.step("it", new PatchOperation.Upgrade(211, "apt", false, terms));
    assertThat(World.said(world.review(), Rail.EXISTENCE, "210/it"))
        .startsWith("blocked: vm 210 db is not the type of guest");
    assertThat(World.said(world.review(), Rail.EXISTENCE, "211/it")).isEmpty();
  }
}
