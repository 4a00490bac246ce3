package pivm.engine.model.inventory;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Short identifiers for long texts: the first bytes of their SHA-256 hash in hexadecimal. */
public final class TextDigest {

  private static final byte[] END = {0};

  private final MessageDigest hash = sha256();

  /**
   * Adds a text to the hash. The result also depends on where one text ends and the next begins.
   */
  public TextDigest add(String text) {
    hash.update(text.getBytes(StandardCharsets.UTF_8));
    hash.update(END);
    return this;
  }

  /**
   * Returns the identifier of the added texts, and resets the hash.
   *
   * @param bytes length in bytes, up to 32; each byte yields two digits
   */
  public String hex(int bytes) {
    return HexFormat.of().formatHex(hash.digest(), 0, bytes);
  }

  /**
   * Returns the identifier of a single text. The digits are the same as those printed by {@code
   * sha256sum}.
   */
  public static String of(String text, int bytes) {
    return of(text.getBytes(StandardCharsets.UTF_8), bytes);
  }

  /** Variant for content that may be binary. */
  public static String of(byte[] content, int bytes) {
    return HexFormat.of().formatHex(sha256().digest(content), 0, bytes);
  }

  /** For content that is too large to hold. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException absent) {
      throw new IllegalStateException("this Java has no SHA-256", absent);
    }
  }
}
