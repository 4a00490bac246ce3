package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.ImageObservation;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.kinds.image.ImagePlaces;
import pivm.engine.kinds.image.ImageRecord;
import pivm.engine.kinds.image.ImageVersions;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.plan.ClusterSession;
import pivm.engine.run.workers.image.ImageRecords;
import pivm.engine.run.workers.image.StorageFiles;
import pivm.proxmox.Proxmox;

/** The image files on the storages, and the entries that they belong to. No source is asked. */
final class ImageFiles {
  final DesiredImages declared;
  final List<UnreadPart> unread = new ArrayList<>();
  private final Proxmox proxmox;
  private final Inventory inventory;
  private final String usual;
  private final List<ImageRecord> records;
  private final Map<ImagePlace, Optional<Set<String>>> volumes = new HashMap<>();

  ImageFiles(ClusterSession manager, Inventory inventory) {
    this.proxmox = manager.connection().proxmox();
    this.inventory = inventory;
    this.declared = manager.declared().of(ResourceKinds.IMAGES);
    this.usual =
        Objects.requireNonNullElse(
            manager.workspace().settings().text(SettingKeys.IMAGE_STORAGE), "local");
    this.records = new ImageRecords(manager.context().store()).all();
  }

  /** Returns an image's files in each place where it should be, as far as that can be read. */
  SortedMap<ImagePlace, List<String>> of(DesiredImage image) {
    ImagePlaces places = ImagePlaces.of(image, declared, usual, inventory);
    unread.addAll(places.unknown());
    places.problems().forEach(problem -> unread.add(new UnreadPart(image.asSubject(), problem)));
    var found = new TreeMap<ImagePlace, List<String>>();
    for (ImagePlace place : places.places()) {
      on(place)
          .ifPresent(all ->
              found.put(place, all.stream().filter(volume -> belongs(volume, image)).toList()));
    }
    return found;
  }

  /** Returns the places of the files that belong to no entry, by volume. */
  SortedMap<String, List<ImagePlace>> undeclared() {
    var found = new TreeMap<String, List<ImagePlace>>();
    for (Storage storage : inventory.storages().values()) {
      List<String> nodes =
          inventory.nodes().keySet().stream()
              .filter(node ->
                  storage.onNode(node)
                      && storage.enabled()
                      && !Collections.disjoint(storage.content(), StorageFiles.CONTENT))
              .sorted(Comparator.comparing(node -> !inventory.online(node)))
              .limit(storage.shared() ? 1 : Integer.MAX_VALUE)
              .toList();
      for (String node : nodes) {
        var place = new ImagePlace(storage.id(), node, storage.shared());
        on(place).orElse(Set.of()).stream()
            .filter(volume -> declared.images().stream().noneMatch(image -> belongs(volume, image)))
            .forEach(volume -> found.computeIfAbsent(volume, _ -> new ArrayList<>()).add(place));
      }
    }
    return found;
  }

  static String name(String volume) {
    return volume.substring(volume.lastIndexOf('/') + 1);
  }

  private boolean belongs(String volume, DesiredImage image) {
    return ImageVersions.includes(
        image,
        name(volume),
        records.stream().filter(one -> one.volume().equals(volume)).findFirst().orElse(null));
  }

  private Optional<Set<String>> on(ImagePlace place) {
    return volumes.computeIfAbsent(
        place,
        _ ->
            switch (inventory.online(place.node())
                ? new StorageFiles(proxmox).list(place, inventory.storage(place.storage()))
                : new ImageObservation.StorageContent.Hidden("the node is offline")) {
              case ImageObservation.StorageContent.Files(var files) -> Optional.of(files.keySet());
              case ImageObservation.StorageContent.Hidden(String reason) -> {
                unread.add(new UnreadPart("storage " + place, reason));
                yield Optional.empty();
              }
            });
  }
}
