package pivm.cli.guests;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.StorageScene;
import pivm.engine.testing.Seeds;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Volume;

/**
 * On untidy clusters, {@code clean} offers the planted leftovers, and nothing that is needed. The
 * judge only looks at the simulator's state.
 */
@Tag("random")
class CleanPropertyTest extends StorageScene {
  private static final List<String> NODES = List.of("pve-1", "pve-2", "pve-3");
  private static final List<String> LOCAL = List.of("local-lvm", "tank");
  private static final int VOLUMES = 60;

  private final Set<String> planted = new TreeSet<>();
  private Random random = new Random(0);
  private int number = 10;

  static LongStream seeds() {
    long first = Seeds.or(1);
    return LongStream.range(first, first + 8);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void itOffersAllLeftoversAndNothingThatIsNeeded(long seed) {
    random = new Random(seed);
    generate();

    Result plan = pivm.run("clean", "--dry-run", "--json");
    Json.Obj form = JsonText.read(plan.out()).asObject();
    var offered = new TreeSet<String>();
    for (Json.Obj item : form.get("leftovers").asObject().get("items").objects()) {
      offered.add(item.text("name", "") + "@" + item.text("node", ""));
    }

    Set<String> needed = simulation.cluster().with(CleanPropertyTest::needed);
    assertThat(offered).as("seed " + seed).containsAll(planted).doesNotContainAnyElementsOf(needed);
    assertThat(form.get("steps").objects()).as("seed " + seed).hasSameSizeAs(offered);
  }

  private void generate() {
    simulation
        .cluster()
        .change(all -> {
          long size = 100L << 40;
          all.storages().define("tank", "zfspool", Map.of("pool", "tank"), size);
          all.storages().define("tank-too", "zfspool", Map.of("pool", "tank"), size);
        });
    for (int vmid = 200; vmid < 206; vmid++) {
      String node = any(NODES);
      String config = "name: vm%d\nscsi0: tank:vm-%1$d-disk-0,size=1G\n".formatted(vmid);
      simulation.cluster().addGuest(Kind.QEMU, vmid, node, config, false);
      if (random.nextBoolean()) {
        simulation.cluster().replicate(vmid, other(node));
      }
    }
    simulation
        .cluster()
        .change(all -> {
          for (int i = 0; i < VOLUMES; i++) {
            plant(all);
          }
          all.changed();
        });
  }

  private void plant(Cluster all) {
    Guest guest = requireNonNull(all.findGuest(random.nextInt(200, 206)));
    GuestConfig config = guest.config();
    String node = guest.node();
    String key = "scsi" + random.nextInt(1, 31);
    if (config.has(key) || config.pending().containsKey(key)) {
      return;
    }
    boolean shared = random.nextInt(4) == 0;
    Storage storage = all.storages().get(shared ? "files" : any(LOCAL));
    int owner = random.nextBoolean() ? guest.vmid() : any(List.of(101, 103, 900, 901));
    switch (random.nextInt(12)) {
      case 0 -> config.put(key, disk(all, storage, node, owner).id());
      case 1 -> config.putPending(key, disk(all, storage, node, owner).id());
      case 2 -> snapshot(config, key, disk(all, storage, node, owner).id());
      case 3 -> {
        String id = disk(all, storage, node, guest.vmid()).id();
        config.put("unused" + number, id);
        snapshot(config, key, id);
      }
      case 4 -> snapshot(config, "vmstate", put(all, storage, node, owner, "vm-%d-state-s%d").id());
      case 5 -> config.put(key, storage.pathOf(disk(all, storage, node, owner).name()));
      case 6 -> {
        Volume volume = disk(all, all.storages().get("tank"), node, owner);
        config.put(key, "tank-too:" + volume.name());
      }
      case 7 -> {
        // A template that is gone has left the base of a clone.
        Storage thick = all.storages().get(shared ? "files" : "tank");
        Volume base = disk(all, thick, node, 902);
        all.storages().makeBase(thick, node, base);
        Volume made =
            thick.space(node).volumes().stream().filter(Volume::isBase).toList().getLast();
        config.put(key, all.storages().link(thick, node, made, guest.vmid()).id());
      }
      case 8 -> {
        String iso = image(all, node).id();
        if (random.nextBoolean()) {
          config.put(key, iso + ",media=cdrom");
        } else {
          snapshot(config, key, iso + ",media=cdrom");
        }
      }
      case 9 -> planted.add(image(all, node).id() + "@" + node);
      case 10 -> {
        String place = any(NODES);
        Storage local = all.storages().get("local-lvm");
        planted.add(disk(all, local, place, any(List.of(900, 901, 101))).id() + "@" + place);
      }
      default -> {
        Volume unused = disk(all, all.storages().get("local-lvm"), node, guest.vmid());
        config.put("unused" + number, unused.id());
        planted.add(unused.id() + "@" + node);
      }
    }
  }

  private Volume disk(Cluster all, Storage storage, String node, int owner) {
    return put(all, storage, node, owner, "vm-%d-disk-%d");
  }

  /** The numbers leave room for those that the simulator gives to clones. */
  private Volume put(Cluster all, Storage storage, String node, int owner, String name) {
    String format = storage.hasFiles() ? "qcow2" : "raw";
    String file = name.formatted(owner, 100 + ++number) + (storage.hasFiles() ? ".qcow2" : "");
    return all.storages().put(storage, node, Kind.QEMU, owner, file, format, 1L << 20);
  }

  private Volume image(Cluster all, String node) {
    Volume iso =
        all.storages()
            .putFile(all.storages().get("local"), node, "iso", ++number + ".iso", "iso", 1);
    iso.backdate(Duration.ofDays(90));
    return iso;
  }

  private void snapshot(GuestConfig config, String key, String value) {
    var values = new HashMap<>(config.values());
    values.keySet().removeIf(one -> one.startsWith("unused"));
    values.put(key, value);
    values.put("snaptime", Long.toString(System.currentTimeMillis() / 1000));
    config.putSnapshot("s" + ++number, values);
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private String other(String node) {
    return any(NODES.stream().filter(one -> !one.equals(node)).toList());
  }

  /** Returns each needed volume as {@code ID@NODE}, without a node on a shared storage. */
  private static Set<String> needed(Cluster all) {
    var needed = new TreeSet<String>();
    for (Storage storage : all.storages().all()) {
      for (String node : NODES) {
        for (Volume volume : storage.space(node).volumes()) {
          if (isNeeded(volume, storage, node, all)) {
            needed.add(volume.id() + "@" + (storage.isShared() ? "" : node));
          }
        }
      }
    }
    return needed;
  }

  private static boolean isNeeded(Volume volume, Storage storage, String node, Cluster all) {
    String file = volume.name().replaceFirst(".*/", "");
    for (Guest guest : all.guests()) {
      boolean reaches =
          storage.isShared()
              || guest.node().equals(node)
              || (storage.isZfs() && all.replication().jobTo(guest.vmid(), node) != null);
      if (reaches
          && values(guest.config()).stream()
              .anyMatch(value ->
                  List.of(value.split("[:/,]")).contains(file)
                      && (value.startsWith("/") || value.startsWith(storage.id())))) {
        return true;
      }
    }
    return false;
  }

  private static List<String> values(GuestConfig config) {
    var current = new HashMap<>(config.values());
    current.keySet().removeIf(key -> key.startsWith("unused"));
    List<String> values = new ArrayList<>(current.values());
    values.addAll(config.pending().values());
    config.snapshots().forEach(snapshot -> values.addAll(snapshot.values()));
    return values;
  }
}
