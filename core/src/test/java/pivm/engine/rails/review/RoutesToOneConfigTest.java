package pivm.engine.rails.review;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.proxmox.GuestType.QEMU;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.model.inventory.AddressFacts;
import pivm.engine.model.inventory.ClusterVotes;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.PathFacts;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.World;
import pivm.engine.rails.consequence.BootChanges;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.consequence.Consequences;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.config.GuestConfig;

/** Whichever way a guest reaches a configuration, the plan names the same consequences. */
class RoutesToOneConfigTest {
  private static final int VMID = 310;
  private static final int TEMPLATE = 900;
  private static final String USUAL =
      "name=db memory=1024 boot=order=scsi0 net0=virtio,bridge=vmbr0 scsi0=ceph:vm-310-disk-0,size=8G";

  private static final PathFacts PATHS =
      new PathFacts(
          Map.of(
              new PathFacts.Place("pve-1", "/dev/gone"),
              new NodePath(NodePath.Type.MISSING),
              new PathFacts.Place("pve-1", "/dev/parport9"),
              new NodePath(NodePath.Type.MISSING),
              new PathFacts.Place("pve-1", "/dev/ttyUSB9"),
              new NodePath(NodePath.Type.MISSING),
              new PathFacts.Place("pve-1", "/dev/there"),
              new NodePath(NodePath.Type.DEVICE)),
          Map.of());

