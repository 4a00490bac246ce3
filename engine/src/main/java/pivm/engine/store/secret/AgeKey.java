package pivm.engine.store.secret;

import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.Locale;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** An X25519 key pair in the format of {@code age-keygen}. */
public final class AgeKey {
  private final String secret;
  private final String recipient;

  private AgeKey(String secret, String recipient) {
    this.secret = secret;
    this.recipient = recipient;
  }

  public static AgeKey fresh() {
    try {
      KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
      return new AgeKey(pair.getPrivate().toString(), pair.getPublic().toString());
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java runtime has no X25519", missing);
    }
  }

  /** Parses {@code AGE-SECRET-KEY-1…}; returns null if it is invalid. */
  public static @Nullable AgeKey read(String text) {
    String secret = text.strip().toUpperCase(Locale.ROOT);
    try {
      var key = new SecretKeySpec(secret.getBytes(StandardCharsets.US_ASCII), "X25519");
      return new AgeKey(secret, new X25519KeyFactory().translateKey(key).toString());
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      return null;
    }
  }

  /** The private key, {@code AGE-SECRET-KEY-1…}. */
  public String secret() {
    return secret;
  }

  /** The public key, {@code age1…}. */
  public String recipient() {
    return recipient;
  }
}
