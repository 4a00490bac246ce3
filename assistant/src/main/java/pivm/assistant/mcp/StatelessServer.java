package pivm.assistant.mcp;

import io.modelcontextprotocol.json.schema.JsonSchemaValidator.ValidationResponse;
import io.modelcontextprotocol.modern.McpSchema.CacheScope;
import io.modelcontextprotocol.modern.McpSchema.CallToolOutcome;
import io.modelcontextprotocol.modern.McpSchema.CallToolRequest;
import io.modelcontextprotocol.modern.McpSchema.CallToolResult;
import io.modelcontextprotocol.modern.McpSchema.GetPromptResult;
import io.modelcontextprotocol.modern.McpSchema.Implementation;
import io.modelcontextprotocol.modern.McpSchema.InputRequiredResult;
import io.modelcontextprotocol.modern.McpSchema.Prompt;
import io.modelcontextprotocol.modern.McpSchema.ReadResourceOutcome;
import io.modelcontextprotocol.modern.McpSchema.ReadResourceRequest;
import io.modelcontextprotocol.modern.McpSchema.ReadResourceResult;
import io.modelcontextprotocol.modern.McpSchema.Resource;
import io.modelcontextprotocol.modern.McpSchema.ResourceTemplate;
import io.modelcontextprotocol.modern.McpSchema.Tool;
import io.modelcontextprotocol.modern.server.McpRequestContext;
import io.modelcontextprotocol.modern.server.McpServer;
import io.modelcontextprotocol.modern.server.McpSyncNotifier;
import io.modelcontextprotocol.modern.server.McpSyncResponse;
import io.modelcontextprotocol.modern.server.feature.McpSyncPrompt;
import io.modelcontextprotocol.modern.server.feature.McpSyncPromptRepository;
import io.modelcontextprotocol.modern.server.feature.McpSyncResource;
import io.modelcontextprotocol.modern.server.feature.McpSyncResourceRepository;
import io.modelcontextprotocol.modern.server.feature.McpSyncTool;
import io.modelcontextprotocol.modern.server.feature.McpSyncToolRepository;
import io.modelcontextprotocol.modern.server.feature.PromptsFeature;
import io.modelcontextprotocol.modern.server.feature.PromptsPage;
import io.modelcontextprotocol.modern.server.feature.ResourceTemplatesPage;
import io.modelcontextprotocol.modern.server.feature.ResourcesFeature;
import io.modelcontextprotocol.modern.server.feature.ResourcesPage;
import io.modelcontextprotocol.modern.server.feature.ToolsFeature;
import io.modelcontextprotocol.modern.server.feature.ToolsPage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.assistant.ToolAnswer;
import pivm.assistant.ToolCalls;
import pivm.assistant.ToolCatalog;
import pivm.proxmox.json.Json;

/**
 * The server for protocol revision 2026-07-28, which doesn't use a handshake. The server's features
 * only change between versions of PIVM, so clients may cache them.
 */
record StatelessServer(ProtocolForms forms) {
  private static final long CACHE_TTL_MILLIS = 300_000;

  static McpServer server(ServerFeatures offering, String version) {
    return offering
        .withoutHandshake(
            McpServer.builder()
                .serverInfo(Implementation.builder("pivm", version).build())
                .instructions(ToolCatalog.INSTRUCTIONS)
                .jsonMapper(McpProtocol.JSON))
        .build();
  }

  McpServer.Builder offer(McpServer.Builder server) {
    return server
        .feature(
            ToolsFeature.ofSync(
                tools(),
                McpProtocol.JSON,
                (schema, value) -> ValidationResponse.asValid(""),
                CACHE_TTL_MILLIS,
                CacheScope.PUBLIC))
        .feature(
            PromptsFeature.ofSync(prompts(), McpProtocol.JSON, CACHE_TTL_MILLIS, CacheScope.PUBLIC))
        .feature(
            ResourcesFeature.ofSync(
                resources(), McpProtocol.JSON, CACHE_TTL_MILLIS, CacheScope.PUBLIC));
  }

  private <T> List<T> all(List<Json.Obj> offered, Class<T> type) {
    return offered.stream().map(one -> ProtocolForms.as(one, type)).toList();
  }

