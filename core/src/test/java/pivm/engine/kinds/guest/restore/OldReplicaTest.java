package pivm.engine.kinds.guest.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.StartValues;
import pivm.engine.model.operation.GuestAttachment;

/** A VM under HA, whose settings the user can't read, is restored on pve-01. */
class OldReplicaTest {
  private static OldReplica on(String target) {
    Inventory read =
        PlanningWorld.standard()
            .storage("tank", "zfspool", false, "images")
            .stoppedVm(
                310, "scsi0: tank:vm-310-disk-1,size=8G\nscsi1: tank:vm-310-disk-0,size=8G\n")
            .inventory();
    Cluster all = read.cluster();
    var hidden =
        new Cluster(
            all.name(),
            all.version(),
            all.quorate(),
            all.claims(),
            Reading.unreadable("forbidden"),
            all.pools(),
            false,
            all.members(),
            all.backups(),
            Map.of(310, true),
            all.replication(),
            StartValues.NONE);
    return new OldReplica(
        Objects.requireNonNull(read.guest(310)),
        new GuestAttachment(
            GuestAttachment.Kind.REPLICATION_JOB, "310-0", new TreeMap<>(Map.of("target", target))),
        new Carryover.Successor("pve-01", null, List.of("tank"), true, false, VolumeNaming.MIXED),
        List.of(),
        read.withCluster(hidden));
  }

  @Test
  void swappedDisksEndangerAFailover() {
    assertThat(on("pve-02").endangersFailover()).isTrue();
  }

  @Test
  void nobodyIsToldToDeleteVolumesOnTheGuestsOwnNode() {
    assertThat(on("pve-01").renewal(new AccessRights(false, new TreeMap<>()))).isNull();
    assertThat(on("pve-01").note(null)).contains("its own node").doesNotContain("pvesm");
  }
}
