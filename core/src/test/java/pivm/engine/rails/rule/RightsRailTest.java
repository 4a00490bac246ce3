package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.PivmRole;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

public class RightsRailTest {
  private static final String[] ROLE = PivmRole.PRIVILEGES.toArray(new String[0]);

  public static AccessRights rights(String path, String... privileges) {
    var byPath = new TreeMap<String, SortedSet<String>>();
    byPath.put(path, World.set(privileges));
    return new AccessRights(false, byPath);
  }

  private static AccessRights without(String privilege) {
    SortedSet<String> rest = World.set(ROLE);
    rest.remove(privilege);
    return rights("/", rest.toArray(new String[0]));
  }

  private static World world() {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .storage("thin", "lvmthin", "images", "rootdir")
            .vm(310, "db", "pve-01", false, "scsi0: thin:vm-310-disk-0,size=8G");
    world.identity = "pivm@pve!ci";
    return world;
  }

  @Test
  void theRoleOfTheSetupIsEnoughForEverydayThings() {
    World world = world().create(210, "pve-01", 512).configure(310, "cores=4", "onboot=1");
    world.rights = rights("/", ROLE);
    assertThat(world.review().blocked()).isFalse();
  }

  @Test
  void aMissingPrivilegeComesWithTheCommandThatGrantsIt() {
    World world = world().configure(310, "cores=4");
    world.rights = without("VM.Config.CPU");
    ReviewedPlan reviewed = world.review();
    assertThat(said(reviewed, Rail.RIGHTS, "310/configure"))
        .startsWith(
            "blocked: missing VM.Config.CPU on /vms/310 to set cores; grant it: pveum role add"
                + " PIVM-")
        .contains("pveum acl modify /vms/310 --tokens 'pivm@pve!ci' --roles PIVM-");
    assertThat(reviewed.notPermitted()).isTrue();
  }

  @Test
  void whatIsGrantedHoldsAllThatHeldThereBeforeSinceItTakesItsPlace() {
    World world = world().configure(310, "startup=order=1");
    world.rights = rights("/", ROLE);
    assertThat(said(world.review(), Rail.RIGHTS, "310/configure"))
        .contains("missing Sys.Modify on /", "pveum acl modify / ", "Sys.Modify", "Datastore.Audit")
        .doesNotContain("--roles PIVM ");
  }

  @Test
  void withoutSeeingEveryGuestNothingIsChanged() {
    World world = world().create(210, "pve-01", 512);
    world.rights = without("VM.Audit");
    assertThat(said(world.review(), Rail.RIGHTS, "210/create"))
        .contains("missing VM.Audit on /vms to see every guest");
  }

  @Test
  void withoutSeeingTheNodesMemoryNothingIsStarted() {
    World world = world().create(210, "pve-01", 512);
    world.rights = without("Sys.Audit");
    assertThat(said(world.review(), Rail.RIGHTS, "210/start"))
        .contains("missing Sys.Audit on /nodes/pve-01");
  }

  @Test
  void withoutSeeingAStorageNothingIsCreated() {
    World world = world().create(210, "pve-01", 512);
    SortedSet<String> rest = World.set(ROLE);
    rest.remove("Datastore.Audit");
    rest.remove("Datastore.AllocateSpace");
    world.rights = rights("/", rest.toArray(new String[0]));
    assertThat(said(world.review(), Rail.RIGHTS, "210/create"))
        .contains("missing Datastore.Audit or Datastore.AllocateSpace on /storage/thin");
  }

  @Test
  void whatOnlyRootMayDoWaitsForRootAndNamesTheWayAround() {
    World world = world().configure(310, "hostpci0=0000:01:00.0", "args=-foo");
    world.rights = rights("/", ROLE);
    assertThat(configured(world, 310)).contains("args: only root may set args", "a PCI mapping");
  }

  @Test
  void aBindMountIsForRoot() {
    World world = world().lxc(211, "web", "pve-01", false, "rootfs: thin:x", "unprivileged: 1");
    world.configure(211, "mp0=/srv,mp=/srv");
    world.rights = rights("/", ROLE);
    assertThat(configured(world, 211)).contains("mp0: a bind mount is only allowed for root");
  }

  @Test
  void aBridgeNeedsItsPrivilege() {
    World world = world().configure(310, "net0=virtio,bridge=vmbr7,tag=30");
    world.rights = without("SDN.Use");
    assertThat(said(world.review(), Rail.RIGHTS, "310/configure"))
        .contains("missing SDN.Use on /sdn/zones/localnetwork/vmbr7");
  }

