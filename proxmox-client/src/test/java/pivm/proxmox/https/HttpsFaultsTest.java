package pivm.proxmox.https;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/** Servers that answer wrongly, without end or not at all, and nodes that take over. */
class HttpsFaultsTest {
  static final Endpoint DEAD = new Endpoint(URI.create("https://127.0.0.1:1"), Set.of());

  private static final ApiCall READ = ApiCall.get("/version");
  private static final ApiCall WRITE =
      ApiCall.put("/nodes/a/qemu/100/config").with("net0", "virtio,bridge=vmbr0");

  @Test
  void anAnswerThatNeverEndsIsGivenUpThoughTheServerKeepsSending() {
    try (var server =
            ScriptedServer.streaming(out -> {
              out.write("HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n".getBytes(US_ASCII));
              while (true) {
                out.write(' ');
                out.flush();
                Thread.onSpinWait();
              }
            });
        var proxmox =
            new HttpsProxmox(
                server
                    .settings()
                    .withTime(new Patient())
                    .withTimeouts(Duration.ofMillis(100), Duration.ofMillis(100)))) {
      assertThatThrownBy(() -> proxmox.call(WRITE))
          .isInstanceOf(ProxmoxException.Unreachable.class);
    }
  }

  @Test
  void anAnswerWithoutBoundsIsNotReadToItsEnd() {
    try (var server =
            ScriptedServer.streaming(out -> {
              out.write("HTTP/1.1 200 OK\r\n\r\n{\"data\":\"".getBytes(US_ASCII));
              var piece = new byte[1 << 16];
              while (true) {
                out.write(piece);
              }
            });
        var proxmox = new HttpsProxmox(server.settings().withLargestAnswer(1 << 20))) {
      assertThatThrownBy(() -> proxmox.call(WRITE)).hasMessageContaining("larger than 1 MiB");
    }
  }

  @Test
  void aReadThatProxmoxLosesBetweenItsNodesIsAskedAgainAndAWriteIsNot() {
    var answers = new AtomicInteger();
    try (var server =
            new ScriptedServer(request ->
                answers.incrementAndGet() % 2 == 1
                    ? ScriptedServer.json(596, "Broken pipe", "")
                    : ScriptedServer.data("7"));
        var proxmox = new HttpsProxmox(server.settings().withTime(new Patient()))) {
      assertThat(proxmox.call(READ).asText()).isEqualTo("7");
      var lost =
          catchThrowableOfType(ProxmoxException.NodeUnreachable.class, () -> proxmox.call(WRITE));
      assertThat(lost.mayHaveTakenEffect()).isTrue();
      assertThat(server.requests).hasSize(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"301 Moved Permanently", "308 Permanent Redirect", "404 Not Found"})
  void whatIsNoProxmoxIsNamedAsSuch(String status) {
    try (var server =
            new ScriptedServer(request ->
                "HTTP/1.1 "
                    + status
                    + "\r\nLocation: https://portal/\r\nContent-Length: 5\r\n\r\n<html");
        var proxmox = new HttpsProxmox(server.settings())) {
      assertThatThrownBy(() -> proxmox.call(WRITE))
          .isInstanceOf(ProxmoxException.NotProxmox.class)
          .hasMessageContaining(status.substring(0, 3) + " and redirects to https://portal/");
      assertThat(server.requests).hasSize(1);
    }
  }

  @Test
  void aPageInsteadOfDataIsNoProxmox() {
    try (var server = new ScriptedServer(request -> ScriptedServer.json(200, "OK", "<html>"));
        var proxmox = new HttpsProxmox(server.settings())) {
      assertThatThrownBy(() -> proxmox.call(READ))
          .isInstanceOf(ProxmoxException.NotProxmox.class)
          .hasMessageContaining("is not a Proxmox VE API");
    }
  }

  @Test
  void laterCallsStayWithTheNodeThatAnswers() {
    try (var silent = new ScriptedServer(request -> ScriptedServer.HANG_UP);
        var good = new ScriptedServer(request -> ScriptedServer.data("1"))) {
      HttpsSettings settings =
          good.settings()
              .withTime(new Patient())
              .withEndpoints(List.of(silent.node(), good.node()));
      try (var proxmox = new HttpsProxmox(settings)) {
        for (int i = 0; i < 5; i++) {
          proxmox.call(READ);
        }
        assertThat(silent.requests).hasSize(1);
        assertThat(good.requests).hasSize(5);
      }
    }
  }

  @Test
  void aLearntNodeTakesOverWhenTheNamedOneIsGone() {
    try (var good = new ScriptedServer(request -> ScriptedServer.data("1"))) {
      HttpsSettings settings = good.settings().withTime(new Patient()).withEndpoints(List.of(DEAD));
      try (var proxmox = new HttpsProxmox(settings)) {
        proxmox.fallBackTo(List.of(good.node()));
        proxmox.call(WRITE);
        assertThat(good.requests).hasSize(1);
      }
    }
  }

  @Test
  void aNamedNodeWithAnotherCertificateIsNeverPassedOver() {
    try (var server = new ScriptedServer(request -> ScriptedServer.data("1"))) {
      var other =
          new Endpoint(server.endpoint(), Set.of(CertificateFingerprint.parse("ab".repeat(32))));
      HttpsSettings settings =
          server
              .settings()
              .withTime(new Patient())
              .withEndpoints(
                  List.of(other, new Endpoint(server.endpoint(), Set.of(server.fingerprint))));
      try (var proxmox = new HttpsProxmox(settings)) {
        assertThatThrownBy(() -> proxmox.call(READ)).isInstanceOf(ProxmoxException.Untrusted.class);
        assertThat(server.requests).isEmpty();
      }
    }
  }

  @Test
  void aNodesNewCertificateIsAwaitedButALastingFaultOnlyOnce() {
    var refusals = new AtomicInteger(5);
    try (var server =
            new ScriptedServer(_ ->
                refusals.getAndDecrement() > 0
                    ? ScriptedServer.json(596, "SSL routines::certificate verify failed", "")
                    : ScriptedServer.data("7"));
        var proxmox = new HttpsProxmox(server.settings().withTime(new Patient()))) {
      assertThat(proxmox.call(WRITE).asText()).isEqualTo("7");
      refusals.set(100);
      assertThatThrownBy(() -> proxmox.call(READ)).hasMessageContaining("certificate");
      assertThat(refusals).as("ordinary reads don't wait").hasValue(97);
      assertThatThrownBy(() -> proxmox.call(WRITE)).hasMessageContaining("certificate");
      refusals.set(100);
      assertThatThrownBy(() -> proxmox.call(WRITE)).hasMessageContaining("certificate");
      assertThat(refusals).hasValueGreaterThanOrEqualTo(97);
    }
  }
}
