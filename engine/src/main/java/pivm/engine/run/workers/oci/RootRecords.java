package pivm.engine.run.workers.oci;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.model.operation.ContainerImageOperation.ReplaceRoot;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Remembers each container's earlier root disks, and the last image that it was given. */
record RootRecords(Store store) {
  private static final String PREVIOUS = "images/previous-roots";
  private static final String OLDER = "older";
  private static final String FAILED = "images/failed";

  /**
   * A root disk that a container has as an unused volume.
   *
   * @param slot its config key
   * @param bytes its size
   * @param shared the names of the user's settings that had the same value in the image that came
   *     next, and so look like that image's
   */
  record SpareRoot(String slot, String volume, long bytes, ImageMark mark, List<String> shared) {
    boolean isIn(@Nullable GuestConfig config) {
      return config != null && volume.equals(config.value(slot));
    }
  }

  /** Returns null unless the container still has its previous root disk. */
  @Nullable SpareRoot previous(int vmid, @Nullable GuestConfig config) {
    SpareRoot root =
        read(PREVIOUS, vmid) instanceof Json.Obj kept
            ? RecordCodec.COMMON.read(SpareRoot.class, kept)
            : null;
    return root != null && root.isIn(config) ? root : null;
  }

  /** Returns the volumes that were root disks before the previous one, by slot. */
  Map<String, String> older(int vmid, GuestConfig config) {
    var older = new TreeMap<String, String>();
    read(PREVIOUS, vmid)
        .asObject()
        .get(OLDER)
        .asObject()
        .members()
        .forEach((slot, kept) -> {
          String volume = config.value(slot);
          if (volume != null && volume.equals(kept.asText())) {
            older.put(slot, volume);
          }
        });
    return older;
  }

  void replaced(int vmid, SpareRoot previous, GuestConfig config) {
    var older = new TreeMap<String, Json>();
    older(vmid, config).forEach((slot, volume) -> older.put(slot, Json.of(volume)));
    SpareRoot last = previous(vmid, config);
    if (last != null) {
      older.put(last.slot(), Json.of(last.volume()));
    }
    older.remove(previous.slot());
    write(PREVIOUS, vmid, RecordCodec.COMMON.write(previous).with(OLDER, new Json.Obj(older)));
  }

  int failures(int vmid, ImageReference image) {
    return (int) read(FAILED, vmid).asObject().integer(image.digest(), 0);
  }

  /** A success counts too, so that no timer repeats an update that somebody has rolled back. */
  void tried(ReplaceRoot work) {
    PullImage source = work.source();
    if (source != null) {
      write(
          FAILED,
          work.vmid(),
          Json.object().put(source.image().digest(), work.failures() + 1L).build());
    }
  }

  private Json read(String document, int vmid) {
    return store.read(document).asObject().get(Integer.toString(vmid));
  }

  private synchronized void write(String document, int vmid, Json value) {
    store.change(document, all -> all.asObject().with(Integer.toString(vmid), value));
  }
}
