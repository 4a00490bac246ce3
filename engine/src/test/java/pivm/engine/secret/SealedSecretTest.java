package pivm.engine.secret;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.SecretReference;

/** The plain text of encrypted secrets, which stay in manifests across versions. */
class SealedSecretTest {
  private final AgeKey key = AgeKey.fresh();

  private SealedSecret open(String plain) {
    byte[] file = AgeFile.encrypt(plain.getBytes(StandardCharsets.UTF_8), List.of(key.recipient()));
    return SealedSecret.open(
        new SecretReference(SecretReference.Source.AGE, Base64.getEncoder().encodeToString(file)),
        key);
  }

  @Test
  void theGuestsAndTheKeyAreEncryptedWithTheValue() {
    String plain = "{\"vmids\":[210,1000],\"key\":\"cipassword\",\"value\":\"pässword\"}";
    var secret = new SealedSecret(new TreeSet<>(List.of(210, 1000)), "cipassword", "pässword");
    assertThat(open(plain)).isEqualTo(secret);

    byte[] file = Base64.getDecoder().decode(secret.seal(List.of(key.recipient())).locator());
    assertThat(AgeFile.decrypt(file, key)).asString(StandardCharsets.UTF_8).isEqualTo(plain);
  }

  @Test
  void onlyNumbersCountAsGuestsAndMissingMembersAreEmpty() {
    assertThat(open("{\"vmids\":[\"210\",null,211]}"))
        .isEqualTo(new SealedSecret(new TreeSet<>(List.of(211)), "", ""));
  }
}
