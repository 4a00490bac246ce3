package pivm.proxmox.https;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The authorities that this machine trusts: Java's, and the operating system's. A packaged runtime
 * has a list of its own, which lacks a company's authority.
 *
 * @param bundle the value of {@code SSL_CERT_FILE}; empty for the system's usual file
 */
public record MachineTrust(String bundle) {
  private static final List<String> USUAL =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/cert.pem");
  private static final Integer DNS_NAME = 2;

  /** Has one list of authorities check a server. */
  @FunctionalInterface
  interface Check {
    void with(X509ExtendedTrustManager authorities) throws CertificateException;
  }

  public static MachineTrust of(Map<String, String> environment) {
    return new MachineTrust(environment.getOrDefault("SSL_CERT_FILE", ""));
  }

  /** Says why a server isn't trusted; null if it is. */
  @Nullable GeneralSecurityException objection(Check check) {
    try {
      check.with(manager(null));
      return null;
    } catch (GeneralSecurityException unknownToJava) {
      for (String file : bundle.isEmpty() ? USUAL : List.of(bundle)) {
        try {
          check.with(trusting(Files.readString(Path.of(file), StandardCharsets.ISO_8859_1)));
          return null;
        } catch (IOException | GeneralSecurityException unknown) {
          unknownToJava.addSuppressed(unknown);
        }
      }
      return unknownToJava;
    }
  }

  /** Returns a certificate's host names; none unless one of the authorities vouches for them. */
  List<String> names(X509Certificate[] chain, String type) throws CertificateException {
    Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
    return names == null || objection(one -> one.checkServerTrusted(chain, type)) != null
        ? List.of()
        : names.stream()
            .filter(one -> DNS_NAME.equals(one.getFirst()))
            .map(one -> String.valueOf(one.get(1)).toLowerCase(Locale.ROOT))
            .toList();
  }

  /** Trusts only the authorities in a PEM text. */
  static X509ExtendedTrustManager trusting(String pem) throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    try {
      store.load(null, null);
    } catch (IOException impossible) {
      throw new GeneralSecurityException(impossible);
    }
    var text = new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1));
    for (var one : CertificateFactory.getInstance("X.509").generateCertificates(text)) {
      store.setCertificateEntry(Integer.toString(store.size()), one);
    }
    return manager(store);
  }

  private static X509ExtendedTrustManager manager(@Nullable KeyStore store)
      throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager extended
          && extended.getAcceptedIssuers().length > 0) {
        return extended;
      }
    }
    throw new GeneralSecurityException("no authority is known");
  }
}
