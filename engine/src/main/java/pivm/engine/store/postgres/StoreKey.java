package pivm.engine.store.postgres;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import pivm.engine.store.StoreUnavailable;

/**
 * Encrypts values with ChaCha20-Poly1305, which is faster than AES-GCM without the optimizing
 * compiler. A value can only be decrypted at the place that it was encrypted for.
 */
final class StoreKey {
  private static final int NONCE = 12;
  private static final SecureRandom RANDOM = new SecureRandom();
  private final SecretKeySpec values;
  private final byte[] tags;
  private final Cipher cipher;

  StoreKey(String secret) {
    values = new SecretKeySpec(mac(bytes(secret), "pivm-store-values"), "ChaCha20");
    tags = mac(bytes(secret), "pivm-store-tags");
    try {
      cipher = Cipher.getInstance("ChaCha20-Poly1305");
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  synchronized byte[] seal(String place, String text) {
    byte[] nonce = new byte[NONCE];
    RANDOM.nextBytes(nonce);
    try {
      cipher.init(Cipher.ENCRYPT_MODE, values, new IvParameterSpec(nonce));
      cipher.updateAAD(bytes(place));
      byte[] sealed = cipher.doFinal(bytes(text));
      return ByteBuffer.allocate(NONCE + sealed.length).put(nonce).put(sealed).array();
    } catch (GeneralSecurityException broken) {
      throw new IllegalStateException(broken);
    }
  }

  synchronized String open(String place, byte[] sealed) {
    try {
      cipher.init(Cipher.DECRYPT_MODE, values, new IvParameterSpec(sealed, 0, NONCE));
      cipher.updateAAD(bytes(place));
      return new String(
          cipher.doFinal(sealed, NONCE, sealed.length - NONCE), StandardCharsets.UTF_8);
    } catch (GeneralSecurityException | IllegalArgumentException damaged) {
      throw new StoreUnavailable(
          place
              + " in the database is damaged, or wasn't written by PIVM; restore the database from a backup",
          false,
          damaged);
    }
  }

  /** Returns a number that the database can search for without learning the text. */
  long tag(String text) {
    return ByteBuffer.wrap(mac(tags, text)).getLong();
  }

  private static byte[] mac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(bytes(text));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
