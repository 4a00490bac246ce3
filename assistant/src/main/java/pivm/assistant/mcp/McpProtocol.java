package pivm.assistant.mcp;

import io.modelcontextprotocol.common.McpTransportContext;
import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.jackson3.JacksonMcpJsonMapper;
import io.modelcontextprotocol.modern.JsonRpc;
import io.modelcontextprotocol.modern.server.McpServer;
import io.modelcontextprotocol.modern.server.McpTransportResponse;
import io.modelcontextprotocol.server.McpStatelessServerHandler;
import io.modelcontextprotocol.spec.McpSchema;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.assistant.ToolCalls;
import pivm.assistant.ToolCatalog;
import tools.jackson.databind.json.JsonMapper;

/**
 * Answers messages from any transport. Tools need no session, so clients with and without a
 * handshake are handled alike.
 */
final class McpProtocol {
  /** The keys that handlers use to look up the caller and the progress listener. */
  static final String FROM = "pivm.from";

  static final String NOTICES = "pivm.notices";

  private static final String BROKEN =
      "{\"jsonrpc\":\"2.0\",\"id\":null,\"error\":{\"code\":%d,\"message\":\"%s\"}}";

  static {
    // Without this setting, the SDK would warn that no logging backend is installed.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
  }

  static final McpJsonMapper JSON = new JacksonMcpJsonMapper(JsonMapper.shared());

  private final ServerFeatures offering;
  private final String version;
  private @Nullable McpStatelessServerHandler handshake;
  private @Nullable McpServer statelessServer;

  /**
   * @param structured true if clients are programs that also want structured data
   */
  McpProtocol(ToolCalls calls, String version, boolean structured) {
    this(new ServerFeatures.Tools(new ProtocolForms(calls, new ToolCatalog(structured))), version);
  }

  McpProtocol(ServerFeatures offering, String version) {
    this.offering = offering;
    this.version = version;
  }

  /** The response to text that is not a valid message. */
  static String unreadable() {
    return BROKEN.formatted(-32700, "Parse error");
  }

  /** The response to a message that is not a request. */
  static String invalid() {
    return BROKEN.formatted(-32600, "Invalid request");
  }

  /**
   * Answers a message.
   *
   * @param origin the sender
   * @param notices receives notifications before the response; null if they can't be sent
   * @return null if no response is expected
   */
  @Nullable String answer(
      ClientMessage message, ToolCalls.CallOrigin origin, @Nullable Consumer<String> notices)
      throws IOException {
    if (message.method().isEmpty()) {
      return message.id().isEmpty() ? invalid() : null;
    }
    var context = McpTransportContext.create(Map.of(FROM, origin));
    if (notices != null) {
      context = context.putAll(Map.of(NOTICES, notices));
    }
    return message.selfContained()
        ? answerStateless(message, context)
        : handshake(message, context);
  }

  private @Nullable String handshake(ClientMessage message, McpTransportContext context)
      throws IOException {
    McpStatelessServerHandler handler = handshake();
    return switch (McpSchema.deserializeJsonRpcMessage(JSON, message.text())) {
      case McpSchema.JSONRPCRequest request ->
          JSON.writeValueAsString(handler.handleRequest(context, request).block());
      case McpSchema.JSONRPCNotification notice -> {
        handler.handleNotification(context, notice).block();
        yield null;
      }
      default -> null;
    };
  }

  private synchronized McpStatelessServerHandler handshake() {
    McpStatelessServerHandler known = handshake;
    if (known == null) {
      known = HandshakeServer.handler(offering, version);
      handshake = known;
    }
    return known;
  }

  private @Nullable String answerStateless(ClientMessage message, McpTransportContext context)
      throws IOException {
    JsonRpc.JSONRPCMessage read;
    try {
      read = JsonRpc.deserializeMessage(JSON, message.text());
    } catch (JsonRpc.InvalidMessageException wrong) {
      return invalid();
    }
    return read instanceof JsonRpc.JSONRPCRequest request
        ? written(answerStateless().handleBlocking(context, request).block(), context)
        : null;
  }

  private @Nullable String written(
      @Nullable McpTransportResponse response, McpTransportContext context) throws IOException {
    return switch (response) {
      case McpTransportResponse.Result one -> JSON.writeValueAsString(one.response());
      case McpTransportResponse.Error one -> JSON.writeValueAsString(one.response());
      case McpTransportResponse.Streaming several -> {
        String last = null;
        for (JsonRpc.JSONRPCMessage one : several.messages().toIterable()) {
          last = JSON.writeValueAsString(one);
          if (!(one instanceof JsonRpc.JSONRPCResponse)) {
            notify(context, last);
          }
        }
        yield last;
      }
      case null, default -> null;
    };
  }

  @SuppressWarnings("unchecked")
  static void notify(McpTransportContext context, String message) {
    if (context.get(NOTICES) instanceof Consumer<?> notices) {
      ((Consumer<String>) notices).accept(message);
    }
  }

  private synchronized McpServer answerStateless() {
    McpServer known = statelessServer;
    if (known == null) {
      known = StatelessServer.server(offering, version);
      statelessServer = known;
    }
    return known;
  }
}
