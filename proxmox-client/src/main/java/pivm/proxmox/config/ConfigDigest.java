package pivm.proxmox.config;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The SHA-1 of a guest's config file. A file is only hashed on demand, because only a change needs
 * the digest.
 */
public final class ConfigDigest {
  private final byte @Nullable [] content;
  private final @Nullable String reported;

  private ConfigDigest(byte @Nullable [] content, @Nullable String reported) {
    this.content = content;
    this.reported = reported;
  }

  static ConfigDigest ofFile(byte[] content) {
    return new ConfigDigest(content.clone(), null);
  }

  /**
   * @param text the API's {@code digest}; null if unknown
   */
  public static ConfigDigest of(@Nullable String text) {
    return new ConfigDigest(null, text);
  }

  /** Returns the digest in hexadecimal; null if unknown. */
  public @Nullable String text() {
    try {
      return content == null
          ? reported
          : HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(content));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java runtime has SHA-1", impossible);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ConfigDigest digest && Objects.equals(text(), digest.text());
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(text());
  }

  @Override
  public String toString() {
    return String.valueOf(text());
  }
}
