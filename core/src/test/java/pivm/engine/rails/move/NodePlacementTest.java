package pivm.engine.rails.move;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.engine.rails.World.set;

import java.time.Instant;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.load.LoadFigure;
import pivm.engine.model.load.Shortage;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.World;
import pivm.proxmox.GuestType;

class NodePlacementTest {
  private static final String TEMPLATE = "local:vztmpl/debian-13.tar.zst";

  private static World world() {
    World world =
        new World()
            .node("pve-01", 100, 60)
            .node("pve-02", 100, 30)
            .node("pve-03", 100, 10)
            .storage("local", "dir", "rootdir", "vztmpl")
            .storage("fast", "zfspool", "rootdir");
    for (String node : world.nodes.keySet()) {
      world.volume(node, new Storage.Volume(TEMPLATE, "vztmpl", null, 1, "tzst", 0));
    }
    return world;
  }

  private static NodePlacement.Requirements need(long memory) {
    return requirements(memory, set("fast"), set("vmbr0"), set(TEMPLATE));
  }

  private static NodePlacement.Choice choose(World world, NodePlacement.Requirements need) {
    return NodePlacement.choose(need, world.inventory(), world.policy, new TreeMap<>());
  }

  @Test
  void theNodeWithTheMostHeadroomAfterwardsIsChosenAndSaysWhy() {
    assertThat(choose(world(), need(9 * GIB)))
        .isEqualTo(new NodePlacement.Chosen("pve-03", "most headroom: 81 % free after"));
  }

  @Test
  void whatThePlanHasPlacedAlreadyCounts() {
    var promised = new TreeMap<String, Long>();
    promised.put("pve-03", 50 * GIB);
    assertThat(
            NodePlacement.choose(need(GIB), world().inventory(), RailPolicy.defaults(), promised))
        .isEqualTo(new NodePlacement.Chosen("pve-02", "most headroom: 69 % free after"));
  }

  @Test
  void newGuestsAreSpreadOverTheNodesThatFit() {
    var made = new TreeMap<String, Integer>();
    for (int i = 0; i < 6; i++) {
      var planned = new NodePlacement.Allocations(new TreeMap<>(), made);
      NodePlacement.Choice choice =
          NodePlacement.choose(need(GIB), world().inventory(), RailPolicy.defaults(), planned);
      assertThat(choice).isInstanceOf(NodePlacement.Chosen.class);
      made.merge(((NodePlacement.Chosen) choice).node(), 1, Integer::sum);
    }
    assertThat(made.values()).containsOnly(6 / made.size());
    assertThat(made).hasSizeGreaterThan(1);
  }

  @Test
  void aNodeWithoutTheTemplateIsPassedOver() {
    World world = world();
    world.storages.computeIfPresent(
        "local",
        (_, storage) -> {
          var volumes = new TreeMap<>(storage.volumes());
          volumes.put("pve-03", new TreeMap<>());
          return storage.withVolumes(volumes);
        });
    assertThat(choose(world, need(GIB)))
        .isEqualTo(new NodePlacement.Chosen("pve-02", "most headroom: 69 % free after"));
  }

  @Test
  void everyNodeThatWillNotDoIsNamedWithItsReason() {
    World world = world().offline("pve-03");
    NodePlacement.Requirements need =
        requirements(30 * GIB, set("nowhere"), set("vmbr7"), set(TEMPLATE));
    assertThat(choose(world, need))
        .isInstanceOfSatisfying(
            NodePlacement.NoneSuitable.class,
            none ->
                assertThat(none.reason())
                    .contains("pve-01 has no storage nowhere")
                    .contains("pve-03 is offline"));
    NodePlacement.Requirements bridge = requirements(GIB, set("fast"), set("vmbr7"), set(TEMPLATE));
    assertThat(choose(world, bridge))
        .isInstanceOfSatisfying(
            NodePlacement.NoneSuitable.class,
            none -> assertThat(none.reason()).contains("pve-02 has no bridge vmbr7"));
    assertThat(choose(world, need(60 * GIB)))
        .isInstanceOfSatisfying(
            NodePlacement.NoneSuitable.class,
            none -> assertThat(none.reason()).contains("pve-02 would have only 10 % free"));
  }

  @Test
  void aGuestThatIsNotToRunNeedsNoMemory() {
    World world = new World().node("pve-01", 100, 95).storage("fast", "zfspool", "rootdir");
    NodePlacement.Requirements need = requirements(0, set("fast"), set(), set());
    assertThat(choose(world, need))
        .isEqualTo(new NodePlacement.Chosen("pve-01", "the only node that fits: 5 % free after"));
  }