  @Test
  void aBridgeOfAnotherZoneCounts() {
    World world = world().configure(310, "net0=virtio,bridge=green");
    var byPath = new TreeMap<String, SortedSet<String>>();
    SortedSet<String> rest = World.set(ROLE);
    rest.remove("SDN.Use");
    byPath.put("/", rest);
    byPath.put("/sdn/zones/office/green", World.set("SDN.Use"));
    world.rights = new AccessRights(false, byPath);
    assertThat(world.review().blocked()).isFalse();
  }

  @Test
  void haTakesAPrivilegeOnTheWholeCluster() {
    World world = world();
    world.step(
        "ha",
        new Operation.SetHa(
            GuestType.QEMU,
            310,
            new pivm.engine.model.manifest.HighAvailability(
                "started", null, null, null, java.util.List.of()),
            false),
        ChangeEffect.NONE,
        0);
    world.rights = rights("/", ROLE);
    assertThat(said(world.review(), Rail.RIGHTS, "310/ha")).contains("missing Sys.Console on /");
  }

  @Test
  void eachPowerStepTakesItsPrivilege() {
    World world = world().entry(310, DesiredGuest.Restart.NEVER, false);
    world.step("start", new Operation.Start(GuestType.QEMU, 310));
    world.rights = without("VM.PowerMgmt");
    assertThat(said(world.review(), Rail.RIGHTS, "310/start"))
        .contains("missing VM.PowerMgmt on /vms/310");
  }

  @Test
  void rootHasNothingToAskFor() {
    World world = world();
    world.step(
        "configure",
        new Operation.Configure(GuestType.QEMU, 310, World.settings("args=-foo"), new TreeSet<>()));
    assertThat(world.review().blocked()).isFalse();
  }

  private static String configured(World world, int vmid) {
    return lacking(world, vmid + "/configure");
  }

  /** Returns the missing privileges, or why the step waits for root. */
  private static String lacking(World world, String step) {
    ReviewedPlan reviewed = world.review();
    boolean waits = reviewed.personal().root().contains(step) && reviewed.runnable().isEmpty();
    return said(reviewed, waits ? Rail.DESTRUCTIVE : Rail.RIGHTS, step);
  }

  private static World take(World world, GuestType type, int vmid, String key) {
    var keys = new TreeSet<String>();
    keys.add(key);
    return world.step(
        "configure",
        new Operation.Configure(type, vmid, World.settings(), keys),
        ChangeEffect.NONE,
        0);
  }

  @Test
  void whatIsTakenAwayOrTakenBackTakesTheSameRight() {
    World delete = take(world(), GuestType.QEMU, 310, "cores");
    delete.rights = without("VM.Config.CPU");
    assertThat(configured(delete, 310)).contains("missing VM.Config.CPU on /vms/310 to set cores");

    var keys = new TreeSet<String>();
    keys.add("cores");
    World revert = world().lxc(211, "web", "pve-01", true, "cores> 4");
    revert.step("configure", Operation.Configure.reverting(GuestType.LXC, 211, keys));
    revert.rights = delete.rights;
    assertThat(configured(revert, 211)).contains("missing VM.Config.CPU on /vms/211 to set cores");
  }

  @Test
  void aDeviceOfTheNodeIsForRootToTakeOutToo() {
    World world = world().vm(311, "gpu", "pve-01", false, "hostpci0: host=0000:01:00.0");
    take(world, GuestType.QEMU, 311, "hostpci0").rights = rights("/", ROLE);
    assertThat(configured(world, 311)).contains("only root may pass through a device");
  }

  @Test
  void aDiskWhoseOptionsAreNotKnownIsStillADisk() {
    World world = world().vm(311, "db", "pve-01", false, "scsi1: thin:vm-311-disk-1,unheard=1");
    take(world, GuestType.QEMU, 311, "scsi1").rights = without("VM.Config.Disk");
    assertThat(configured(world, 311)).contains("missing VM.Config.Disk on /vms/311 to set scsi1");
  }

  @ParameterizedTest
  @CsvSource({"unprivileged: 1, true", "unprivileged: 0, false", "cores: 1, false"})
  void nestingIsForRootWhereAContainerIsPrivileged(String line, boolean allowed) {
    World world = world().lxc(211, "web", "pve-01", false, "rootfs: thin:x", line);
    world.configure(211, "features=nesting=1").rights = rights("/", ROLE);
    assertThat(configured(world, 211).isEmpty()).isEqualTo(allowed);
  }

