package pivm.engine.model.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.PathFacts;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.Provision.State;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.review.Rails;
import pivm.proxmox.GuestType;

/** Guests wait for what the plan's other objects provide on their node, and for nothing else. */
class PrerequisitesTest {
  private static final String NODE = "pve-01";
  private static final String SYSTEM = "node-system/pve-01/apply";
  private static final String PHOTOS = "mp0: /mnt/photos,mp=/photos";

  private final World world =
      new World().node(NODE, 64, 4).storage("local", "zfspool", "rootdir", "images");
  private Inventory inventory = world.inventory();

  PrerequisitesTest() {
    world.steps.add(
        new Step(
            SYSTEM,
            new TreeSet<>(),
            new SystemChange(NODE, List.of()),
            NODE,
            ChangeEffect.NONE,
            0,
            new TreeSet<>()));
  }

  private void missing(String path) {
    var found = Map.of(new PathFacts.Place(NODE, path), new NodePath(NodePath.Type.MISSING));
    inventory =
        inventory.withHosting(inventory.hosting().withPaths(new PathFacts(found, Map.of())));
  }

  private void create(String setting) {
    world.step("create", new Operation.Create(GuestType.LXC, 210, World.settings(setting)));
  }

  /** Returns the guest's first step. */
  private Step join(String node, String path, State state) {
    Inventory seen = world.inventory().withHosting(inventory.hosting());
    var provision =
        new Provision(
            new Address(Address.PATHS, node, path),
            Subject.of("node mount", "photos"),
            state == State.BLOCKED ? null : SYSTEM,
            state);
    List<Step> joined =
        Prerequisites.joined(
            List.copyOf(world.steps),
            List.of(provision),
            own -> new GuestPlanner().needsOf(own, seen),
            seen,
            new DesiredState(List.of()));
    world.steps.clear();
    world.steps.addAll(joined);
    return joined.get(1);
  }

  @ParameterizedTest
  @CsvSource({
    "pve-01, /mnt/photos,        true,  true",
    "pve-01, /mnt/photos/2026,   true,  true",
    "pve-01, /mnt/*,             true,  true",
    "pve-01, '',                 true,  true",
    "'',     /mnt/photos,        true,  true",
    // A new folder is empty.
    "pve-01, /mnt,               true,  false",
    "pve-01, /mnt/photo/*,       false, false",
    "pve-02, /mnt/photos,        false, false"
  })
  void aNewBindMountWaitsForItsPath(String node, String path, boolean waits, boolean excused) {
    missing("/mnt/photos/");
    create("mp0=/mnt/photos/,mp=/photos");

    assertThat(join(node, path, State.MADE).after().contains(SYSTEM)).isEqualTo(waits);
    assertThat(Prerequisites.provided(inventory, world.steps).hosting().paths().found().isEmpty())
        .isEqualTo(excused);
  }

  @Test
  void aGuestIsNotShutDownBeforeItsFolderIsThereNorInTheHopeOfAScript() {
    world.lxc(210, "web", NODE, true, "memory: 512");
    world.step("shutdown", new Operation.Shutdown(GuestType.LXC, 210, 60));
    world.configure(210, "mp0=/mnt/photos,mp=/photos");

    Step shutdown = join(NODE, "", State.MADE);

    assertThat(shutdown.after()).contains(SYSTEM);
    assertThat(shutdown.reliance().provided()).isEmpty();
  }

  @Test
  void anUnapprovedScriptDoesNotKeepAnExistingGuestOffButAnApprovedOneGoesFirst() {
    world.lxc(210, "web", NODE, false, PHOTOS);
    world.step("start", new Operation.Start(GuestType.LXC, 210));

    Step start = join(NODE, "", State.MADE);

    assertThat(start.after()).isEmpty();
    assertThat(start.stage()).isGreaterThan(world.steps.getFirst().stage());
  }

  @Test
  void aBlockedMountKeepsItsGuestOffAndSaysSo() {
    world.lxc(210, "web", NODE, false, PHOTOS);
    world.step("start", new Operation.Start(GuestType.LXC, 210));

    join(NODE, "/mnt/photos/*", State.BLOCKED);

    assertThat(World.said(world.review(), Rail.PLAN, "210/start"))
        .startsWith("blocked")
        .contains("depends on node mount photos, which is blocked");
  }

  @ParameterizedTest
  @CsvSource({"/dev/nvidia0, true", "/dev/other, false"})
  void onlyAMissingDeviceWaitsForAReboot(String lacking, boolean waits) {
    missing(lacking);
    create("dev0=/dev/nvidia0");

    assertThat(join(NODE, "", State.AFTER_REBOOT).reliance().unmet() != null).isEqualTo(waits);
  }

  @ParameterizedTest
  @CsvSource({
    "vfio_pci, options=ids=10de:1b81, true",
    "nouveau, blacklist=1, true",
    "kvm_intel, options=nested=1, false"
  })
  void onlySomeModulesMatterToPassthrough(String module, String field, boolean matters) {
    var change =
        new ObjectDifference(
            NODE + "/" + module,
            ChangeAction.CREATE,
            new TreeMap<>(),
            new TreeMap<>(World.settings(field)));

    assertThat(
            SystemRows.MODULES
                .rules()
                .provides(change)
                .contains(new Address(Address.PCI_DEVICES, NODE, "")))
        .isEqualTo(matters);
  }

  @Test
  void aProviderThatWaitsForTheGuestIsNotWaitedFor() {
    create("mp0=/mnt/photos,mp=/photos");
    world.steps.set(0, world.steps.getFirst().requiring(Set.of("210/create")));

    assertThat(join(NODE, "/mnt/photos", State.MADE).after()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"BLOCKED, true", "MADE, false"})
  void aNamedObjectOnlyAddsAWaitIfItIsBlocked(State state, boolean waits) {
    create("rootfs=vms:4");
    Address storage = Address.of("storages", "vms");
    var provision =
        new Provision(storage, Subject.of("storage", "vms"), waits ? null : SYSTEM, state);
    Step guest =
        Prerequisites.joined(
                List.copyOf(world.steps),
                List.of(provision),
                own ->
                    own.getFirst().onGuest()
                        ? List.of(new Provision.Need(storage, Provision.Use.NAMED))
                        : List.of(),
                inventory,
                new DesiredState(List.of()))
            .getLast();
    assertThat(guest.reliance().unmet()).isEqualTo(waits ? provision : null);
    assertThat(guest.after()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"AFTER_REBOOT, true", "BLOCKED, false"})
  void aGuestThatOnlyWaitsForARebootKeepsItsWarnings(State state, boolean warns) {
    missing("/dev/sdb");
    world.step(
        "create",
        new Operation.Create(
            GuestType.QEMU, 210, World.settings("scsi0=/dev/sdb", "boot=order=scsi5")));
    List<Consequence> atOnce = consequences();
    assertThat(atOnce).isNotEmpty().allMatch(Consequence::worse);

    assertThat(join(NODE, "", state).reliance().unmet()).isNotNull();
    assertThat(consequences()).isEqualTo(warns ? atOnce : List.of());
  }

  private List<Consequence> consequences() {
    return Rails.review(world.request().with(draft -> draft.shells = World.set(NODE)))
        .consequences();
  }
}
