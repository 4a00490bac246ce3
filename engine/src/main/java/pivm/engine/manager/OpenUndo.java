package pivm.engine.manager;

import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Keeps a record of an undo until the undo is complete and the manifests have been updated. The
 * journal isn't enough: it shows a successful run even if the process was killed before it wrote
 * the manifests.
 */
final class OpenUndo {
  private static final String DOCUMENT = "undo";

  private final Store store;

  OpenUndo(Store store) {
    this.store = store;
  }

  /**
   * @param plan the id of the undo's plan
   */
  void begin(String plan) {
    store.change(DOCUMENT, _ -> Json.object().put("plan", plan).build());
  }

  void end() {
    store.change(DOCUMENT, before -> before.isNull() ? before : Json.Null.NULL);
  }

  boolean is(String plan) {
    return store.read(DOCUMENT) instanceof Json.Obj open && open.text("plan", "").equals(plan);
  }
}
