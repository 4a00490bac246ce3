package pivm.proxmox.https;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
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
  private final @Nullable Renewals renewals;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable SSLSocketFactory cachedFactory;

  /**
   * The constructor is cheap: Java's TLS classes aren't loaded until the first connection is
   * opened.
   */
  TlsConnector(Endpoint endpoint) {
    this.ownNode = endpoint.ownNode();
    this.pinned = endpoint.trusted();
    this.renewals = endpoint.renewals();
  }

  /**
   * @param quick true to offer only the fast key exchange and ciphers; a restricted server may
   *     refuse them
   */
  SSLSocket wrap(Socket plain, String host, int port, boolean quick) throws IOException {
    var socket = (SSLSocket) factory().createSocket(plain, host, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    if (pinned.isEmpty() || renewals != null) {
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
            pinned.isEmpty() || ownNode != null || renewals != null
                ? context(new ServerTrust(pinned, ownNode, renewals)).getSocketFactory()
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
    return context(new ServerTrust(pinned, null, null));
  }

  static SSLContext context(TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");

      context.init(null, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException broken) {
      throw new IllegalStateException("this Java runtime cannot make TLS connections", broken);
    }
  }
}
