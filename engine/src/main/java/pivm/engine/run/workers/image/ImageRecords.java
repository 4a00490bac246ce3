package pivm.engine.run.workers.image;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import pivm.engine.kinds.image.ImageRecord;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The record of files that PIVM has stored. Only recorded files are ever treated as obsolete; apart
 * from that, losing the record has no effect.
 */
public final class ImageRecords {
  private static final String DOCUMENT = "images/records";
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(Adapter.text(Checksum.class, Checksum::parse));
  private static final ImageRecord EMPTY = new ImageRecord("", "", "", "", "", null, null, -1, 0);

  private final Store store;

  public ImageRecords(Store store) {
    this.store = store;
  }

  /** Returns the store that holds the records and the result of the last source check. */
  Store store() {
    return store;
  }

  public List<ImageRecord> all() {
    return read(store.read(DOCUMENT));
  }

  private static List<ImageRecord> read(Json document) {
    return document.objects().stream().map(form -> CODEC.read(EMPTY, form)).toList();
  }

  /** Adds a record, replacing any older record for the same file. */
  public void add(ImageRecord fresh) {
    change(records -> {
      records.removeIf(fresh::sameFile);
      records.add(fresh);
    });
  }

  /** Removes the record of a file. */
  public void remove(String cluster, String node, String volume) {
    change(records ->
        records.removeIf(imageRecord ->
            imageRecord.cluster().equals(cluster)
                && imageRecord.node().equals(node)
                && imageRecord.volume().equals(volume)));
  }

  private void change(Consumer<List<ImageRecord>> change) {
    store.change(DOCUMENT, CODEC.editing(before -> new ArrayList<>(read(before)), change));
  }
}
