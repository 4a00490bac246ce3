package pivm.engine.secret;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.RecordCodec;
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
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          new RecordCodec.Adapter<>(
              AgeKey.class,
              key -> Json.of(key.secret()),
              json -> AgeKey.read(String.valueOf(json.asText()))));

  /** The document as it is read: the key is null if it is missing or invalid. */
  private record Stored(@Nullable AgeKey key, List<String> recipients) {}

  public ClusterKey {
    recipients = List.copyOf(recipients);
  }

  /** Returns null if no key has been created. */
  public static @Nullable ClusterKey read(Store store) {
    return read(store.read(DOCUMENT).asObject());
  }

  private static @Nullable ClusterKey read(Json.Obj form) {
    Stored stored = CODEC.read(Stored.class, form);
    return stored.key() == null ? null : new ClusterKey(stored.key(), stored.recipients());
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
          return CODEC.write(new ClusterKey(key, List.of(key.recipient(), offline)));
        });
    ClusterKey created = read(store);
    if (created == null) {
      throw new IllegalStateException("the new key can't be read");
    }
    return created;
  }
}
