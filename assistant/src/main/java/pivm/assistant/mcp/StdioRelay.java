package pivm.assistant.mcp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.http.OutgoingHttp;
import pivm.engine.orders.assistant.ClientTokens;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.TlsConnector;

/**
 * Forwards messages to a server, on behalf of clients that can only talk to a local process. This
 * process needs only the client's token.
 */
final class StdioRelay implements StdioServer.MessageHandler {
  static final String URL = "PIVM_ASSISTANT_URL";
  private static final String TOKEN = "PIVM_ASSISTANT_TOKEN";
  private static final String FINGERPRINT = "PIVM_ASSISTANT_FINGERPRINT";
  private static final int UNREACHABLE = -32000;
  private static final int ACCEPTED = 202;

  /** The prefix of each message in an event stream. */
  private static final String DATA = "data:";

  /** This timeout is longer than any tool ever waits. */
  private static final Duration TIMEOUT = Duration.ofSeconds(150);

  private final URI address;
  private final String token;
  private final @Nullable SSLContext trust;
  private final Consumer<String> notices;
  private @Nullable HttpClient client;

  /**
   * @param environment holds the server's address, the token and, for a self-signed certificate,
   *     its SHA-256 fingerprint
   * @param structured true if answers should also contain structured data
   * @param notices receives notifications before a response
   */
  StdioRelay(Map<String, String> environment, boolean structured, Consumer<String> notices) {
    this.notices = notices;
    this.address =
        URI.create(
            environment.getOrDefault(URL, "").replaceFirst("/(mcp/?)?$", "")
                + "/mcp"
                + (structured ? "?structured=1" : ""));
    if (!ClientTokens.isSafe(address.toString())) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          URL
              + " must start with https://, because the token would otherwise be sent unencrypted.");
    }
    this.token = environment.getOrDefault(TOKEN, "");
    String print = environment.getOrDefault(FINGERPRINT, "");
    this.trust = print.isEmpty() ? null : only(print);
  }

  private OutgoingHttp http() {
    OutgoingHttp direct = OutgoingHttp.direct(Duration.ofSeconds(10), TIMEOUT);
    return trust == null ? direct : direct.trusting(trust);
  }

  /** Creates the client for the first message, so that it doesn't slow down the start. */
  private synchronized HttpClient client() {
    if (client == null) {
      client = http().client().build();
    }
    return client;
  }

  private HttpRequest request(ClientMessage message) {
    HttpRequest.Builder request =
        http()
            .request(address)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .header("Accept", "application/json, text/event-stream")
            .POST(HttpRequest.BodyPublishers.ofString(message.text()));
    if (message.selfContained()) {
      request.header("MCP-Protocol-Version", message.version());
      request.header("Mcp-Method", message.method());
      String name = message.name();
      if (name != null) {
        request.header("Mcp-Name", HeaderText.write(name));
      }
    }
    return request.build();
  }

  @Override
  public @Nullable String answer(ClientMessage message) throws IOException, InterruptedException {
    try {
      HttpResponse<Stream<String>> reply =
          client().send(request(message), HttpResponse.BodyHandlers.ofLines());
      String answer = answer(reply);
      return answer != null || reply.statusCode() == ACCEPTED
          ? answer
          : refusal(
              message,
              reply.statusCode() == 401
                  ? "PIVM's server rejected this token. A person can create a new one: pivm"
                      + " assistant connect"
                  : address + " answers with " + reply.statusCode());
    } catch (IllegalArgumentException odd) {
      return refusal(message, "This message can't be forwarded: " + odd.getMessage());
    } catch (UncheckedIOException cut) {
      return refusal(message, address + " closed the connection too early: " + cut.getMessage());
    } catch (IOException away) {
      return refusal(message, address + " can't be reached: " + away.getMessage());
    }
  }

  /**
   * Returns the response to the message, and forwards notifications at once. Responses in other
   * formats, such as those from proxies, are dropped.
   */
  private @Nullable String answer(HttpResponse<Stream<String>> reply) {
    boolean events =
        reply.headers().firstValue("Content-Type").orElse("").startsWith("text/event-stream");
    try (Stream<String> lines = reply.body()) {
      Stream<String> messages =
          events
              ? lines
                  .filter(line -> line.startsWith(DATA))
                  .map(line -> line.substring(DATA.length()).strip())
              : Stream.of(lines.collect(Collectors.joining(" ")));
      return messages.filter(this::answers).findFirst().orElse(null);
    }
  }

  private boolean answers(String text) {
    ClientMessage message = ClientMessage.of(text);
    if (message == null || !message.form().has("jsonrpc")) {
      return false;
    }
    if (!message.method().isEmpty()) {
      notices.accept(text);
      return false;
    }
    return true;
  }

  private static @Nullable String refusal(ClientMessage message, String why) {
    return message.id().isEmpty() ? null : message.error(UNREACHABLE, why);
  }

  private static SSLContext only(String fingerprint) {
    try {
      return TlsConnector.context(Set.of(CertificateFingerprint.parse(fingerprint)));
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(ExitCode.WRONG_USAGE, FINGERPRINT + ": " + wrong.getMessage());
    }
  }
}
