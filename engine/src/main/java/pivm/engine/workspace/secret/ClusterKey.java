package pivm.engine.workspace.secret;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The key that decrypts a cluster's secrets. The key is stored with the cluster's other data, which
 * only the owner can read. When PIVM runs on a node, that data is in the cluster file system, so
 * every node can use the key.
 *
 * @param recipients public keys for which secrets are encrypted: this key, and an offline backup
 *     key
 */
public record ClusterKey(AgeKey key, List<String> recipients) {
  private static final String DOCUMENT = "secret-key";

  public ClusterKey {
    recipients = List.copyOf(recipients);
  }

  /** Returns null if no key has been created. */
  public static @Nullable ClusterKey read(Store store) {
    return read(store.read(DOCUMENT).asObject());
  }

  private static @Nullable ClusterKey read(Json.Obj form) {
    AgeKey key = AgeKey.read(form.text("key", ""));
    return key == null
        ? null
        : new ClusterKey(
            key,
            form.get("recipients").elements().stream()
                .map(one -> String.valueOf(one.asText()))
                .toList());
  }

  /**
   * Creates a key. If a key already exists, even one that another process has just created, that
   * key is returned instead.
   *
   * @param offline the public key of the offline backup key
   */
  public static ClusterKey make(Store store, String offline) {
    store.change(
        DOCUMENT,
        before -> {
          if (read(before.asObject()) != null) {
            return before;
          }
          AgeKey key = AgeKey.fresh();
          return Json.object()
              .put("key", key.secret())
              .put("recipients", Json.array(List.of(Json.of(key.recipient()), Json.of(offline))))
              .build();
        });
    ClusterKey made = read(store);
    if (made == null) {
      throw new IllegalStateException("the new key can't be read");
    }
    return made;
  }
}
