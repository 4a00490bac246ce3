package pivm.proxmox.https;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The authorities that this machine trusts: Java's, and the operating system's. A packaged runtime
 * has a list of its own, which lacks a company's authority. Every connection without a pinned
 * fingerprint follows this rule.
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

  /**
   * Each bundle is read when the first connection needs it, and again only if it has changed, so
   * that a running server learns of a new authority.
   */
  private static final Map<File, TrustStore> STORES = new ConcurrentHashMap<>();

  private record TrustStore(
      long modified,
      X509ExtendedTrustManager authorities,
      SSLContext context,
      SSLSocketFactory sockets) {}

  /** Has the authorities check a server. */
  @FunctionalInterface
  interface Check {
    void with(X509ExtendedTrustManager authorities) throws CertificateException;
  }

  public static MachineTrust of(Map<String, String> environment) {
    return new MachineTrust(environment.getOrDefault("SSL_CERT_FILE", ""));
  }

  /** Follows this process's own {@code SSL_CERT_FILE}. */
  public static MachineTrust ofProcess() {
    return of(System.getenv());
  }

  public SSLContext context() {
    return store().context();
  }

  /** Returns the same factory each time, since Java only reuses the connections of one factory. */
  public SSLSocketFactory sockets() {
    return store().sockets();
  }

  /** Says why a server isn't trusted; null if it is. */
  @Nullable GeneralSecurityException objection(Check check) {
    try {
      check.with(store().authorities());
      return null;
    } catch (CertificateException unknown) {
      return unknown;
    }
  }

  private TrustStore store() {
    File file =
        (bundle.isEmpty() ? USUAL : List.of(bundle))
            .stream().map(File::new).filter(File::canRead).findFirst().orElse(new File(bundle));
    long modified = file.lastModified();
    return STORES.compute(
        file,
        (_, known) -> known != null && known.modified() == modified ? known : read(file, modified));
  }

  private static TrustStore read(File file, long modified) {
    try {
      var all = new ArrayList<Certificate>(List.of(manager(null).getAcceptedIssuers()));
      try {
        all.addAll(certificates(Files.readString(file.toPath(), StandardCharsets.ISO_8859_1)));
      } catch (IOException | CertificateException unusable) {
        // Java's authorities still count, and a server that needs the bundle is refused.
      }
      X509ExtendedTrustManager authorities = trusting(all);
      SSLContext context = TlsConnector.context(authorities);
      return new TrustStore(modified, authorities, context, context.getSocketFactory());
    } catch (GeneralSecurityException broken) {
      throw new IllegalStateException("this Java runtime cannot check certificates", broken);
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
    Collection<? extends Certificate> authorities = certificates(pem);
    if (authorities.isEmpty()) {
      throw new GeneralSecurityException("no authority is known");
    }
    return trusting(authorities);
  }

  private static Collection<? extends Certificate> certificates(String pem)
      throws CertificateException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1)));
  }

  private static X509ExtendedTrustManager trusting(Collection<? extends Certificate> authorities)
      throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    try {
      store.load(null, null);
    } catch (IOException impossible) {
      throw new GeneralSecurityException(impossible);
    }
    for (Certificate one : authorities) {
      store.setCertificateEntry(Integer.toString(store.size()), one);
    }
    return manager(store);
  }

  private static X509ExtendedTrustManager manager(@Nullable KeyStore store)
      throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager extended) {
        return extended;
      }
    }
    throw new GeneralSecurityException("no trust manager for X.509");
  }
}
