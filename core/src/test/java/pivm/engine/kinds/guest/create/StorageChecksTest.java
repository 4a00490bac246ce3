package pivm.engine.kinds.guest.create;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.entry;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.volume;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.plan.Plan;

/** Checks of the storages and images for a new guest. */
class StorageChecksTest {
  private static final String TEMPLATE = "local:vztmpl/debian.tar.zst";
  private static final String OTHER = "local:vztmpl/alpine.tar.xz";

  private static String refused(PlanningWorld world, String type, String fields) {
    Plan plan = world.plan(entry(type, fields));
    return plan.obstacles().getFirst().subject() + ": " + refusal(plan);
  }

  private static PlanningWorld withImages() {
    return PlanningWorld.standard().storage("images", "dir", false, "iso");
  }

  @Test
  void aStorageThatMayNotHoldADiskIsNamedWithThoseThatMay() {
    assertThat(refused(withImages(), "vm", "'storage': 'images:8'"))
        .contains(
            "scsi0: storage 'images' doesn't allow VM disks (its content is iso)",
            "storages that allow them: ceph, local, local-lvm");
    assertThat(refused(withImages(), "lxc", "'storage': 'images:8'"))
        .contains("rootfs: storage 'images' doesn't allow container volumes");
    assertThat(refused(withImages(), "vm", "'options': {'ide3': 'none:iso/a.iso,media=cdrom'}"))
        .contains("ide3: the storage 'none' doesn't exist, or PIVM can't see it");
    Plan present =
        withImages().plan(entry("vm", "'options': {'ide3': 'images:iso/a.iso,media=cdrom'}"));
    assertThat(present.obstacles()).isEmpty();
  }

  @Test
  void ofStoragesThatMayItIsToldHowMuchRoomTheyHave() {
    PlanningWorld world =
        withImages().disabled("local").free("ceph", 3L << 30).free("local-lvm", 0L);
    assertThat(refused(world, "vm", "'storage': 'images:8'"))
        .endsWith("storages that allow them: ceph (3 GiB free), local-lvm (0 B free)");
    world.disabled("ceph").free("local-lvm", null);
    assertThat(refused(world, "vm", "'storage': 'images:8'"))
        .endsWith("storages that allow them: local-lvm");
    world.disabled("local-lvm");
    assertThat(refused(world, "vm", "'storage': 'images:8'"))
        .endsWith("no visible storage allows them");
  }

  @Test
  void aTemplateOnNoStorageIsNamedWithTheStoragesThereAre() {
    PlanningWorld world = new PlanningWorld().node("pve-01", 64);
    Plan none = world.plan(entry("lxc", "'storage': 'local-lvm:8'"));
    assertThat(none.obstacles())
        .anyMatch(one ->
            one.sentence().contains(TEMPLATE + ": the storage 'local'")
                && one.sentence().endsWith("the cluster has none that PIVM can see"));
    world.storage("local-lvm", "lvmthin", false, "rootdir");
    assertThat(refused(world, "lxc", "'storage': 'local-lvm:8'"))
        .endsWith("the cluster has local-lvm");
  }

  /**
   * @param read the nodes whose storage was listed; none of them has the template
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "pve-01        | 'node': 'pve-01' | true",
        "pve-02        | 'node': 'pve-01' | false",
        "pve-01 pve-02 | -                | true",
        "pve-01        | -                | false",
      })
  void aTemplateIsMissedOnlyWhereAllThatCouldHoldItWasRead(
      String read, @Nullable String node, boolean missed) {
    PlanningWorld world = PlanningWorld.standard().offline("pve-03");
    List.of(read.split(" ")).forEach(one -> world.holds(one, volume(OTHER)));
    String fields = "'storage': 'local-lvm:8'" + (node == null ? "" : ", " + node);
    List<String> said =
        world.plan(entry("lxc", fields)).obstacles().stream().map(one -> one.sentence()).toList();
    if (missed) {
      assertThat(said)
          .containsExactly(
              "lxc 310 db: template "
                  + TEMPLATE
                  + " doesn't exist"
                  + (node == null ? "" : " on pve-01")
                  + "; the storage holds "
                  + OTHER
                  + "; download it with 'pveam download local debian.tar.zst'");
    } else {
      assertThat(said).noneMatch(one -> one.contains("doesn't exist"));
    }
  }

  @Test
  void aTemplateThatOneNodeHoldsIsThere() {
    PlanningWorld world =
        PlanningWorld.standard().holds("pve-01", volume(OTHER)).holds("pve-02", volume(TEMPLATE));
    Plan plan = world.plan(entry("lxc", "'storage': 'local-lvm:8'"));
    assertThat(plan.obstacles()).isEmpty();
    assertThat(PlanningWorld.step(plan, "310/create").node()).isEqualTo("pve-02");
  }

  @Test
  void aStorageOfSomeNodesIsReadOnThem() {
    PlanningWorld world =
        PlanningWorld.standard()
            .storageOn("local", "dir", List.of("pve-01"), "vztmpl", "rootdir")
            .holds("pve-01", volume("local:iso/debian.iso"));
    assertThat(refused(world, "lxc", "'storage': 'local-lvm:8'"))
        .contains("doesn't exist; download it");
  }

  @Test
  void aSharedStorageIsReadOnce() {
    PlanningWorld world = PlanningWorld.standard().storage("nfs", "nfs", true, "iso", "images");
    String fields = "'template': 'nfs:iso/debian.iso', 'storage': 'local-lvm:8'";
    assertThat(world.plan(entry("vm", fields)).obstacles()).isEmpty();
    world.holds("pve-02", volume("nfs:iso/other.iso"));
    assertThat(refused(world, "vm", fields + ", 'node': 'pve-01'"))
        .isEqualTo(
            "vm 310 db: template nfs:iso/debian.iso doesn't exist; the storage holds"
                + " nfs:iso/other.iso; upload it to nfs");
    world.holds("pve-02", volume("nfs:iso/debian.iso"));
    assertThat(world.plan(entry("vm", fields + ", 'node': 'pve-01'")).obstacles()).isEmpty();
  }
}
