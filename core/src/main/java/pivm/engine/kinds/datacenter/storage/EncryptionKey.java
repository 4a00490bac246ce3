package pivm.engine.kinds.datacenter.storage;

import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.SecretForm;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The key of a backup server's storage. Proxmox shows its fingerprint, or 1 if the key file has
 * none (pve-storage, {@code on_update_hook} in PBSPlugin.pm).
 */
final class EncryptionKey implements SecretForm {
  private static final String FINGERPRINT = "\\p{XDigit}{2}(:\\p{XDigit}{2}){7,31}";

  /** Asks Proxmox to generate a key. */
  private static final String GENERATE = "autogen";

  @Override
  public Shown shows() {
    return Shown.FINGERPRINT;
  }

  @Override
  public String mark(Json shown) {
    String text = shown.asText();
    return text != null && text.matches(FINGERPRINT) ? text : SecretForm.super.mark(shown);
  }

  @Override
  public String worded(String mark) {
    return mark.matches(FINGERPRINT) ? mark.substring(0, 23) : "set";
  }

  @Override
  public Comparison compare(String secret, String shown) {
    if (secret.equals(GENERATE)) {
      return Comparison.SAME;
    }
    String fingerprint = JsonText.readLeniently(secret).asObject().text("fingerprint", "");
    if (!fingerprint.matches(FINGERPRINT) || !shown.matches(FINGERPRINT)) {
      return Comparison.UNKNOWN;
    }
    return fingerprint.equalsIgnoreCase(shown) ? Comparison.SAME : Comparison.DIFFERENT;
  }

  @Override
  public @Nullable String problem(String secret) {
    Json.Obj key = JsonText.readLeniently(secret).asObject();
    return secret.equals(GENERATE) || (key.has("data") && key.get("kdf") instanceof Json.Null)
        ? null
        : "is not a key file without a passphrase; create one with: proxmox-backup-client key"
            + " create FILE --kdf none";
  }

  @Override
  public String sent(String secret) {
    return secret.strip();
  }
}