  enum Route {
    EDIT,
    CLONE,
    ROLLBACK,
    RESTORE,
    RECREATION
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          # tie      | before                               | after                                            | topic        | finding
          ha         |                                      | scsi0=thin:vm-310-disk-0,size=8G                 | NODE_FAILURE | would no longer come back if pve-1 fails
          ha         | scsi0=thin:vm-310-disk-0,size=8G     |                                                  | NODE_FAILURE | would now come back
          ha         |                                      | startup=order=1                                  | START        | start order has no effect
          none       |                                      | net0=virtio,bridge=vmbr9                         | START        | can no longer start: pve-1 has no bridge vmbr9
          none       |                                      | cores=64                                         | START        | it has 64 CPUs
          none       | net0=virtio,bridge=vmbr9             |                                                  | START        | can start again
          none       | scsi1=/dev/gone,backup=0             | scsi1=/dev/there,backup=0                        | START        | can start again
          none       |                                      | serial0=/dev/ttyUSB9                             | START        | /dev/ttyUSB9 doesn't exist on pve-1
          none       |                                      | parallel0=/dev/parport9                          | START        | /dev/parport9 doesn't exist on pve-1
          none       |                                      | ostype=win11                                     | BOOT         | doesn't boot on the CPU type kvm64
          none       |                                      | boot=order=ide2                                  | BOOT         | lacks the system disk scsi0
          none       | scsi1=ceph:vm-310-disk-1,backup=0    | scsi1=ceph:vm-310-disk-1,size=8G                 | BACKUP_DISKS | scsi1 is now included
          replicated | scsi0=zfs:vm-310-disk-0,size=8G      | scsi0=zfs:vm-310-disk-0,replicate=0,size=8G      | REPLICATION  | scsi0 is no longer replicated to pve-2
          replicated | scsi0=zfs:vm-310-disk-0,size=8G      | scsi0=tank:vm-310-disk-0,size=8G                 | REPLICATION  | pve-2 has no storage tank
          """)
  void allRoutesNameTheSameConsequences(
      String tie,
      @Nullable String before,
      @Nullable String after,
      Consequence.Topic topic,
      String finding) {
    List<Consequence> ofEdit = consequences(Route.EDIT, tie, before, after);

    assertThat(ofEdit).anyMatch(one -> one.topic() == topic && one.finding().contains(finding));
    for (Route route : Route.values()) {
      assertThat(consequences(route, tie, before, after)).as("%s", route).isEqualTo(ofEdit);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theSameConfigurationHasNoConsequences(Route route) {
    assertThat(consequences(route, "ha", null, null)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"RESTORE", "ROLLBACK"})
  void aLostFailoverIsNamedAlthoughTheGuestIsLeftStopped(Route route) {
    SortedMap<String, String> local = config("scsi0=thin:vm-310-disk-0,size=8G");
    World world = world(route, "ha", config(null), local);

    assertThat(new Consequences(inventory(world, "ha", local), world.steps, World.NOW).all())
        .extracting(Consequence::topic)
        .containsExactly(Consequence.Topic.NODE_FAILURE);
  }

  @Test
  void theChosenStorageCountsAndJoinsTheOneQuestionOfTheRestore() {
    World world = world(Route.RESTORE, "ha", config(null), config(null)).preflight(VMID);
    world.steps.add(world.steps.removeLast().with(restore("storage=thin")));

    ReviewedPlan reviewed = review(world, "ha", config(null));

    assertThat(reviewed.verdicts()).noneMatch(Verdict::isBlocked);
    assertThat(reviewed.openConfirmations())
        .singleElement()
        .asString()
        .contains("restore from a backup", "down if pve-1 fails");
  }

  @Test
  void aLiveRestoreIsCheckedLikeAStart() {
    World world = world(Route.RESTORE, "none", config(null), config(null)).preflight(VMID);
    world.steps.add(world.steps.removeLast().with(restore("live-restore=1")));

    ReviewedPlan reviewed = review(world, "none", config("net0=virtio,bridge=vmbr9"));

    assertThat(reviewed.runnable()).isEmpty();
    assertThat(World.said(reviewed, Rail.PLAN, "310/restore"))
        .contains("has no bridge vmbr9", "leave out --live");
  }

  /** Each storage has 500 GiB free. A rollback makes no volumes. */
  @ParameterizedTest
  @CsvSource({"thick, 400, false", "thick, 600, true", "thin, 600, false", "zfs, 600, false"})
  void allRoutesNeedTheSameSpaceForANewDisk(String storage, int gib, boolean blocked) {
    for (Route route : EnumSet.complementOf(EnumSet.of(Route.ROLLBACK))) {
      boolean copied = route == Route.CLONE || route == Route.RESTORE;
      var after =
          config("scsi1=" + storage + (copied ? ":vm-310-disk-1,size=" + gib + "G" : ":" + gib));
      World world = world(route, "none", config(null), after).preflight(VMID);

      assertThat(review(world, "none", after).verdicts())
          .as("%s", route)
          .filteredOn(Verdict::isBlocked)
          .extracting(Verdict::rail)
          .filteredOn(Rail.SPACE::equals)
          .hasSize(blocked ? 1 : 0);
    }
  }

  @ParameterizedTest
  @CsvSource({"thin, blocked.*empty blocks.*leave out --live.*", "zfs, ''"})
  void aLiveRestoreFillsAThinDiskLikeALiveMove(String storage, String verdict) {
    World world = world(Route.RESTORE, "none", config(null), config(null)).preflight(VMID);
    world.steps.add(world.steps.removeLast().with(restore("live-restore=1")));

    ReviewedPlan reviewed =
        review(world, "none", config("scsi0=" + storage + ":vm-310-disk-0,size=600G"));

    assertThat(World.said(reviewed, Rail.SPACE, "310/restore")).matches(verdict);
  }

  @ParameterizedTest
  @EnumSource(names = {"RESTORE", "RECREATION"})
  void aLiveRestoreDoesNotCountOnDataThatNobodyMeasured(Route route) {
    String disk = "thin:vm-310-disk-0";
    var config = config("scsi0=" + disk + ",size=600G");
    World world = world(route, "none", config, config).preflight(VMID);
    world.volume("pve-1", new Storage.Volume(disk, "images", VMID, 600L << 30, "raw", 0));
    world.steps.add(world.steps.removeLast().with(restore("live-restore=1")));

    assertThat(World.said(review(world, "none", config), Rail.SPACE, world.steps.getLast().id()))
        .matches("blocked.*leave out --live.*");
  }

  @ParameterizedTest
  @EnumSource
  void noRouteStartsAGuestWhosePathIsGone(Route route) {
    var after = config("serial0=/dev/gone" + (route == Route.RECREATION ? " scsi0=ceph:8" : ""));
    World world = world(route, "none", config(null), after).preflight(VMID);
    world.step("start", new Operation.Start(QEMU, VMID), world.steps.getLast().id());

    ReviewedPlan reviewed = review(world, "none", after);

    assertThat(World.ids(reviewed.runnable())).doesNotContain("310/start");
    assertThat(reviewed.verdicts())
        .filteredOn(Verdict::isBlocked)
        .asString()
        .contains("/dev/gone doesn't exist on pve-1");
  }

  private static ReviewedPlan review(World world, String tie, SortedMap<String, String> saved) {
    ReviewRequest plain = world.request();
    return Rails.review(
        ReviewRequest.of(
                plain.plan(),
                inventory(world, tie, saved),
                plain.desired(),
                world.policy,
                world.actor,
                World.NOW)
            .withPreflights(world.preflights));
  }

  private static List<Consequence> consequences(
      Route route, String tie, @Nullable String before, @Nullable String after) {
    World world = world(route, tie, config(before), config(after));
    world.step("start", new Operation.Start(QEMU, VMID));
    Inventory read = inventory(world, tie, config(after));
    var consequences = new Consequences(read, world.steps, World.NOW);
    var boot =
        new BootChanges(
            read, consequences.after(), world.steps, world.request().desired(), Set.of());
    return Stream.concat(consequences.all().stream(), boot.all().stream()).toList();
  }

  private static SortedMap<String, String> config(@Nullable String more) {
    return Setting.values(World.settings((USUAL + (more == null ? "" : " " + more)).split(" ")));
  }

  /** Returns a cluster with the steps that stop the guest and give it the new configuration. */
  private static World world(
      Route route, String tie, SortedMap<String, String> before, SortedMap<String, String> after) {
    World world =
        new World()
            .node("pve-1", 64, 4)
            .node("pve-2", 64, 4)
            .node("pve-3", 64, 4)
            .storage("ceph", "rbd", true, "images")
            .storage("thin", "lvmthin", "images")
            .storage("thick", "lvm", "images")
            .storage("zfs", "zfspool", "images")
            .storage("tank", "zfspool", "images")
            .only("tank", "pve-1")
            .storage("nas", "nfs", true, "backup")
            .vm(VMID, "db", "pve-1", true)
            .replace(VMID, one -> one.withConfig(GuestConfig.of(QEMU, before)))
            .step("shutdown", new Operation.Shutdown(QEMU, VMID, 60));
    var settings = new TreeMap<String, Setting>();
    after.forEach((key, value) -> settings.put(key, Setting.of(value)));
    return switch (route) {
      case EDIT ->
          world.step("configure", new Operation.Configure(QEMU, VMID, settings, World.set()));
      case ROLLBACK ->
          world
              .snapshots(VMID, World.snapshot("then", "").withConfig(after))
              .step("rollback", new Operation.Rollback(QEMU, VMID, "then"));
      case RESTORE -> world.step("restore", restore());
      case RECREATION -> replaced(world, tie, new Operation.Create(QEMU, VMID, settings));
      case CLONE ->
          replaced(
              world
                  .vm(TEMPLATE, "base", "pve-1", false)
                  .replace(TEMPLATE, one -> one.withConfig(GuestConfig.of(QEMU, after))),
              tie,
              new Operation.Clone(
                  QEMU, VMID, TEMPLATE, true, "db", null, null, null, null, null, null));
    };
  }

  private static Operation restore(String... more) {
    var parameters = World.settings(more);
    parameters.putAll(
        World.settings("force=1", "archive=nas:backup/vzdump-qemu-310-2026_01_01-00_00_00.vma"));
    return new Operation.Create(QEMU, VMID, parameters);
  }

  private static World replaced(World world, String tie, Operation creation) {
    world.step("destroy", new Operation.Destroy(QEMU, VMID, true)).step("create", creation);
    return tie.equals("ha") ? world.step("keep-ha", joinHa()) : world;
  }

  private static Operation joinHa() {
    return new ReattachOperation.Reattach(
        QEMU,
        VMID,
        List.of(new GuestAttachment(GuestAttachment.Kind.HA_RESOURCE, "vm:310", new TreeMap<>())));
  }

  private static Inventory inventory(World world, String tie, SortedMap<String, String> saved) {
    Inventory read = world.inventory();
    var votes =
        new ClusterVotes(true, new TreeMap<>(Map.of("pve-1", 1, "pve-2", 1, "pve-3", 1)), 0, false);
    var manager =
        new HaManager("pve-2", true, false, false, false, World.set(), World.set(), Set.of());
    var job = new ReplicationJob("310-0", VMID, "pve-2", true, false, null);
    read =
        read.withHosting(read.hosting().withVotes(votes).withHa(manager).withPaths(PATHS))
            .withCluster(
                read.cluster().withReplication(tie.equals("replicated") ? List.of(job) : List.of()))
            .withObjects(
                read.objects()
                    .withAddresses(
                        new AddressFacts(
                            new TreeMap<>(),
                            Map.of(),
                            new TreeMap<>(),
                            Map.of(VMID, GuestConfig.of(QEMU, saved)))));
    return tie.equals("ha")
        ? PredictedState.after(read, List.of(world.steps.getFirst().with(joinHa())), World.NOW)
        : read;
  }
}
