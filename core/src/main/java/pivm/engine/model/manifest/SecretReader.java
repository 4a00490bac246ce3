package pivm.engine.model.manifest;

/** Reads the secrets that manifests refer to. */
@FunctionalInterface
public interface SecretReader {

  /**
   * Reads a secret.
   *
   * @throws RuntimeException if it can't be read; the message names the secret and says what to do
   *     next
   */
  String read(SecretReference reference);

  /**
   * Reads a secret for a guest's setting. An encrypted secret names its guest and key, and can't be
   * used for any other guest or key. Otherwise, a user who can write manifests could reveal the
   * secret by assigning it to another guest.
   *
   * @param key the config key, such as {@code cipassword}
   */
  default String read(SecretReference reference, int vmid, String key) {
    return read(reference);
  }

  /** Reads a secret for an object's field. An encrypted secret only works for that one. */
  default String read(SecretReference reference, ObjectSecret use) {
    return read(reference);
  }
}
