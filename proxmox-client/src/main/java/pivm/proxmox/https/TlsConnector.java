package pivm.proxmox.https;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ProxmoxException;

/** Opens TLS connections to servers whose certificate is pinned or trusted by this machine. */
public final class TlsConnector {

  /** Thrown during the handshake; the message describes the problem and how to fix it. */
  static final class NotTrusted extends CertificateException {
    private static final long serialVersionUID = 1;

    final ProxmoxException.Certificate certificate;

    NotTrusted(
        String message, ProxmoxException.Certificate certificate, @Nullable Throwable cause) {
      super(message, cause);
      this.certificate = certificate;
    }
  }

  /**
   * The key exchange to offer; every OpenSSL version since 1.1.0 supports it. By default, Java also
   * generates a key for a NIST curve, and generating the first such key takes longer than the rest
   * of the handshake.
   */
  private static final String[] QUICK_GROUPS = {"x25519"};

  /**
   * The ciphers to offer: the one that TLS 1.3 requires of every server, and its equivalents in TLS
   * 1.2. They are as strong as the key exchange, and spare a new process the start of SHA-384.
   */
  private static final Set<String> QUICK_CIPHERS =
      Set.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");

  /**
   * Connectors with the same pins share their TLS sessions, so that a process which runs many
   * commands can skip most of each handshake.
   */
  private static final Map<Set<CertificateFingerprint>, SSLSocketFactory> PINNED =
      new ConcurrentHashMap<>();

  private final Set<CertificateFingerprint> pinned;
  private final @Nullable Path ownNode;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable SSLSocketFactory cachedFactory;

  /**
   * The constructor is cheap: Java's TLS classes aren't loaded until the first connection is
   * opened.
   */
  TlsConnector(Set<CertificateFingerprint> pinned, @Nullable Path ownNode) {
    this.ownNode = ownNode;
    this.pinned = pinned;
  }

  /**
   * @param quick true to offer only the fast key exchange and ciphers; a restricted server may
   *     refuse them
   */
  SSLSocket wrap(Socket plain, String host, int port, boolean quick) throws IOException {
    var socket = (SSLSocket) factory().createSocket(plain, host, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    if (pinned.isEmpty()) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    if (quick) {
      parameters.setNamedGroups(QUICK_GROUPS);
      parameters.setCipherSuites(
          Stream.of(parameters.getCipherSuites())
              .filter(QUICK_CIPHERS::contains)
              .toArray(String[]::new));
    }
    socket.setSSLParameters(parameters);
    return socket;
  }

  /**
   * Initialises Java's TLS classes in the background, so that the first connection needn't wait.
   */
  public static void warmUp() {
    var thread = new WarmUp();
    thread.setDaemon(true);
    thread.start();
  }

  private static final class WarmUp extends Thread {
    @Override
    public void run() {
      try {
        var _ = SSLContext.getInstance("TLS");
      } catch (GeneralSecurityException broken) {
        // The first connection reports it.
      }
    }
  }

  /** Returns the certificate error that caused a failure; null if the failure has another cause. */
  static @Nullable NotTrusted refusal(@Nullable Throwable failure) {
    for (Throwable at = failure; at != null; at = at.getCause()) {
      if (at instanceof NotTrusted refused) {
        return refused;
      }
    }
    return null;
  }

  private SSLSocketFactory factory() {
    lock.lock();
    try {
      SSLSocketFactory factory = cachedFactory;
      if (factory == null) {
        factory =
            pinned.isEmpty() || ownNode != null
                ? context(pinned, ownNode).getSocketFactory()
                : PINNED.computeIfAbsent(pinned, pins -> context(pins).getSocketFactory());
        cachedFactory = factory;
      }
      return factory;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Creates a TLS context for other HTTP clients.
   *
   * @param pinned fingerprints of the only accepted certificates; empty to use this machine's
   *     trusted authorities
   */
  public static SSLContext context(Set<CertificateFingerprint> pinned) {
    return context(pinned, null);
  }

  private static SSLContext context(Set<CertificateFingerprint> pinned, @Nullable Path ownNode) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      TrustManager trust =
          pinned.isEmpty() ? new Trusted(systemTrust()) : new Pinned(pinned, ownNode);
      context.init(null, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException broken) {
      throw new IllegalStateException("this Java runtime cannot make TLS connections", broken);
    }
  }

  private static X509ExtendedTrustManager systemTrust() throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager extended) {
        return extended;
      }
    }
    throw new GeneralSecurityException("the Java runtime has no trust store");
  }

  /** Verifies servers only: this client has no certificate and accepts no connections. */
  private abstract static class ServerTrust extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      throw new CertificateException("no clients are expected");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      throw new CertificateException("no clients are expected");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("no clients are expected");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /** Accepts only certificates with a pinned fingerprint, regardless of names and issuers. */
  private static final class Pinned extends ServerTrust {
    private final Set<CertificateFingerprint> expected;

    private final @Nullable Path ownNode;

    Pinned(Set<CertificateFingerprint> expected, @Nullable Path ownNode) {
      this.expected = expected;
      this.ownNode = ownNode;
    }

    private boolean isOwn(X509Certificate shown, String name) {
      if (ownNode == null) {
        return false;
      }
      try (InputStream file = Files.newInputStream(ownNode.resolve(name))) {
        return shown.equals(CertificateFactory.getInstance("X.509").generateCertificate(file));
      } catch (IOException | CertificateException none) {
        return false;
      }
    }

    private void check(X509Certificate[] chain) throws CertificateException {
      CertificateFingerprint actual = CertificateFingerprint.of(chain[0]);
      if (!expected.contains(actual)
          && ClusterEndpoints.CERTIFICATES.stream().noneMatch(name -> isOwn(chain[0], name))) {
        List<String> trusted =
            expected.stream().map(CertificateFingerprint::text).sorted().toList();
        throw new NotTrusted(
            "the certificate has the fingerprint "
                + actual
                + ", not the pinned "
                + String.join(" or ", trusted)
                + ". If the node's certificate was renewed, verify the new fingerprint with 'pvenode cert info' on the node and pin it. If it wasn't renewed, another machine may be impersonating the node",
            new ProxmoxException.Certificate(actual.text(), trusted),
            null);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }
  }

  /**
   * Uses this machine's trusted authorities. If a certificate isn't trusted, the error message
   * contains its fingerprint, so that the user can pin it.
   */
  private static final class Trusted extends ServerTrust {
    private final X509ExtendedTrustManager system;

    Trusted(X509ExtendedTrustManager system) {
      this.system = system;
    }

    private static CertificateException refused(X509Certificate[] chain, CertificateException why) {
      return new NotTrusted(
          "this machine does not trust the certificate ("
              + why.getMessage()
              + "). Its SHA-256 fingerprint is "
              + CertificateFingerprint.of(chain[0])
              + ": compare it with the output of 'pvenode cert info' on the node and pin it, or install a"
              + " certificate that this machine trusts",
          new ProxmoxException.Certificate(CertificateFingerprint.of(chain[0]).text(), List.of()),
          why);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      try {
        system.checkServerTrusted(chain, type, socket);
      } catch (CertificateException why) {
        throw refused(chain, why);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      try {
        system.checkServerTrusted(chain, type, engine);
      } catch (CertificateException why) {
        throw refused(chain, why);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        system.checkServerTrusted(chain, type);
      } catch (CertificateException why) {
        throw refused(chain, why);
      }
    }
  }
}
