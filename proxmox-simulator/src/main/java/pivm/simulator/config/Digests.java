package pivm.simulator.config;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;

/** Digests of configuration files. */
public final class Digests {
  private Digests() {}

  /** Returns the SHA-1 digest of the UTF-8 bytes in hexadecimal. */
  public static String sha1(String text) {
    return digest("SHA-1", text);
  }

  /** Returns the SHA-256 digest of the UTF-8 bytes in hexadecimal. */
  public static String sha256(String text) {
    return digest("SHA-256", text);
  }

  private static String digest(String algorithm, String text) {
    try {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has " + algorithm, e);
    }
  }

  /** Formats the first 64 digits of a hash as a certificate's fingerprint. */
  public static String fingerprint(String digits) {
    return digits.substring(0, 64).toUpperCase(Locale.ROOT).replaceAll("(..)(?=.)", "$1:");
  }
}