  private static String created(AccessRights rights, String... settings) {
    World world = world();
    world.on(
        "pve-01",
        "create",
        new Operation.Create(GuestType.LXC, 211, World.settings(settings)),
        ChangeEffect.NONE,
        0);
    world.rights = rights;
    return lacking(world, "211/create");
  }

  @Test
  void aNewContainerIsUnprivilegedUnlessItSaysOtherwise() {
    SortedSet<String> role = World.set(ROLE);
    role.add("Sys.Modify");
    AccessRights rights = rights("/", role.toArray(new String[0]));
    assertThat(created(rights, "features=nesting=1")).isEmpty();
    assertThat(created(rights, "features=nesting=1", "unprivileged=1")).isEmpty();
    assertThat(created(rights, "features=nesting=1", "unprivileged=0"))
        .contains("only root may change features of a privileged container");
  }

  @Test
  void aNewGuestMayDrawItsRightsFromItsPool() {
    var byPath = new TreeMap<String, SortedSet<String>>();
    byPath.put("/", World.set("VM.Audit", "Sys.Audit", "Datastore.Audit"));
    byPath.put("/pool/web", World.set("VM.Allocate", "VM.Config.CPU", "VM.Config.Options"));
    var rights = new AccessRights(false, byPath);
    assertThat(created(rights, "cores=2", "pool=web")).isEmpty();
    assertThat(created(rights, "cores=2")).contains("VM.Allocate", "VM.Config.CPU");
  }

  private static String copied(String card, @Nullable String target) {
    World world = world().node("pve-02", 100, 10).storage("far", "lvmthin", "images");
    world.only("far", "pve-02").vm(311, "golden", "pve-01", false, "net0: virtio," + card);
    var clone =
        new Operation.Clone(
            GuestType.QEMU, 400, 311, true, "copy", target, null, null, null, null, null);
    world.on("pve-01", "clone", clone, ChangeEffect.NONE, 0);
    world.rights = rights("/", "VM.Audit", "VM.Clone", "VM.Allocate");
    return said(world.review(), Rail.RIGHTS, "400/clone");
  }

  @Test
  void aCopyNeedsTheBridgesOfItsSourceAndSightOfTheStoragesWhereItGoes() {
    assertThat(copied("bridge=vmbr0,tag=7", "pve-02"))
        .contains("SDN.Use on /sdn/zones/localnetwork/vmbr0/7 to use the bridge")
        .contains("on /storage/far to see left-over volumes");
    assertThat(copied("bridge=vmbr0", null))
        .contains("SDN.Use on /sdn/zones/localnetwork/vmbr0 to use the bridge")
        .contains("on /storage/thin to see left-over volumes")
        .doesNotContain("/storage/far");
  }

  /** Proxmox hides objects that the user may not see. */
  @Test
  void whereNotAllCanBeSeenThatIsSaidBeforeWhatSeemsToBeMissing() {
    String sight = "blocked: missing VM.Audit on /vms to see which guests exist";
    World world = world();
    world.rights = rights("/nodes", "Sys.Audit");
    assertThat(said(world.review(), Rail.RIGHTS, null)).as("nothing seems missing").isEmpty();

    world.obstacles.add(new Obstacle(Subject.guest(GuestType.LXC, 211, ""), "it is not there"));
    assertThat(said(world.review(), Rail.RIGHTS, null)).startsWith(sight);
    world.rights = rights("/vms", "VM.Audit");
    assertThat(said(world.review(), Rail.RIGHTS, null)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "211, RUNNING, /nodes,   true",
    "211, ABSENT,  /nodes,   false",
    "310, RUNNING, /nodes,   false",
    "211, RUNNING, /vms/211, false"
  })
  void aDeclaredGuestThatMayOnlyBeHiddenIsNotTakenForMissing(
      int vmid, DesiredGuest.Power power, String seen, boolean said) {
    World world = world().declare(vmid, power);
    world.rights = rights(seen, "VM.Audit");
    assertThat(said(world.review(), Rail.RIGHTS, null)).as("only named guests").isEmpty();
    world.coverage = new Coverage(true, Map.of(ObjectKind.GUESTS, 1), List.of());
    assertThat(said(world.review(), Rail.RIGHTS, null).isEmpty()).isEqualTo(!said);
  }

  @Test
  void replacingARawDeviceIsNotToldToUseAMapping() {
    World world =
        world()
            .vm(311, "hub", "pve-01", false, "usb1: host=10c4:ea60")
            .configure(311, "usb1=mapping=stick");
    world.rights = rights("/", ROLE);
    assertThat(configured(world, 311)).contains("only root").doesNotContain("needs no root");
  }
}
