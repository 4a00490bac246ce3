package pivm.engine.store.secret;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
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

  /** Release 1.3.0 has encrypted it, for two recipients. */
  @Test
  void aSecretOfAnEarlierReleaseOpens() {
    var sealed =
        new SecretReference(
            SecretReference.Source.AGE,
            "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSB0R09iMlEwVGxlWGVsRGdncUVkWUhJeWNxWm5mckZSM3BZWTl0UVNFczNFCmtqeEZpNVZzbWZLRXRrelF6alM2NDJkMFpkbHFzSTFWYnpzMm9pb3VSdU0KLT4gWDI1NTE5IExtcTlCK3p1aXdIRXBiRkgrVkdUa1N0eUkzMk5mbHdDV1pUdml4TFRDRVEKdTIramdPL0FjYVFnWG5rWkVRakhwQys4TXhZTURISlVPV1dacHdGQmR4ZwotLS0gME50cUpiOFh1MVh6MlkrbjJVcmtwU3g3V1RrM2xNYlF1S25MaWhhb01OMAoi96rYO0NRnsQ6tDVud7KKGIEfRAAA9ln1m0h3+vXyuWQDGMfIjJ0gasPTDqebXe0N52e+ZmSfGesIcM6CFkAS9AKKyXr9vJW/6RiRuNzID4u8pNTRRA==");
    AgeKey second =
        Objects.requireNonNull(
            AgeKey.read(
                "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"));

    assertThat(SealedSecret.open(sealed, second))
        .isEqualTo(new SealedSecret(new TreeSet<>(List.of(210)), "cipassword", "pässword"));
  }
}
