package pivm.engine.rails.move;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.rails.World;

/** Finds all guests that use another guest's volumes. */
class DependenciesTest {
  private final World world =
      new World()
          .node("pve-01", 100, 10)
          .storage("thin", "lvmthin", "images")
          .storage("rbd", "rbd");

  private void volume(String id, int owner, @Nullable String parent) {
    world.volume("pve-01", new Storage.Volume(id, "images", owner, 1, "raw", 0, parent, null));
  }

  private static VolumeUses.Use use(int vmid, String volume) {
    return new VolumeUses.Use(vmid, "vm " + vmid, "pve-01", "scsi0", "", volume);
  }

  @Test
  void linkedClonesAreFoundInStoragesConfigurationsAndSnapshots() {
    volume("thin:base-9000-disk-0", 9000, null);
    volume("thin:base-9000-disk-0/vm-310-disk-0", 310, null);
    volume("rbd:vm-311-disk-0", 311, "base-9000-disk-0@__base__");
    volume("thin:vm-312-disk-0", 312, null);
    volume("rbd:vm-313-disk-0", 313, "base-9-disk-0@__base__");
    world.vm(9000, "golden", "pve-01", false, "scsi0: thin:base-9000-disk-0", "template: 1");
    world.vm(320, "a", "pve-01", true, "scsi0: thin:base-9000-disk-0/vm-320-disk-0");
    world.vm(321, "b", "pve-01", true, "scsi0: thin:vm-321-disk-0");
    world.stranger(322, "c", "pve-01", true, 512);
    world.uses =
        new VolumeUses(
            List.of(
                use(330, "thin:base-9000-disk-0/vm-330-disk-0"), use(331, "thin:vm-331-disk-0")),
            List.of());
    assertThat(Dependencies.of(world.inventory()).linkedClones(9000))
        .containsExactly(310, 311, 320, 330);
  }

  @Test
  void whoUsesItsVolumesIsFoundWhereThatWasRead() {
    assertThat(Dependencies.of(world.inventory()).sharedVolumes(310)).isEmpty();
    VolumeUses.Use other = use(311, "thin:vm-310-disk-0");
    world.uses =
        new VolumeUses(
            List.of(use(310, "thin:vm-310-disk-0"), other, use(312, "thin:vm-312-disk-0")),
            List.of());
    assertThat(Dependencies.of(world.inventory()).sharedVolumes(310)).containsExactly(other);
  }
}