  private static Json.@Nullable Obj named(List<Json.Obj> offered, String name) {
    return offered.stream()
        .filter(one -> one.text("name", "").equals(name))
        .findFirst()
        .orElse(null);
  }

  private McpSyncToolRepository tools() {
    return new McpSyncToolRepository() {
      @Override
      public ToolsPage list(McpRequestContext context, @Nullable String cursor) {
        return ToolsPage.of(all(forms.offer().tools(), Tool.class));
      }

      @Override
      public @Nullable McpSyncTool find(McpRequestContext context, String name) {
        Json.Obj one = named(forms.offer().tools(), name);
        return one == null
            ? null
            : McpSyncTool.of(ProtocolForms.as(one, Tool.class), StatelessServer.this::call);
      }
    };
  }

  private McpSyncResponse<CallToolOutcome> call(
      McpRequestContext context, CallToolRequest request) {
    boolean wantsProgress =
        context.progressToken() != null
            && context.transportContext().get(McpProtocol.NOTICES) != null;
    return wantsProgress
        ? McpSyncResponse.streaming(notifier -> result(context, request, notifier))
        : McpSyncResponse.result(result(context, request, null));
  }

  private CallToolOutcome result(
      McpRequestContext context, CallToolRequest request, @Nullable McpSyncNotifier notifier) {
    Map<String, Object> given = request.arguments();
    boolean applies = request.name().equals(ToolCatalog.APPLY);
    if (applies && context.isRetry()) {
      // The user has opened the plan's page and needs time to read it.
      forms.awaitApproval(context.transportContext(), given);
    }
    ToolAnswer answer =
        forms.call(
            context.transportContext(),
            request.name(),
            given,
            notifier == null
                ? ToolCalls.Progress.none()
                : steps -> notifier.progress(steps, null, steps + " steps done"));
    String link = answer.data().text("link", "");
    boolean asks = applies && !link.isEmpty() && !context.isRetry();
    return asks && context.clientCapabilities().supportsElicitationUrl()
        // The plan can only be approved on its web page; the client's answer doesn't count as an
        // approval.
        ? InputRequiredResult.builder()
            .elicitUrl("approval", "This plan needs your approval. Review it here:", link)
            .build()
        : ProtocolForms.as(forms.result(answer), CallToolResult.class);
  }

  private McpSyncPromptRepository prompts() {
    return new McpSyncPromptRepository() {
      @Override
      public PromptsPage list(McpRequestContext context, @Nullable String cursor) {
        return PromptsPage.of(all(forms.offer().prompts(), Prompt.class));
      }

      @Override
      public @Nullable McpSyncPrompt find(McpRequestContext context, String name) {
        Json.Obj one = named(forms.offer().prompts(), name);
        return one == null
            ? null
            : McpSyncPrompt.of(
                ProtocolForms.as(one, Prompt.class),
                (_, request) ->
                    McpSyncResponse.result(
                        ProtocolForms.as(
                            ProtocolForms.renderPrompt(one, request.arguments()),
                            GetPromptResult.class)));
      }
    };
  }

  private McpSyncResourceRepository resources() {
    return new McpSyncResourceRepository() {
      @Override
      public ResourcesPage list(McpRequestContext context, @Nullable String cursor) {
        return ResourcesPage.of(all(forms.offer().resources(), Resource.class));
      }

      @Override
      public ResourceTemplatesPage listTemplates(
          McpRequestContext context, @Nullable String cursor) {
        return ResourceTemplatesPage.of(all(forms.offer().templates(), ResourceTemplate.class));
      }

      @Override
      public @Nullable McpSyncResource find(McpRequestContext context, String uri) {
        return forms.offer().reading(uri) == null
            ? null
            : McpSyncResource.of(StatelessServer.this::read);
      }
    };
  }

  private McpSyncResponse<ReadResourceOutcome> read(
      McpRequestContext context, ReadResourceRequest request) {
    Json.Obj read =
        forms
            .read(context.transportContext(), request.uri())
            .with("ttlMs", Json.of(0))
            .with("cacheScope", Json.of("private"));
    return McpSyncResponse.result(ProtocolForms.as(read, ReadResourceResult.class));
  }
}
