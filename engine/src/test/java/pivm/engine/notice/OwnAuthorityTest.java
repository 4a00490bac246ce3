package pivm.engine.notice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.http.OutgoingHttp;
import pivm.engine.workers.image.WebClient;
import pivm.simulator.state.Certificate;

/** Connects to servers whose certificate comes from a company's own authority. */
@Tag("user")
class OwnAuthorityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final Certificate authority = Certificate.authority("Example CA");
  private final HttpsServer web;
  private final ServerSocket mail;

  OwnAuthorityTest() throws Exception {
    SSLContext tls = authority.issue("localhost").context();
    web = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    web.setHttpsConfigurator(new HttpsConfigurator(tls));
    web.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    web.start();
    mail = tls.getServerSocketFactory().createServerSocket(0, 5, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::acceptMail);
  }

  private void acceptMail() {
    while (!mail.isClosed()) {
      try (Socket one = mail.accept();
          var in =
              new BufferedReader(
                  new InputStreamReader(one.getInputStream(), StandardCharsets.US_ASCII))) {
        one.getOutputStream().write("220 mail\r\n".getBytes(StandardCharsets.US_ASCII));
        while (in.readLine() != null) {
          one.getOutputStream().write("250 ok\r\n".getBytes(StandardCharsets.US_ASCII));
        }
      } catch (IOException gone) {
        // The client has refused the certificate, or the test is over.
      }
    }
  }

  @AfterEach
  void stop() throws IOException {
    web.stop(0);
    mail.close();
  }

  @Test
  void everyKindOfConnectionTrustsTheNamedBundleButOnlyForTheCertificatesOwnName()
      throws Exception {
    Path bundle = Files.writeString(folder.resolve("bundle.pem"), authority.pem());
    Path said = folder.resolve("said");
    var command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Connections.class.getName(),
            Integer.toString(web.getAddress().getPort()),
            Integer.toString(mail.getLocalPort()));
    command.environment().put("SSL_CERT_FILE", bundle.toString());
    command.redirectErrorStream(true).redirectOutput(said.toFile()).start().waitFor();
    assertThat(Files.readAllLines(said))
        .containsSubsequence(
            "localhost webhook: trusted",
            "localhost mail: trusted",
            "localhost download: trusted",
            "localhost single request: trusted",
            "localhost client: trusted",
            "127.0.0.1 webhook: refused",
            "127.0.0.1 mail: refused",
            "127.0.0.1 download: refused",
            "127.0.0.1 single request: refused",
            "127.0.0.1 client: refused");
  }

  @Test
  void anAuthorityIsRefusedUntilItIsAddedToTheBundle() throws Exception {
    Path bundle = folder.resolve("bundle.pem");
    Files.writeString(bundle, Certificate.authority("Another CA").pem());
    Files.setLastModifiedTime(bundle, FileTime.from(Instant.EPOCH));
    var client =
        new WebClient(Map.of("SSL_CERT_FILE", bundle.toString()), "test", TIMEOUT, TIMEOUT);
    URI address = URI.create("https://localhost:" + web.getAddress().getPort() + "/");
    assertThatThrownBy(() -> client.page(address)).hasMessageContaining("certificate");

    Files.writeString(bundle, authority.pem());
    assertThat(client.page(address).text()).isEmpty();
  }

  /** Runs in a process of its own, which has the variable. */
  static final class Connections {
    private interface Attempt {
      void make() throws Exception;
    }

    public static void main(String[] ports) {
      for (String host : List.of("localhost", "127.0.0.1")) {
        URI web = URI.create("https://" + host + ":" + ports[0] + "/");
        URI mail = URI.create("smtps://" + host + ":" + ports[1]);
        var notice = new Notice(Notice.Event.FAILED, "1 failed", List.of(), "pivm plan");
        OutgoingHttp http = OutgoingHttp.direct(TIMEOUT, TIMEOUT);
        report(host + " webhook", () -> new Webhook(web, null, null).send(notice, "pve-1"));
        report(
            host + " mail",
            () -> new SmtpMail(mail, null, "pivm@example.org", List.of("ops@example.org")).check());
        report(
            host + " download",
            () -> new WebClient(System.getenv(), "test", TIMEOUT, TIMEOUT).page(web));
        // Backup servers get single requests, and forges a client.
        report(host + " single request", () -> http.open(web).getResponseCode());
        report(
            host + " client",
            () -> {
              try (HttpClient client = http.client().build()) {
                client.send(http.request(web).build(), HttpResponse.BodyHandlers.discarding());
              }
            });
      }
    }

    private static void report(String kind, Attempt attempt) {
      try {
        attempt.make();
        System.out.println(kind + ": trusted");
      } catch (Exception failed) {
        System.out.println(kind + ": refused\n" + failed);
      }
    }

    private Connections() {}
  }
}
