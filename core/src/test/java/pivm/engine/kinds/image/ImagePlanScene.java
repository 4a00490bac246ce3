package pivm.engine.kinds.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ImageReader;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;

/** Storages, records and a source that tests of the image planner can change. */
abstract class ImagePlanScene {
  static final String OLD = "local:iso/os-1.0.iso";
  static final String NEW = "local:iso/os-1.1.iso";
  static final Checksum SUM = new Checksum("sha256", "ab".repeat(32));

  final Map<String, String> storages =
      new HashMap<>(Map.of("local", "dir", "shared", "nfs", "lvm", "lvmthin"));
  final Set<String> offline = new TreeSet<>();
  final Map<String, Set<String>> files = new HashMap<>();
  final List<ImageRecord> records = new ArrayList<>();
  final List<ImageObservation.Uses.Used> used = new ArrayList<>();
  final Map<String, String> unread = new HashMap<>();
  AccessRights rights = AccessRights.all();
  String guests = "[]";
  OfferedFile offer =
      new OfferedFile("os-1.1.iso", "https://h/os-1.1.iso", "1.1", SUM, 1000L, "tag");
  @Nullable String silent;

  static final String ENTRY =
      "{\"os\": \"os\", \"source_page\": \"https://h/\", \"pattern\": \"os-${version}[.]iso\"";

  static DesiredImages declared(String settings, String... entries) {
    ReadManifest<DesiredImages> result =
        ImageReader.read(
            "i.json", "{" + settings + "\"images\": [" + String.join(",", entries) + "]}");
    assertThat(result.findings()).isEmpty();
    return result.value();
  }

  Inventory inventory() {
    SortedMap<String, Node> nodes = new TreeMap<>();
    for (String node : List.of("pve-1", "pve-2")) {
      nodes.put(
          node,
          new Node(node, !offline.contains(node), 1L, 1L, null, null, 0.1, 4, 1, null, null, null));
    }
    SortedMap<String, Storage> known = new TreeMap<>();
    storages.forEach((id, type) -> {
      SortedMap<String, Storage.Use> use = new TreeMap<>();
      nodes.keySet().forEach(node -> use.put(node, new Storage.Use(true, 9999L, 5000L)));
      known.put(
          id,
          new Storage(
              id,
              type,
              new TreeSet<>(Set.of("iso", "vztmpl")),
              type.equals("nfs"),
              true,
              new TreeSet<>(),
              use,
              new TreeMap<>(),
              new TreeMap<>(),
              null));
    });
    var cluster =
        Clusters.plain("c", "9.2", true, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false);
    return new Inventory(cluster, nodes, new TreeMap<>(), known, rights, List.of());
  }

  void there(String node, String... volumes) {
    files.computeIfAbsent(node, _ -> new TreeSet<>()).addAll(Set.of(volumes));
  }

  void brought(String node, String volume, String version) {
    there(node.isEmpty() ? "pve-1" : node, volume);
    records.add(new ImageRecord("", node, volume, "os", version, SUM, "tag", 1000, 1));
  }

  ImagePlanner planner(DesiredImages declared) {
    Map<DesiredImage, ImageObservation.Source> sources = new HashMap<>();
    SortedMap<ImagePlace, ImageObservation.StorageContent> places = new TreeMap<>();
    for (DesiredImage image : declared.images()) {
      sources.put(
          image,
          silent == null
              ? new ImageObservation.Source.Offers(offer)
              : new ImageObservation.Source.Unavailable(silent));
      for (ImagePlace place : ImagePlaces.of(image, declared, "local", inventory()).places()) {
        places.put(place, held(place));
      }
    }
    var uses = new ImageObservation.Uses(used, unread);
    return new ImagePlanner(
        declared, "local", new ImageObservation("", sources, places, records, uses));
  }

  ImageObservation.StorageContent held(ImagePlace place) {
    SortedMap<String, Storage.Volume> volumes = new TreeMap<>();
    for (String id : files.getOrDefault(place.node(), Set.of())) {
      if (id.startsWith(place.storage() + ":")) {
        String content = id.substring(id.indexOf(':') + 1, id.indexOf('/'));
        volumes.put(id, new Storage.Volume(id, content, null, 1000, "iso", 1));
      }
    }
    return new ImageObservation.StorageContent.Files(volumes);
  }

  KindPlanner.Fragment plan(DesiredImages declared) {
    DesiredState desired =
        ManifestReader.read(
                List.of(new ManifestReader.Source("g.json", guests)), KnownKeys.builtIn())
            .value();
    return planner(declared).plan(desired, inventory(), PlanOptions.defaults());
  }

  static List<String> ids(KindPlanner.Fragment fragment) {
    return fragment.steps().stream().map(Step::id).toList();
  }

  String obstacle(String entry) {
    KindPlanner.Fragment plan = plan(declared("", entry));
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.obstacles()).hasSize(1);
    return plan.obstacles().stream().map(Obstacle::sentence).findFirst().orElse("");
  }
}
