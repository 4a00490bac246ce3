package pivm.engine.store.secret;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A secret that is stored encrypted in a manifest, together with the guests and the config key that
 * it is meant for.
 *
 * @param vmids guests that may use it
 * @param key the configuration key; without guests, the text of an {@link ObjectSecret}
 */
public record SealedSecret(SortedSet<Integer> vmids, String key, String value) {
  private static final int MOST_BYTES = 64 * 1024;

  /** Only a JSON number counts as a VMID; any other element grants nothing. */
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          Adapter.TEXT_OR_EMPTY,
          new Adapter<>(Integer.class, vmid -> Json.of(vmid), SealedSecret::vmid));

  public SealedSecret {
    vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
  }

  public SealedSecret(ObjectSecret use, String value) {
    this(new TreeSet<>(), use.toString(), value);
  }

  /** Says what it was encrypted for. */
  @Override
  public String toString() {
    return vmids.isEmpty()
        ? key
        : key + " of guest " + String.join(", ", vmids.stream().map(String::valueOf).toList());
  }

  /**
   * Encrypts the secret.
   *
   * @throws IllegalArgumentException if a recipient is invalid, or the secret is too long
   */
  public SecretReference seal(List<String> recipients) {
    byte[] content = JsonText.write(CODEC.write(this)).getBytes(StandardCharsets.UTF_8);
    return new SecretReference(
        SecretReference.Source.AGE,
        Base64.getEncoder().encodeToString(AgeFile.encrypt(limited(content), recipients)));
  }

  /**
   * Decrypts a secret.
   *
   * @throws IllegalArgumentException if this fails; the message is a sentence fragment
   */
  static SealedSecret open(SecretReference sealed, AgeKey key) {
    byte[] content = limited(AgeFile.decrypt(Base64.getDecoder().decode(sealed.locator()), key));
    Json.Obj form;
    try {
      form = JsonText.read(new String(content, StandardCharsets.UTF_8)).asObject();
    } catch (JsonText.Malformed other) {
      throw new IllegalArgumentException(
          "it doesn't specify the guests and the field that it was encrypted for");
    }
    return CODEC.read(SealedSecret.class, form);
  }

  private static byte[] limited(byte[] content) {
    if (content.length > MOST_BYTES) {
      throw new IllegalArgumentException("it is too long for a secret");
    }
    return content;
  }

  private static @Nullable Integer vmid(Json json) {
    return json instanceof Json.Num(String digits) ? Integer.valueOf(digits) : null;
  }
}
