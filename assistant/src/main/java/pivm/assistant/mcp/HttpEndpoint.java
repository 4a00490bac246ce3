package pivm.assistant.mcp;

import static io.modelcontextprotocol.modern.McpSchema.LATEST_PROTOCOL_VERSION;

import io.modelcontextprotocol.modern.McpSchema.ErrorCodes;
import io.modelcontextprotocol.spec.ProtocolVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.assistant.ToolAnswer;
import pivm.assistant.ToolCalls;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.service.AccessRefused;
import pivm.server.service.AssistantService;
import pivm.server.web.McpEndpoint;

/**
 * Implements streamable HTTP without sessions: each request carries one message and gets one
 * response. It runs in the web process, which has no permissions on the cluster, so calls are
 * forwarded to the manager with the client's token.
 */
public final class HttpEndpoint implements McpEndpoint {
  private static final String VERSION = "mcp-protocol-version";

  private static final Set<String> VERSIONS =
      Set.of(
          ProtocolVersions.MCP_2025_03_26,
          ProtocolVersions.MCP_2025_06_18,
          ProtocolVersions.MCP_2025_11_25);

  private final Map<Boolean, McpProtocol> protocols = new ConcurrentHashMap<>();
  private final BiFunction<AssistantService, Boolean, McpProtocol> protocolFactory;

  /** Creates the endpoint for PIVM's tools. */
  public HttpEndpoint() {
    this(HttpEndpoint::protocol);
  }

  /**
   * @param protocolFactory creates the protocol, given the manager and a flag that says whether
   *     answers include structured data
   */
  HttpEndpoint(BiFunction<AssistantService, Boolean, McpProtocol> protocolFactory) {
    this.protocolFactory = protocolFactory;
  }

  @Override
  public Reply answer(
      AssistantService service, ClientRequest request, @Nullable Consumer<String> notices) {
    MessageBatch batch = MessageBatch.of(request.body());
    if (batch != null) {
      return answer(batch, service, request, notices);
    }
    ClientMessage message = ClientMessage.of(request.body());
    return message == null
        ? new Reply(400, McpProtocol.unreadable())
        : answer(message, service, request, notices);
  }

  private Reply answer(
      MessageBatch batch,
      AssistantService service,
      ClientRequest request,
      @Nullable Consumer<String> notices) {
    try {
      String answers =
          batch.answer(message -> {
            String answer = answer(message, service, request, notices).json();
            return answer.isEmpty() ? null : answer;
          });
      return answers == null ? new Reply(202, "") : new Reply(200, answers);
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      return new Reply(503, "");
    }
  }

  private Reply answer(
      ClientMessage first,
      AssistantService service,
      ClientRequest request,
      @Nullable Consumer<String> notices) {
    ClientMessage message = first;
    if (LATEST_PROTOCOL_VERSION.equals(request.headers().get(VERSION))) {
      message = message.withoutHandshake();
    }
    String mismatch = headerMismatch(message, request.headers());
    if (mismatch != null) {
      return new Reply(400, message.error(ErrorCodes.HEADER_MISMATCH, mismatch));
    }
    try {
      String answer =
          protocols
              .computeIfAbsent(
                  request.structured(), structured -> protocolFactory.apply(service, structured))
              .answer(
                  message, new ToolCalls.CallOrigin(request.token(), request.server()), notices);
      return answer == null
          ? new Reply(202, "")
          : new Reply(message.selfContained() ? status(answer) : 200, answer);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  private static McpProtocol protocol(AssistantService service, boolean structured) {
    String version = String.valueOf(HttpEndpoint.class.getPackage().getImplementationVersion());
    return new McpProtocol(
        (from, tool, arguments, progress) -> {
          String plan = arguments.text("plan", "");
          try (var _ = ProgressReporter.begin(service, from.client(), plan, progress)) {
            var result =
                service.call(from.client(), tool, JsonText.write(arguments), from.server());
            return new ToolAnswer(
                result.text(), result.error(), JsonText.read(result.data()).asObject());
          } catch (AccessRefused refused) {
            return new ToolAnswer(refused.sentence(), true);
          }
        },
        version,
        structured);
  }

  /**
   * Reports any mismatch between the headers and the message, because proxies may have used the
   * headers for routing.
   */
  private static @Nullable String headerMismatch(
      ClientMessage message, Map<String, String> headers) {
    String version = headers.get(VERSION);
    if (!message.selfContained()) {
      return version == null || VERSIONS.contains(version)
          ? null
          : "This MCP-Protocol-Version isn't supported";
    }
    if (!message.version().isEmpty() && !message.version().equals(version)) {
      return "MCP-Protocol-Version must match the message";
    }
    String name = message.name();
    boolean same =
        message.method().equals(headers.get("mcp-method"))
            && (name == null || name.equals(HeaderText.read(headers.get("mcp-name"))));
    return same ? null : "Mcp-Method and Mcp-Name must match the message";
  }

  /**
   * Returns the HTTP status for an error, as defined by the protocol revision that has no
   * handshake.
   */
  private static int status(String answer) {
    Json.Obj error = JsonText.read(answer).asObject().get("error").asObject();
    int code = (int) error.integer("code", 0);
    return switch (code) {
      case 0, ErrorCodes.INTERNAL_ERROR -> 200;
      case ErrorCodes.METHOD_NOT_FOUND -> 404;
      default -> 400;
    };
  }
}
