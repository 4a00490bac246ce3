package pivm.assistant.mcp;

import io.modelcontextprotocol.common.McpTransportContext;
import io.modelcontextprotocol.json.schema.JsonSchemaValidator.ValidationResponse;
import io.modelcontextprotocol.server.McpServer;
import io.modelcontextprotocol.server.McpServer.StatelessSyncSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncPromptSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncResourceSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncResourceTemplateSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncToolSpecification;
import io.modelcontextprotocol.server.McpStatelessServerHandler;
import io.modelcontextprotocol.spec.McpSchema.CallToolRequest;
import io.modelcontextprotocol.spec.McpSchema.CallToolResult;
import io.modelcontextprotocol.spec.McpSchema.GetPromptResult;
import io.modelcontextprotocol.spec.McpSchema.Implementation;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCNotification;
import io.modelcontextprotocol.spec.McpSchema.ProgressNotification;
import io.modelcontextprotocol.spec.McpSchema.Prompt;
import io.modelcontextprotocol.spec.McpSchema.ReadResourceRequest;
import io.modelcontextprotocol.spec.McpSchema.ReadResourceResult;
import io.modelcontextprotocol.spec.McpSchema.Resource;
import io.modelcontextprotocol.spec.McpSchema.ResourceTemplate;
import io.modelcontextprotocol.spec.McpSchema.ServerCapabilities;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import io.modelcontextprotocol.spec.McpStatelessServerTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.assistant.ToolAnswer;
import pivm.assistant.ToolCalls;
import pivm.assistant.ToolCatalog;
import reactor.core.publisher.Mono;

/**
 * The server for clients that start with a handshake, as required by all protocol revisions up to
 * 2025-11-25.
 */
record HandshakeServer(ProtocolForms forms) {

  /** Uses the SDK's server without any of its transports. */
  private static final class HandlerHolder implements McpStatelessServerTransport {
    private @Nullable McpStatelessServerHandler handler;

    @Override
    public void setMcpHandler(McpStatelessServerHandler own) {
      handler = own;
    }

    @Override
    public Mono<Void> closeGracefully() {
      return Mono.empty();
    }
  }

  static McpStatelessServerHandler handler(ServerFeatures offering, String version) {
    var holder = new HandlerHolder();
    offering
        .withHandshake(
            McpServer.sync(holder)
                .serverInfo(Implementation.builder("pivm", version).build())
                .instructions(ToolCatalog.INSTRUCTIONS)
                .jsonMapper(McpProtocol.JSON)
                // This runs on the caller's thread, which ends if the client cancels the call.
                .immediateExecution(true)
                // The tools validate their own arguments, regardless of the transport.
                .validateToolInputs(false)
                .jsonSchemaValidator((schema, value) -> ValidationResponse.asValid("")))
        .build();
    return Objects.requireNonNull(holder.handler);
  }

  StatelessSyncSpecification offer(StatelessSyncSpecification server) {
    ToolCatalog offer = forms.offer();
    return server
        .capabilities(
            ServerCapabilities.builder()
                .tools(false)
                .prompts(false)
                .resources(false, false)
                .build())
        .tools(
            offer.tools().stream()
                .map(
                    one -> new SyncToolSpecification(ProtocolForms.as(one, Tool.class), this::call))
                .toList())
        .prompts(
            offer.prompts().stream()
                .map(one ->
                    new SyncPromptSpecification(
                        ProtocolForms.as(one, Prompt.class),
                        (_, request) ->
                            ProtocolForms.as(
                                ProtocolForms.renderPrompt(one, request.arguments()),
                                GetPromptResult.class)))
                .toList())
        .resources(
            offer.resources().stream()
                .map(one ->
                    new SyncResourceSpecification(
                        ProtocolForms.as(one, Resource.class), this::read))
                .toList())
        .resourceTemplates(
            offer.templates().stream()
                .map(one ->
                    new SyncResourceTemplateSpecification(
                        ProtocolForms.as(one, ResourceTemplate.class), this::read))
                .toList());
  }

  private CallToolResult call(McpTransportContext context, CallToolRequest request) {
    Map<String, Object> meta = request.meta();
    Object token = meta == null ? null : meta.get("progressToken");
    ToolAnswer answer =
        forms.call(
            context,
            request.name(),
            request.arguments(),
            token == null ? ToolCalls.Progress.none() : steps -> progress(context, token, steps));
    return ProtocolForms.as(forms.result(answer), CallToolResult.class);
  }

  private void progress(McpTransportContext context, Object token, int steps) {
    var notification =
        ProgressNotification.builder(token, steps).message(steps + " steps done").build();
    try {
      McpProtocol.notify(
          context,
          McpProtocol.JSON.writeValueAsString(
              new JSONRPCNotification("notifications/progress", notification)));
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  private ReadResourceResult read(McpTransportContext context, ReadResourceRequest request) {
    return ProtocolForms.as(forms.read(context, request.uri()), ReadResourceResult.class);
  }
}
