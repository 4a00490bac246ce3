package pivm.simulator.fault;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Controls the faults of a simulated cluster in another process.
 *
 * @param endpoint the URL shown by {@code pivm sim}
 * @param token {@code user@realm!name=secret}
 * @param fingerprint SHA-256 fingerprint of the certificate, in Proxmox's format
 */
public record FaultClient(URI endpoint, String token, String fingerprint) {
  private static final int MILLIS = 10_000;

  /**
   * An answer and its body. The body is normally JSON, but may not be if the server isn't a
   * simulated cluster.
   */
  public record Reply(int status, String text) {}

  /**
   * Sends a request to the fault API.
   *
   * @param below the path below {@link Rehearsal#PATH}: the ID of a fault, or empty
   * @throws IOException if the server doesn't answer or has another certificate
   */
  public Reply send(String method, String below, Map<String, String> form) throws IOException {
    return ask(method, Rehearsal.PATH + (below.isEmpty() ? "" : "/" + below), form);
  }

  Reply ask(String method, String path, Map<String, String> form) throws IOException {
    var address = endpoint.resolve(path);
    var connection = (HttpsURLConnection) address.toURL().openConnection();
    try {
      connection.setSSLSocketFactory(context().getSocketFactory());
      // The fingerprint identifies the certificate, so the host name doesn't matter.
      connection.setHostnameVerifier((host, session) -> true);
      connection.setConnectTimeout(MILLIS);
      connection.setReadTimeout(MILLIS);
      connection.setRequestMethod(method);
      connection.setRequestProperty("Authorization", "PVEAPIToken=" + token);
      if (!form.isEmpty()) {
        connection.setDoOutput(true);
        connection.getOutputStream().write(encoded(form).getBytes(StandardCharsets.UTF_8));
      }
      int status = connection.getResponseCode();
      try (var body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        String text =
            body == null ? "" : new String(body.readNBytes(1 << 20), StandardCharsets.UTF_8);
        return new Reply(status, text);
      }
    } finally {
      connection.disconnect();
    }
  }

  private static String encoded(Map<String, String> form) {
    return form.entrySet().stream()
        .map(e -> e.getKey() + "=" + URLEncoder.encode(e.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&"));
  }

  private SSLContext context() throws IOException {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new PinnedTrustManager(fingerprint)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java runtime can't make TLS connections", e);
    }
  }

  @Override
  public String toString() {
    return endpoint.toString();
  }

  /** Trusts a single certificate. */
  private record PinnedTrustManager(String fingerprint) implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("no clients are expected");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(chain[0].getEncoded());
        String print = HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest);
        if (!print.equalsIgnoreCase(fingerprint)) {
          throw new CertificateException("the certificate has the fingerprint " + print);
        }
      } catch (GeneralSecurityException e) {
        throw e instanceof CertificateException known ? known : new CertificateException(e);
      }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
