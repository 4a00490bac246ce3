package pivm.engine.kinds.guest.create;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;

/** The default storage of new guests. */
class DefaultStorageTest {

  private static List<String> suggested(PlanningWorld world) {
    return DefaultStorage.suggestions(world.inventory());
  }

  @Test
  void storagesThatCanHaveSnapshotsAreSuggestedTheMostUsefulFirst() {
    PlanningWorld world =
        PlanningWorld.standard()
            .storage("pool-a", "zfspool", false, "images", "rootdir")
            .storage("pool-b", "btrfs", false, "images", "rootdir")
            .storageOn("any", "zfspool", List.of("pve-01"), "images", "rootdir")
            .storage("vms", "lvmthin", true, "images")
            .free("pool-a", 1L)
            .free("pool-b", 2L);
    assertThat(suggested(world)).containsExactly("ceph", "pool-b", "pool-a", "local-lvm", "any");
    assertThat(suggested(world.disabled("ceph"))).startsWith("pool-b");
    assertThat(suggested(world.free("pool-b", null))).startsWith("pool-a", "local-lvm", "pool-b");
  }

  @Test
  void anyThatMayHoldADiskIsPossible() {
    PlanningWorld world =
        PlanningWorld.standard()
            .storage("images", "dir", false, "iso")
            .storage("vms", "dir", false, "images")
            .disabled("ceph");
    assertThat(DefaultStorage.possible(world.inventory()))
        .containsExactly("local", "local-lvm", "vms");
  }
}