  private static World without(World world, String storage, String... nodes) {
    world.storages.computeIfPresent(
        storage,
        (_, one) -> {
          var volumes = new TreeMap<>(one.volumes());
          for (String node : nodes) {
            volumes.put(node, new TreeMap<>());
          }
          return one.withVolumes(volumes);
        });
    return world;
  }

  @Test
  void whereNoNodeHasTheTemplateThatIsSaid() {
    World world = without(world(), "local", "pve-01", "pve-02", "pve-03");
    assertThat(choose(world, need(GIB)))
        .isInstanceOfSatisfying(
            NodePlacement.NoneSuitable.class,
            none -> assertThat(none.reason()).contains("pve-02 has no " + TEMPLATE));
    var elsewhere = requirements(GIB, set(), set(), set("nowhere:vztmpl/a.tar"));
    assertThat(choose(world(), elsewhere))
        .isInstanceOfSatisfying(
            NodePlacement.NoneSuitable.class,
            none -> assertThat(none.reason()).contains("pve-02 has no nowhere:vztmpl/a.tar"));
  }

  @Test
  void aTemplateOnSharedStorageIsThereForAllNodes() {
    World world = world().storage("nfs", "nfs", true, "vztmpl");
    String shared = "nfs:vztmpl/a.tar";
    var need = requirements(GIB, set(), set(), set(shared));
    assertThat(choose(world, need)).isInstanceOf(NodePlacement.NoneSuitable.class);
    world.volume("pve-01", new Storage.Volume(shared, "vztmpl", null, 1, "tar", 0));
    assertThat(choose(world, need))
        .isEqualTo(new NodePlacement.Chosen("pve-03", "most headroom: 89 % free after"));
  }

  @Test
  void aNodeWhereTheStorageIsNotActiveIsPassedOver() {
    World world = world();
    world.storages.computeIfPresent(
        "fast",
        (_, storage) -> {
          var use = new TreeMap<>(storage.use());
          use.put("pve-03", new Storage.Use(false, null, null));
          use.remove("pve-02");
          return storage.withUse(use);
        });
    assertThat(choose(world, need(GIB)))
        .as("what was not read is no evidence against a node")
        .isEqualTo(new NodePlacement.Chosen("pve-02", "most headroom: 69 % free after"));
    assertThat(choose(world.only("fast", "pve-01"), need(GIB)))
        .isEqualTo(new NodePlacement.Chosen("pve-01", "the only node that fits: 39 % free after"));
  }

  private static World struggling(String... nodes) {
    World world = world();
    var waits = new Shortage(LoadFigure.CPU_WAIT, 0.4, Instant.EPOCH, null, false);
    for (String name : nodes) {
      world.nodes.computeIfPresent(name, (_, node) -> node.withShortage(waits));
    }
    return world;
  }

  @Test
  void aNodeThatStrugglesIsOnlyChosenIfNoOtherFits() {
    assertThat(choose(struggling("pve-03"), need(GIB)))
        .isEqualTo(
            new NodePlacement.Chosen(
                "pve-02", "most headroom: 69 % free after; avoids pve-03 (heavy load)"));
    assertThat(choose(struggling("pve-03"), need(60 * GIB)))
        .isEqualTo(
            new NodePlacement.Chosen(
                "pve-03",
                "the only node that fits: 30 % free after; the node is under heavy load"));
  }

  @Test
  void aNodeThatStrugglesIsUsedToKeepGuestsApartOnlyIfOneOtherIsLeft() {
    var planned = new NodePlacement.Allocations(Map.of(), Map.of("pve-01", 1, "pve-02", 1));
    assertThat(
            NodePlacement.choose(
                need(GIB), struggling("pve-03").inventory(), RailPolicy.defaults(), planned))
        .extracting("node")
        .isEqualTo("pve-02");
    assertThat(
            NodePlacement.choose(
                need(GIB),
                struggling("pve-02", "pve-03").inventory(),
                RailPolicy.defaults(),
                planned))
        .extracting("node")
        .isEqualTo("pve-03");
  }

  private static NodePlacement.Requirements requirements(
      long memory,
      SortedSet<String> storages,
      SortedSet<String> bridges,
      SortedSet<String> volumes) {
    var values = new TreeMap<String, String>();
    storages.forEach(id -> values.put("mp" + values.size(), id + ":8,mp=/data"));
    bridges.forEach(name -> values.put("net" + values.size(), "name=eth0,bridge=" + name));
    return new NodePlacement.Requirements(memory, StartNeeds.of(GuestType.LXC, values), volumes);
  }
}
