package pivm.proxmox.config;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;
import org.apache.hc.core5.net.PercentCodec;

/**
 * Percent-encodes the values of URL-encoded config keys, and the description lines in config files.
 */
public final class PercentEscapes {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PercentEscapes() {}

  /**
   * Encodes a value whose format is {@code urlencoded}, such as {@code sshkeys}. The result has to
   * be encoded a second time when it is sent in a form or query.
   */
  public static String url(String text) {
    return PercentCodec.encode(text, StandardCharsets.UTF_8);
  }

  /** Encodes all but the ASCII characters that may stay plain. */
  public static String encode(String text, IntPredicate plain) {
    var encoded = new StringBuilder(text.length() + 16);
    for (byte one : text.getBytes(StandardCharsets.UTF_8)) {
      if (one >= 0 && plain.test(one)) {
        encoded.append((char) one);
      } else {
        encoded.append('%').append(HEX.toHexDigits(one));
      }
    }
    return encoded.toString();
  }

  /**
   * Decodes a URL-encoded value or a description line. A percent sign that doesn't start a valid
   * escape is left as it is.
   */
  public static String decode(String text) {
    if (text.indexOf('%') < 0) {
      return text;
    }
    var bytes = new ByteArrayOutputStream(text.length());
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < encoded.length; i++) {
      boolean escape =
          encoded[i] == '%'
              && i + 2 < encoded.length
              && HexFormat.isHexDigit(encoded[i + 1])
              && HexFormat.isHexDigit(encoded[i + 2]);
      if (escape) {
        bytes.write(
            HexFormat.fromHexDigit(encoded[i + 1]) << 4 | HexFormat.fromHexDigit(encoded[i + 2]));
        i += 2;
      } else {
        bytes.write(encoded[i]);
      }
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
