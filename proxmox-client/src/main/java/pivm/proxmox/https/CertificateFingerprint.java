package pivm.proxmox.https;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The SHA-256 fingerprint of a certificate, in Proxmox's format: {@code AA:BB:…}.
 *
 * @param text the fingerprint in upper case with colons
 */
public record CertificateFingerprint(String text) {
  private static final HexFormat FORM = HexFormat.ofDelimiter(":").withUpperCase();

  /**
   * Parses a fingerprint, ignoring case and colons.
   *
   * @throws IllegalArgumentException if it is not 32 bytes in hexadecimal
   */
  public static CertificateFingerprint parse(String text) {
    String digits = text.replace(":", "").replace(" ", "").toLowerCase(Locale.ROOT);
    if (!digits.matches("[0-9a-f]{64}")) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a SHA-256 fingerprint: expected 32 bytes in hexadecimal, as 'pvenode cert"
              + " info' prints them");
    }
    return new CertificateFingerprint(FORM.formatHex(HexFormat.of().parseHex(digits)));
  }

  static CertificateFingerprint of(X509Certificate certificate) {
    try {
      return of(certificate.getEncoded());
    } catch (CertificateEncodingException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Returns the fingerprint of a certificate in DER format. */
  public static CertificateFingerprint of(byte[] certificate) {
    try {
      return new CertificateFingerprint(
          FORM.formatHex(MessageDigest.getInstance("SHA-256").digest(certificate)));
    } catch (NoSuchAlgorithmException absent) {
      throw new IllegalStateException("every Java has SHA-256", absent);
    }
  }

  /**
   * Implemented explicitly because a record's generated method is slow on first use, and this
   * method is called before the first connection is opened.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CertificateFingerprint fingerprint && text.equals(fingerprint.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
