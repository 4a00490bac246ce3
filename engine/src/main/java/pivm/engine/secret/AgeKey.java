package pivm.engine.secret;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Locale;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/** An X25519 key pair in the format of {@code age-keygen}. */
public final class AgeKey {
  private static final String PUBLIC = "age";
  private static final String SECRET = "age-secret-key-";
  private static final int BYTES = 32;

  private final byte[] scalar;
  private final byte[] point;

  private AgeKey(byte[] scalar) {
    this.scalar = scalar;
    byte[] base = new byte[BYTES];
    base[0] = 9;
    this.point = sharedSecret(scalar, base);
  }

  public static AgeKey fresh() {
    byte[] scalar = new byte[BYTES];
    new SecureRandom().nextBytes(scalar);
    return new AgeKey(scalar);
  }

  /**
   * Parses {@code AGE-SECRET-KEY-1…}, which may be part of a key file that also contains comments.
   *
   * @return null if there is no key
   */
  public static @Nullable AgeKey read(String text) {
    return text.lines()
        .map(line -> Bech32.decode(SECRET, line.strip()))
        .filter(bytes -> bytes != null && bytes.length == BYTES)
        .map(AgeKey::new)
        .findFirst()
        .orElse(null);
  }

  /** The private key, {@code AGE-SECRET-KEY-1…}. */
  public String secret() {
    return Bech32.encode(SECRET, scalar).toUpperCase(Locale.ROOT);
  }

  /** The public key, {@code age1…}. */
  public String recipient() {
    return Bech32.encode(PUBLIC, point);
  }

  byte[] point() {
    return point.clone();
  }

  /** Decodes a public key; returns null if it is invalid. */
  static byte @Nullable [] point(String recipient) {
    byte[] point = Bech32.decode(PUBLIC, recipient);
    return point == null || point.length != BYTES ? null : point;
  }

  /** Returns the shared secret of this key and another public key. */
  byte[] sharedSecret(byte[] other) {
    return sharedSecret(scalar, other);
  }

  private static byte[] sharedSecret(byte[] scalar, byte[] point) {
    try {
      KeyFactory keys = KeyFactory.getInstance("X25519");
      PrivateKey own =
          keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, scalar));
      PublicKey other =
          keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, number(point)));
      KeyAgreement agreement = KeyAgreement.getInstance("X25519");
      agreement.init(own);
      agreement.doPhase(other, true);
      return agreement.generateSecret();
    } catch (GeneralSecurityException weak) {
      throw new IllegalArgumentException("it is not an age key", weak);
    }
  }

  /** Coordinates are little-endian, and their highest bit is ignored. */
  private static BigInteger number(byte[] point) {
    byte[] reversed = new byte[BYTES];
    for (int at = 0; at < BYTES; at++) {
      reversed[at] = point[BYTES - 1 - at];
    }
    reversed[0] &= 0x7f;
    return new BigInteger(1, reversed);
  }
}
