package pivm.engine.store;

import java.util.function.UnaryOperator;
import pivm.proxmox.json.Json;

/** Documents that are replaced as a whole. */
public interface Documents {
  /**
   * Reads the latest version of a document.
   *
   * @param document the document's name in lower-case words: {@code updates/hosts}
   * @return {@link Json.Null#NULL} if it was never written
   */
  Json read(String document);

  /**
   * Changes a document atomically, so that even a power failure can't leave it half written.
   * Concurrent changes are applied one after the other, and none is lost.
   *
   * @param change receives the result of {@link #read}; nothing is written if it returns an equal
   *     value
   */
  void change(String document, UnaryOperator<Json> change);

  /** Says where a document is kept, for a message. */
  default String place(String document) {
    return "the stored document " + document;
  }
}
