package pivm.engine.model.manifest;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of a file.
 *
 * @param algorithm the algorithm as Proxmox names it: {@code sha256}, {@code sha512}, …
 *     (pve-storage, src/PVE/API2/Storage/Status.pm)
 * @param hex the checksum in lower-case hexadecimal
 */
public record Checksum(String algorithm, String hex) {
  private static final Map<String, Integer> DIGITS =
      Map.of("md5", 32, "sha1", 40, "sha224", 56, "sha256", 64, "sha384", 96, "sha512", 128);
  private static final Pattern WRITTEN = Pattern.compile("([A-Za-z0-9-]+):([0-9A-Fa-f]+)");
  private static final Pattern HEX = Pattern.compile("[0-9A-Fa-f]+");

  public Checksum {
    hex = hex.toLowerCase(Locale.ROOT);
  }

  /** Parses {@code sha256:HEX}; null if the text is not a checksum. */
  public static @Nullable Checksum parse(String text) {
    Matcher written = WRITTEN.matcher(text);
    if (!written.matches()) {
      return null;
    }
    String algorithm = written.group(1).toLowerCase(Locale.ROOT).replace("-", "");
    Integer digits = DIGITS.get(algorithm);
    return digits != null && digits == written.group(2).length()
        ? new Checksum(algorithm, written.group(2))
        : null;
  }

  /**
   * Parses a checksum that doesn't name its algorithm, inferring the algorithm from the number of
   * digits; null if the text isn't a checksum.
   */
  public static @Nullable Checksum ofDigits(String hex) {
    if (!HEX.matcher(hex).matches()) {
      return null;
    }
    for (var known : DIGITS.entrySet()) {
      if (known.getValue() == hex.length()) {
        return new Checksum(known.getKey(), hex);
      }
    }
    return null;
  }

  /** The algorithm's name in Java. */
  public String javaName() {
    return algorithm.equals("md5") ? "MD5" : "SHA-" + algorithm.substring(3);
  }

  @Override
  public String toString() {
    return algorithm + ":" + hex;
  }
}
