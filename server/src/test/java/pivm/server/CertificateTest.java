package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.server.service.ClusterService;
import pivm.server.socket.SocketCaller;
import pivm.server.web.PageServer;
import pivm.server.web.PemKeys;

/** The certificate of the page, and its renewal. */
@Tag("long")
class CertificateTest {
  private static final char[] WORD = "changeit".toCharArray();

  @TempDir Path folder;

  private record Made(String certificate, String key) {
    String both() {
      return certificate + key;
    }
  }

  private Made made(String name, String algorithm) throws Exception {
    Path file = folder.resolve(name + algorithm);
    int ended =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                "a",
                "-keyalg",
                algorithm,
                "-dname",
                "CN=" + name,
                "-ext",
                "san=dns:" + name,
                "-storetype",
                "PKCS12",
                "-keystore",
                file.toString(),
                "-storepass",
                new String(WORD))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("said").toFile())
            .start()
            .waitFor();
    assertThat(ended).as(Files.readString(folder.resolve("said"))).isZero();
    KeyStore store = KeyStore.getInstance(file.toFile(), WORD);
    return new Made(
        pem("CERTIFICATE", store.getCertificate("a").getEncoded()),
        pem("PRIVATE KEY", store.getKey("a", WORD).getEncoded()));
  }

  private static String pem(String what, byte[] bytes) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n";
  }

  /** Who answers, and how, when it is called by a name. */
  private static String asked(int port, String host) throws Exception {
    var context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new Anybody()}, null);
    var address = InetAddress.getLoopbackAddress();
    try (var socket = (SSLSocket) context.getSocketFactory().createSocket(address, port)) {
      String request = "GET /icon.svg HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      InputStream answer = socket.getInputStream();
      String status = new String(answer.readNBytes(12), StandardCharsets.US_ASCII);
      var shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return shown.getSubjectX500Principal().getName() + " " + status.substring(9);
    }
  }

  private static final class Anybody implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  @Test
  void anotherCertificateIsShownOnceItIsRenewedAndItsNamesCount() throws Exception {
    Made first = made("pve-1.example.org", "RSA");
    Made second = made("pve-2.example.org", "EC");
    ClusterService nobody = SocketCaller.of(folder.resolve("none"), ClusterService.class);
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (PageServer pages =
        PageServer.start(
            address, PemKeys.read(first.both()), Set.of("Known.example.org"), nobody)) {
      assertThat(asked(pages.port(), "pve-1.example.org")).isEqualTo("CN=pve-1.example.org 200");
      assertThat(asked(pages.port(), "known.example.org")).endsWith("200");
      assertThat(asked(pages.port(), "pve-2.example.org")).endsWith("421");
      pages.renew(PemKeys.read(second.both()));
      assertThat(asked(pages.port(), "pve-2.example.org")).isEqualTo("CN=pve-2.example.org 200");
      assertThat(asked(pages.port(), "rebound.evil.example")).endsWith("421");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void aKeyOfAnotherCertificateIsRefused(String algorithm) throws Exception {
    String mixed =
        made("a.example.org", algorithm).certificate() + made("b.example.org", algorithm).key();
    assertThatThrownBy(() -> PemKeys.read(mixed))
        .isInstanceOf(GeneralSecurityException.class)
        .hasMessageContaining("doesn't match the certificate");
  }
}
