package pivm.engine.http;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The certificate authorities that git trusts on this machine, including a company's own. */
final class CertificateAuthorities {
  private static final Path SYSTEM = Path.of("/etc/ssl/certs/ca-certificates.crt");

  static SSLContext context() {
    return context(SYSTEM);
  }

  static SSLContext context(Path bundle) {
    try {
      if (!Files.isReadable(bundle)) {
        return SSLContext.getDefault();
      }
      var store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      int count = 0;
      try (InputStream file = Files.newInputStream(bundle)) {
        for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
          store.setCertificateEntry("authority-" + count++, one);
        }
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      var context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException broken) {
      throw new IllegalStateException(bundle + " can't be used: " + broken.getMessage(), broken);
    }
  }

  private CertificateAuthorities() {}
}
