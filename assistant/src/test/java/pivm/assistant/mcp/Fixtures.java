package pivm.assistant.mcp;

import io.modelcontextprotocol.common.McpTransportContext;
import io.modelcontextprotocol.server.McpServer.StatelessSyncSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncCompletionSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncPromptSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncResourceSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncResourceTemplateSpecification;
import io.modelcontextprotocol.server.McpStatelessServerFeatures.SyncToolSpecification;
import io.modelcontextprotocol.spec.McpSchema.CallToolRequest;
import io.modelcontextprotocol.spec.McpSchema.CallToolResult;
import io.modelcontextprotocol.spec.McpSchema.CompleteResult;
import io.modelcontextprotocol.spec.McpSchema.GetPromptResult;
import io.modelcontextprotocol.spec.McpSchema.Prompt;
import io.modelcontextprotocol.spec.McpSchema.PromptReference;
import io.modelcontextprotocol.spec.McpSchema.ReadResourceResult;
import io.modelcontextprotocol.spec.McpSchema.Resource;
import io.modelcontextprotocol.spec.McpSchema.ResourceTemplate;
import io.modelcontextprotocol.spec.McpSchema.ServerCapabilities;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * What the protocol's own tests want of a server, in the place of PIVM's tools: all else is the
 * server that PIVM's clients speak to.
 *
 * @param clients asks them, where the revision has requests of the server
 */
record Fixtures(FixtureDoor.Clients clients) implements ServerFeatures {

  @Override
  public StatelessSyncSpecification withHandshake(StatelessSyncSpecification server) {
    return server
        .capabilities(
            ServerCapabilities.builder()
                .tools(false)
                .prompts(false)
                .resources(false, false)
                .completions()
                .build())
        .tools(
            Fixture.all("tools").stream()
                .map(one ->
                    new SyncToolSpecification(
                        ProtocolForms.as(one.form(), Tool.class),
                        (context, request) -> call(one, context, request)))
                .toList())
        .prompts(
            Fixture.all("prompts").stream()
                .map(one ->
                    new SyncPromptSpecification(
                        ProtocolForms.as(one.form(), Prompt.class),
                        (_, request) ->
                            ProtocolForms.as(
                                one.with(given(request.arguments())).result(""),
                                GetPromptResult.class)))
                .toList())
        .resources(
            Fixture.all("resources").stream()
                .map(one ->
                    new SyncResourceSpecification(
                        ProtocolForms.as(one.form(), Resource.class),
                        (_, request) ->
                            ProtocolForms.as(
                                Fixture.read(request.uri()), ReadResourceResult.class)))
                .toList())
        .resourceTemplates(
            Fixture.all("templates").stream()
                .map(one ->
                    new SyncResourceTemplateSpecification(
                        ProtocolForms.as(one.form(), ResourceTemplate.class),
                        (_, request) ->
                            ProtocolForms.as(
                                Fixture.read(request.uri()), ReadResourceResult.class)))
                .toList())
        .completions(
            new SyncCompletionSpecification(
                new PromptReference("test_prompt_with_arguments"),
                (_, request) ->
                    new CompleteResult(
                        new CompleteResult.CompleteCompletion(
                            List.of(request.argument().value() + "is"), 1, false))));
  }

  static Map<String, ?> given(Map<String, ?> arguments) {
    return Objects.requireNonNullElse(arguments, Map.of());
  }

  private CallToolResult call(Fixture tool, McpTransportContext context, CallToolRequest request) {
    Fixture called = tool.with(given(request.arguments()));
    for (String line : called.logs()) {
      clients.tell(
          context, "notifications/message", Json.object().put("level", "info").put("data", line));
    }
    Object token = given(request.meta()).get("progressToken");
    if (token != null) {
      called
          .progress()
          .forEach(done ->
              clients.tell(
                  context,
                  "notifications/progress",
                  Json.object()
                      .put(
                          "progressToken",
                          token instanceof Number one
                              ? Json.of(one.longValue())
                              : Json.of(token.toString()))
                      .put("progress", done)
                      .put("total", 100)));
    }
    List<Json> said = new ArrayList<>();
    for (Json.Obj round : called.rounds()) {
      round.members().values().forEach(one -> said.add(clients.ask(context, one.asObject())));
    }
    return ProtocolForms.as(called.result(JsonText.write(Json.array(said))), CallToolResult.class);
  }

  @Override
  public io.modelcontextprotocol.modern.server.McpServer.Builder withoutHandshake(
      io.modelcontextprotocol.modern.server.McpServer.Builder server) {
    return new WholeFixtures().offer(server);
  }
}
