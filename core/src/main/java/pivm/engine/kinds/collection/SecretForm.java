package pivm.engine.kinds.collection;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.SecretReference;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** The forms in which Proxmox accepts and returns a secret. */
public interface SecretForm {

  /** Stands for a secret that is set, in an object's normalized fields. */
  String SET = "1";

  /** Proxmox doesn't even show whether it is set. */
  static SecretForm hidden() {
    return new Plain(Shown.NOTHING);
  }

  /** Proxmox returns it as it was sent. */
  static SecretForm clear() {
    return new Plain(Shown.SECRET);
  }

  /**
   * The field holds several secrets, of which Proxmox shows the names. Its value in an entry's
   * settings is the set of names, and each secret is a further setting {@code FIELD.NAME}.
   */
  static SecretForm named() {
    return new NamedSecrets();
  }

  /** A secret that is sent as it is. Java's startup cache can't hold this interface's lambdas. */
  record Plain(Shown shows) implements SecretForm {}

  /** The part of a secret that Proxmox returns. */
  enum Shown {
    NOTHING,
    PRESENCE,
    NAMES,
    FINGERPRINT,
    SECRET
  }

  /** The result of comparing a declared secret with one that is set. */
  enum Comparison {
    SAME,
    DIFFERENT,
    /** One of the keys has no fingerprint. */
    UNKNOWN
  }

  Shown shows();

  /** Returns what may be displayed and stored of the value that Proxmox shows. */
  default String mark(Json shown) {
    return shows() == Shown.NOTHING || shown.isNull() || "".equals(shown.asText()) ? "" : SET;
  }

  /** Formats a mark for people. */
  default String worded(String mark) {
    return "set";
  }

  default boolean isComparable() {
    return shows() == Shown.FINGERPRINT || shows() == Shown.SECRET;
  }

  /** True if a record of what was sent decides whether the secret is sent again. */
  default boolean isRecorded(SecretReference reference) {
    return !isComparable() && (reference.isEncrypted() || reference.version() > 0);
  }

  default Comparison compare(String secret, String shown) {
    return sent(secret).strip().equals(shown.strip()) ? Comparison.SAME : Comparison.DIFFERENT;
  }

  /** Returns the reason why Proxmox couldn't use the secret, without quoting it; null if it can. */
  default @Nullable String problem(String secret) {
    return null;
  }

  /** Returns the secret as the API takes it. */
  default String sent(String secret) {
    return secret;
  }

  /** Adds the secret of a setting to a call. */
  default ApiCall addTo(ApiCall call, String setting, String secret) {
    return call.withSecret(setting, sent(secret)).hiding(secret);
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
