package pivm.engine.kinds.collection;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A secret of which Proxmox shows whether it is set, so that it can be compared (pve-storage,
 * {@code on_update_hook} in PBSPlugin.pm).
 */
public enum ShownSecret {
  /** Proxmox shows the key's fingerprint, or 1 if the key file has none. */
  ENCRYPTION_KEY("encryption-key"),
  /** Proxmox shows 1. */
  MASTER_KEY("master-pubkey"),
  /** Proxmox shows the secret itself. */
  HEADERS("otel-headers");

  /** Stands for a secret that is set, in an object's normalized fields. */
  public static final String SET = "1";

  private static final String FINGERPRINT = "\\p{XDigit}{2}(:\\p{XDigit}{2}){7,31}";

  /** Asks Proxmox to generate a key. */
  private static final String GENERATE = "autogen";

  /** The result of comparing a declared secret with one that is set. */
  public enum Comparison {
    SAME,
    DIFFERENT,
    /** One of the keys has no fingerprint. */
    UNKNOWN
  }

  private final String field;

  ShownSecret(String field) {
    this.field = field;
  }

  /** Returns null for any other field. */
  public static @Nullable ShownSecret of(String field) {
    for (ShownSecret one : values()) {
      if (one.field.equals(field)) {
        return one;
      }
    }
    return null;
  }

  /** Returns what may be displayed and stored of the value that Proxmox shows. */
  public String mark(String shown) {
    return shown.isEmpty() || (this == ENCRYPTION_KEY && shown.matches(FINGERPRINT)) ? shown : SET;
  }

  /** False if Proxmox shows no more than that the secret is set. */
  public boolean isComparable() {
    return this != MASTER_KEY;
  }

  public Comparison compare(String secret, String shown) {
    if (this == HEADERS) {
      return sent(secret).equals(shown) ? Comparison.SAME : Comparison.DIFFERENT;
    } else if (secret.equals(GENERATE)) {
      return Comparison.SAME;
    }
    String fingerprint = keyFile(secret).text("fingerprint", "");
    if (!fingerprint.matches(FINGERPRINT) || !shown.matches(FINGERPRINT)) {
      return Comparison.UNKNOWN;
    }
    return fingerprint.equalsIgnoreCase(shown) ? Comparison.SAME : Comparison.DIFFERENT;
  }

  /** Returns the reason why Proxmox couldn't use the secret; null if it can. */
  public @Nullable String problem(String secret) {
    if (this != ENCRYPTION_KEY || secret.equals(GENERATE)) {
      return null;
    }
    Json.Obj key = keyFile(secret);
    return key.has("data") && key.get("kdf") instanceof Json.Null
        ? null
        : "is not a key file without a passphrase; create one with: proxmox-backup-client key"
            + " create FILE --kdf none";
  }

  /** The API takes a public key or headers in Base64, and stores anything else as garbage. */
  public String sent(String secret) {
    boolean plain =
        switch (this) {
          case ENCRYPTION_KEY -> false;
          case MASTER_KEY -> secret.contains("-----BEGIN");
          case HEADERS -> secret.strip().startsWith("{");
        };
    return plain
        ? Base64.getEncoder().encodeToString(secret.getBytes(StandardCharsets.UTF_8))
        : secret.strip();
  }

  private static Json.Obj keyFile(String secret) {
    try {
      return JsonText.read(secret).asObject();
    } catch (JsonText.Malformed notJson) {
      return Json.object().build();
    }
  }
}
