package pivm.engine.store;

import java.util.function.UnaryOperator;
import pivm.proxmox.json.Json;

/** One document of a store. */
public record Document(Store store, String name) {

  public Json read() {
    return store.read(name);
  }

  public void change(UnaryOperator<Json> change) {
    store.change(name, change);
  }

  /** Replaces another document with this one, if this one exists. */
  public void moveTo(Document other) {
    Json content = read();
    if (!content.isNull()) {
      other.change(_ -> content);
      change(_ -> Json.Null.NULL);
    }
  }
}
