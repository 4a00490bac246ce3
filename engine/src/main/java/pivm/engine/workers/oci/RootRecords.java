package pivm.engine.workers.oci;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.model.operation.ContainerImageOperation.ReplaceRoot;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Remembers each container's previous root disk, and the last image that it failed with. */
record RootRecords(Store store) {
  private static final String PREVIOUS = "images/previous-roots";
  private static final String FAILED = "images/failed";

  /**
   * A root disk that a container has as an unused volume.
   *
   * @param slot its config key
   * @param bytes its size
   */
  record SpareRoot(String slot, String volume, long bytes, ImageMark mark) {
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

  void replaced(int vmid, SpareRoot previous) {
    write(PREVIOUS, vmid, RecordCodec.COMMON.write(previous));
  }

  int failures(int vmid, ImageReference image) {
    return (int) read(FAILED, vmid).asObject().integer(image.digest(), 0);
  }

  void failed(ReplaceRoot work) {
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
