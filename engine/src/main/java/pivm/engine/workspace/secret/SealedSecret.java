package pivm.engine.workspace.secret;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.manifest.SecretReference;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A secret that is stored encrypted in a manifest, together with the guests and the config key that
 * it is meant for.
 *
 * @param vmids guests that may use it
 * @param key the configuration key
 */
public record SealedSecret(SortedSet<Integer> vmids, String key, String value) {
  public SealedSecret {
    vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
  }

  /**
   * Encrypts the secret.
   *
   * @throws IllegalArgumentException if a recipient is invalid
   */
  public SecretReference seal(List<String> recipients) {
    Json form =
        Json.object()
            .put("vmids", Json.array(vmids.stream().map(Json::of).toList()))
            .put("key", key)
            .put("value", value)
            .build();
    byte[] content = JsonText.write(form).getBytes(StandardCharsets.UTF_8);
    return new SecretReference(
        SecretReference.Source.AGE,
        Base64.getEncoder().encodeToString(AgeFile.encrypt(content, recipients)));
  }

  /**
   * Decrypts a secret.
   *
   * @throws IllegalArgumentException if this fails; the message is a sentence fragment
   */
  static SealedSecret open(SecretReference sealed, AgeKey key) {
    byte[] content = AgeFile.decrypt(Base64.getDecoder().decode(sealed.locator()), key);
    Json.Obj form;
    try {
      form = JsonText.read(new String(content, StandardCharsets.UTF_8)).asObject();
    } catch (JsonText.Malformed other) {
      throw new IllegalArgumentException(
          "it doesn't specify the guests and the field that it was encrypted for");
    }
    var vmids = new TreeSet<Integer>();
    for (Json vmid : form.get("vmids").elements()) {
      if (vmid instanceof Json.Num(String digits)) {
        vmids.add(Integer.parseInt(digits));
      }
    }
    return new SealedSecret(vmids, form.text("key", ""), form.text("value", ""));
  }
}
