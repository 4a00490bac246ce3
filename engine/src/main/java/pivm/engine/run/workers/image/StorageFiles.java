package pivm.engine.run.workers.image;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ImageObservation;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.model.inventory.Storage;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Lists the images on storages. */
public final class StorageFiles {
  /** Time limit for listing a storage, so that a storage that hangs doesn't block the others. */
  static final Duration LIMIT = Duration.ofSeconds(15);

  public static final List<String> CONTENT = List.of("iso", "vztmpl", "import");

  private final Proxmox proxmox;

  public StorageFiles(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /**
   * Lists the files on a storage.
   *
   * @param storage null if its supported content types are not known
   */
  public ImageObservation.StorageContent list(ImagePlace place, @Nullable Storage storage) {
    SortedMap<String, Storage.Volume> volumes = new TreeMap<>();
    try {
      for (String content : CONTENT) {
        if (storage == null || storage.content().contains(content)) {
          list(place, content, volumes);
        }
      }
      return new ImageObservation.StorageContent.Files(volumes);
    } catch (ProxmoxException.Unreachable | ProxmoxException.Unauthenticated away) {
      throw away;
    } catch (ProxmoxException hidden) {
      return new ImageObservation.StorageContent.Hidden(String.valueOf(hidden.getMessage()));
    }
  }

  private void list(ImagePlace place, String content, SortedMap<String, Storage.Volume> volumes) {
    for (Json.Obj entry : call(place.node(), place.storage(), content)) {
      String id = entry.text("volid", "");
      volumes.put(
          id,
          new Storage.Volume(
              id,
              entry.text("content", content),
              null,
              entry.integer("size", 0),
              entry.text("format", ""),
              entry.integer("ctime", 0)));
    }
  }

  private List<Json.Obj> call(String node, String storage, String content) {
    return proxmox
        .call(
            ApiCall.get("/nodes/" + node + "/storage/" + storage + "/content")
                .with("content", content))
        .objects();
  }

  /** The size of a file in bytes; null if it doesn't exist. */
  @Nullable Long size(String node, String volume) {
    String storage = volume.substring(0, volume.indexOf(':'));
    String content = volume.substring(volume.indexOf(':') + 1, volume.indexOf('/'));
    for (Json.Obj entry : call(node, storage, content)) {
      if (entry.text("volid", "").equals(volume)) {
        return entry.integer("size", 0);
      }
    }
    return null;
  }
}
