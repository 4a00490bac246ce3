package pivm.engine.rails.move;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.engine.rails.World.ours;
import static pivm.engine.rails.World.set;
import static pivm.engine.rails.World.snapshot;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.World;
import pivm.simulator.SimulatedCluster;

/** Checks if a guest can be migrated, and its requirements for the target node. */
class MoveCheckTest {
  private final World world =
      new World()
          .node("pve-01", 100, 10)
          .node("pve-02", 100, 10)
          .node("pve-03", 100, 10)
          .storage("thin", "lvmthin", "images", "rootdir")
          .storage("nfs", "nfs", true, "images", "rootdir");

  private ObservedGuest guest(int vmid) {
    return Objects.requireNonNull(world.guests.get(vmid));
  }

  private MoveCheck of(int vmid) {
    return MoveCheck.of(world.inventory(), guest(vmid), "pve-02");
  }

  private @Nullable String anywhere(int vmid) {
    Inventory inventory = world.inventory();
    GuestGroups groups =
        new GuestRelations(new DesiredState(List.of()), List.of()).groupsIn(inventory);
    return new MoveTargets(inventory, world.policy, groups, false, Map.of()).obstacles(guest(vmid));
  }

  private NodePlacement.Requirements need(int vmid) {
    return NodePlacement.Requirements.like(guest(vmid), set());
  }

  @Test
  void whatHoldsItIsJudgedByTheNodeThatItCouldMostEasilyGoTo() {
    world.vm(310, "db", "pve-01", true, "scsi0: nfs:310/vm-310-disk-0.qcow2");
    world.only("nfs", "pve-01", "pve-03");
    assertThat(anywhere(310)).isNull();
    world.offline("pve-03");
    assertThat(anywhere(310)).contains("pve-02 has no storage nfs");
    world.offline("pve-02");
    assertThat(anywhere(310)).as("where there is no other node").isNull();
  }

  @Test
  void pivmsOwnSnapshotIsTakenOutOfTheWayAndOthersHoldIt() {
    world.vm(310, "db", "pve-01", true, "scsi0: thin:vm-310-disk-0");
    world.snapshots(310, ours(), snapshot("mine", ""));
    assertThat(of(310).ownSnapshots()).containsExactly(OwnSnapshot.NAME);
    assertThat(of(310).reasons())
        .isEqualTo(
            "its snapshot mine uses a volume that only exists on pve-01; remove it first: pivm snapshot 310 mine --delete");

    world.snapshots(310, snapshot(OwnSnapshot.NAME, "made by hand"));
    assertThat(of(310).ownSnapshots()).isEmpty();
    assertThat(of(310).obstacles()).hasSize(1);
  }

  @Test
  void whatWasNotReadHoldsNothing() {
    world.stranger(900, "theirs", "pve-01", true, 512);
    assertThat(of(900).possible()).isTrue();
    assertThat(of(900).doubts()).containsExactly("its configuration could not be read");
    assertThat(need(900).memory()).isEqualTo(GIB / 2);
    world.stranger(900, "theirs", "pve-01", true, 0);
    assertThat(need(900).memory()).isZero();
  }

  @Test
  void aVmNeedsWhatItHasNowAndAContainerWhatItStartsWith() {
    String[] config = {"memory: 2048", "memory> 4096"};
    world.vm(310, "db", "pve-01", true, config).lxc(210, "web", "pve-01", true, config);
    assertThat(need(310).memory()).isEqualTo(2 * GIB);
    assertThat(need(210).memory()).isEqualTo(4 * GIB);
  }

  @Test
  void itNeedsTheStoragesOfItsDisksAndItsBridges() {
    world.lxc(
        210,
        "web",
        "pve-01",
        true,
        "rootfs: thin:vm-210-disk-0",
        "mp0: nfs:210/vm-210-disk-1.raw,mp=/data",
        "mp1: /srv,mp=/srv",
        "net0: name=eth0,bridge=vmbr0",
        "net1: name=eth1,bridge=vmbr7",
        "net2: name=eth2");
    assertThat(need(210).needs().items())
        .extracting(StartNeeds.Item::name)
        .containsExactlyInAnyOrder("thin", "nfs", "/srv", "vmbr0", "vmbr7");
  }

  private static Snapshot holding(String name, String... settings) {
    return snapshot(name, "").withConfig(new TreeMap<>(SimulatedCluster.options(settings)));
  }

  @Test
  void onlyTheVolumesOfASnapshotDecideWhetherItMoves() {
    String disk = "nfs:310/vm-310-disk-0.qcow2";
    world.storage("spare", "dir", "images").only("spare", "pve-01");
    world.vm(310, "db", "pve-01", true, "scsi0: " + disk, "scsi1: thin:vm-310-disk-1");
    world.snapshots(310, holding("older", "scsi0", disk));
    assertThat(of(310).reasons()).isEmpty();
    world.snapshots(
        310, holding("ram", "scsi0", disk, "vmstate", "spare:310/vm-310-state-ram.raw"));
    assertThat(of(310).reasons()).contains("its snapshot ram");
  }

  @Test
  void leftoversInTheConfigurationHoldAGuest() {
    world.vm(
        310,
        "db",
        "pve-01",
        false,
        "unused0: gone:vm-310-disk-0",
        "ide2: nfs:iso/a.iso,media=cdrom");
    assertThat(of(310).reasons())
        .contains("gone, which no longer exists", "nfs doesn't allow the content type iso");
  }

  @Test
  void aDeviceInARawMountIsAWarning() {
    world.lxc(
        210, "media", "pve-01", true, "lxc: lxc.mount.entry: /dev/dri dev/dri none bind,optional");
    assertThat(of(210).possible()).isTrue();
    assertThat(of(210).doubts()).anyMatch(doubt -> doubt.contains("it needs /dev/dri"));
  }

  @Test
  void aChainOfVolumesKeepsSnapshotsFromMoving() {
    world.storage("files", "dir", "images");
    world.vm(310, "db", "pve-01", false, "scsi0: files:310/vm-310-disk-0.qcow2");
    world.snapshots(310, snapshot("mine", ""));
    assertThat(of(310).reasons()).isEmpty();

    Storage plain = Objects.requireNonNull(world.storages.get("files"));
    world.storages.put(
        "files",
        new Storage(
            plain.id(),
            plain.type(),
            plain.content(),
            false,
            true,
            plain.nodes(),
            plain.use(),
            plain.volumes(),
            new TreeMap<>(Map.of("snapshot-as-volume-chain", "1")),
            null));
    assertThat(of(310).reasons()).contains("its snapshot mine");
  }
}
