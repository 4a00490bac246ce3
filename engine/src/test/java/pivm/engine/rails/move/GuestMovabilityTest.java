package pivm.engine.rails.move;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.engine.rails.World.ours;
import static pivm.engine.rails.World.set;
import static pivm.engine.rails.World.snapshot;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.World;

/** Checks if a guest can be migrated, and its requirements for the target node. */
class GuestMovabilityTest {
  private final World world =
      new World()
          .node("pve-01", 100, 10)
          .node("pve-02", 100, 10)
          .node("pve-03", 100, 10)
          .storage("thin", "lvmthin", "images", "rootdir")
          .storage("nfs", "nfs", true, "images", "rootdir");

  private GuestMovability of(int vmid) {
    return GuestMovability.of(Objects.requireNonNull(world.guests.get(vmid)), world.inventory());
  }

  private NodePlacement.Requirements need(int vmid) {
    return GuestMovability.need(Objects.requireNonNull(world.guests.get(vmid)));
  }

  @Test
  void whatHoldsItIsJudgedByTheNodeThatItCouldMostEasilyGoTo() {
    world.vm(310, "db", "pve-01", true, "scsi0: nfs:310/vm-310-disk-0.qcow2");
    world.only("nfs", "pve-01", "pve-03");
    assertThat(of(310).obstacles()).isEmpty();

    world.offline("pve-03");
    assertThat(of(310).obstacles())
        .singleElement()
        .asString()
        .contains("pve-02 has no storage nfs");
    world.offline("pve-02");
    assertThat(of(310).obstacles()).as("where there is no other node").isEmpty();
  }

  @Test
  void pivmsOwnSnapshotIsTakenOutOfTheWayAndOthersHoldIt() {
    world.vm(310, "db", "pve-01", true, "scsi0: thin:vm-310-disk-0");
    world.snapshots(310, ours(), snapshot("mine", ""));
    assertThat(of(310).own()).containsExactly(OwnSnapshot.NAME);
    assertThat(of(310).obstacles())
        .containsExactly("its snapshot mine uses a volume that only exists on pve-01");

    world.snapshots(310, snapshot(OwnSnapshot.NAME, "made by hand"));
    assertThat(of(310).own()).isEmpty();
    assertThat(of(310).obstacles()).hasSize(1);
  }

  @Test
  void whatWasNotReadHoldsNothing() {
    world.stranger(900, "theirs", "pve-01", true, 512);
    assertThat(of(900)).isEqualTo(new GuestMovability(java.util.List.of(), java.util.List.of()));
    assertThat(need(900)).isEqualTo(new NodePlacement.Requirements(GIB / 2, set(), set(), set()));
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
    assertThat(need(210))
        .isEqualTo(
            new NodePlacement.Requirements(GIB, set("thin", "nfs"), set("vmbr0", "vmbr7"), set()));
  }
}
