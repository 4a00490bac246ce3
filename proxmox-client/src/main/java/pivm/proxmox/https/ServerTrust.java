package pivm.proxmox.https;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.NodeCertificates;
import pivm.proxmox.ProxmoxException;

/** Decides whether a server's certificate is accepted. The rules are those of {@link Endpoint}. */
final class ServerTrust extends X509ExtendedTrustManager {
  private final Set<CertificateFingerprint> pinned;
  private final @Nullable Path ownNode;
  private final Renewals renewals;

  ServerTrust(
      Set<CertificateFingerprint> pinned, @Nullable Path ownNode, @Nullable Renewals renewals) {
    this.pinned = pinned;
    this.ownNode = ownNode;
    this.renewals =
        renewals != null
            ? renewals
            : new Renewals(
                null, pinned.isEmpty() ? MachineTrust.ofProcess() : null, Set.of(), null);
  }

  private void check(X509Certificate[] chain, String type, MachineTrust.Check forHost)
      throws CertificateException {
    CertificateFingerprint shown = CertificateFingerprint.of(chain[0]);
    if (pinned.contains(shown)
        || NodeCertificates.PRESENTED.stream().anyMatch(name -> isOwn(chain[0], name))
        || renewals.isSignedByAuthority(chain, type)) {
      return;
    }
    MachineTrust machine = renewals.machine();
    if (machine == null) {
      throw refusal(shown, List.of(), null);
    }
    GeneralSecurityException why = machine.objection(forHost);
    if (why != null) {
      List<String> names = machine.names(chain, type);
      if (Collections.disjoint(names, renewals.names())) {
        throw refusal(shown, names, why);
      }
    }
  }

  private boolean isOwn(X509Certificate shown, String name) {
    if (ownNode == null || pinned.isEmpty()) {
      return false;
    }
    try (InputStream file = Files.newInputStream(ownNode.resolve(name))) {
      return shown.equals(CertificateFactory.getInstance("X.509").generateCertificate(file));
    } catch (IOException | CertificateException none) {
      return false;
    }
  }

  private CertificateException refusal(
      CertificateFingerprint shown, List<String> names, @Nullable GeneralSecurityException why) {
    List<String> trusted = pinned.stream().map(CertificateFingerprint::text).sorted().toList();
    String message;
    if (renewals.remedy() != null) {
      message =
          "the certificate with the fingerprint " + shown + " is unknown. " + renewals.remedy();
    } else if (trusted.isEmpty()) {
      message =
          "this machine does not trust the certificate ("
              + (why == null ? "it has expired, or has another authority" : why.getMessage())
              + "). Its SHA-256 fingerprint is "
              + shown
              + ": compare it with the output of 'pvenode cert info' on the node and pin it, or install a certificate that this machine trusts";
    } else {
      message =
          "the certificate has the fingerprint "
              + shown
              + ", not the pinned "
              + String.join(" or ", trusted)
              + ". If the node's certificate was renewed, verify the new fingerprint with 'pvenode cert info' on the node and pin it. If it wasn't renewed, another machine may be impersonating the node";
    }
    return new TlsConnector.NotTrusted(
        message,
        new ProxmoxException.Certificate(shown.text(), trusted, names, renewals.remedy()),
        why);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, type, one -> one.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, type, one -> one.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, type, one -> one.checkServerTrusted(chain, type));
  }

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
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("no clients are expected");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
