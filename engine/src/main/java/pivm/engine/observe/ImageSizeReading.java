package pivm.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.rule.ImportSizeRail;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;

/** Reads the sizes of the disks in images. A storage's list only has the sizes of their files. */
public final class ImageSizeReading {
  private ImageSizeReading() {}

  /** Corrects the sizes of the images that some steps import. Other steps cause no call. */
  public static Inventory forSteps(Proxmox proxmox, Inventory inventory, List<Step> steps) {
    List<VolumeName> images =
        steps.stream()
            .flatMap(step ->
                ImportSizeRail.images(step).values().stream()
                    .map(id -> new VolumeName(id, step.node())))
            .filter(image -> image.id().contains(":import/"))
            .distinct()
            .toList();
    if (images.isEmpty()) {
      return inventory;
    }
    var storages = new TreeMap<>(inventory.storages());
    images.forEach(image ->
        storages.computeIfPresent(image.storage(), (_, storage) -> read(proxmox, storage, image)));
    return inventory.with(
        inventory.cluster(), inventory.nodes(), inventory.guests(), storages, inventory.hosting());
  }

  private static Storage read(Proxmox proxmox, Storage storage, VolumeName image) {
    Storage.Volume file = storage.volume(image.id(), image.node());
    if (file == null) {
      return storage;
    }
    Long size =
        ClusterAnswers.tolerate(
            proxmox,
            ApiCall.get(
                "/nodes/" + image.node() + "/storage/" + storage.id() + "/content/" + image.id()),
            "size of " + image.id(),
            new ArrayList<>(),
            answer -> answer.asObject().integer("size", 0));
    if (size == null) {
      return storage;
    }
    var lists = new TreeMap<>(storage.volumes());
    lists.computeIfPresent(
        Objects.requireNonNull(storage.listedOn(image.node())),
        (_, listed) -> {
          var volumes = new TreeMap<>(listed);
          volumes.put(
              file.id(),
              new Storage.Volume(
                  file.id(), file.content(), null, size, file.format(), file.created()));
          return volumes;
        });
    return storage.withVolumes(lists);
  }
}
