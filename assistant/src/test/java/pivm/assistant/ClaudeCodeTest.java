package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The real Claude Code, without anybody at its prompt, as {@code pivm assistant connect} sets it.
 */
@EnabledIfSystemProperty(named = "pivm.clients", matches = ".+")
class ClaudeCodeTest {
  @TempDir Path folder;

  @Test
  void overItsOwnProcessItTellsOfNodesAtRisk() throws Exception {
    try (var place = new Place(folder, false)) {
      Json.Builder variables = Json.object();
      place.environment().forEach(variables::put);
      Json.Obj server =
          Json.object()
              .put("type", "stdio")
              .put("command", Path.of(System.getProperty("java.home"), "bin", "java").toString())
              .put(
                  "args",
                  Json.array(
                      List.of(
                          Json.of("-XX:TieredStopAtLevel=1"),
                          Json.of("-cp"),
                          Json.of(SdkClient.classPath()),
                          Json.of(Served.class.getName()),
                          Json.of(folder.toString()))))
              .put("env", variables.build())
              .build();
      List<String[]> script = List.<String[]>of(new String[] {"cluster_status", "{}"});
      assertThat(ask(place, server, "Are any nodes struggling?", script)).contains("| pve-1 |");
    }
  }

  @Test
  void overTheServerItMakesAWebServer() throws Exception {
    try (var place = new Place(folder, true);
        var server = new TestServer(place)) {
      String token = "Bearer " + server.token("root@pam", Duration.ofDays(1));
      Json.Obj settings =
          Json.object()
              .put("type", "http")
              .put("url", server.address())
              .put("headers", Json.object().put("Authorization", token).build())
              .build();
      List<String[]> script =
          List.of(
              new String[] {
                "plan_change",
                "{'changes': [{'action': 'create', 'kind': 'guest', 'set': ['service=web']}]}"
              },
              new String[] {"apply_plan", "{'plan': '$plan'}"});
      assertThat(ask(place, settings, "Spin up a new web server LXC.", script))
          .contains("port 80 answers");
      assertThat(place.runs(106)).isTrue();
    }
  }

  /** What the last tool has answered, as the client passed it on to its model. */
  private String ask(Place place, Json.Obj server, String words, List<String[]> script)
      throws Exception {
    Path program =
        NodePrograms.file(
            "@anthropic-ai/claude-code@2.1.357", "@anthropic-ai/claude-code-linux-x64/claude");
    Path work = Files.createDirectories(folder.resolve("work")).toRealPath();
    SafeFile.write(work.resolve(".mcp.json"), JsonText.write(in("mcpServers", in("pivm", server))));
    SafeFile.write(
        work.resolve(".claude/settings.json"), "{\"permissions\": {\"allow\": [\"mcp__pivm\"]}}");
    // A person has said so when they started it there for the first time.
    Json.Obj trusted = Json.object().put("hasTrustDialogAccepted", true).build();
    Path home = folder.resolve("home");
    SafeFile.write(
        home.resolve(".claude.json"), JsonText.write(in("projects", in(work.toString(), trusted))));
    try (var model = new ScriptedModel(new ClaudeSpeech(), place, script)) {
      Map<String, String> environment =
          Map.of(
              "HOME", home.toString(),
              "ANTHROPIC_API_KEY", "none",
              "ANTHROPIC_BASE_URL", model.address(),
              // Else its model looks for tools by another tool first.
              "ENABLE_TOOL_SEARCH", "false",
              "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC", "1",
              "DISABLE_AUTOUPDATER", "1");
      String said = NodePrograms.run(work, environment, List.of(program.toString(), "-p", words));
      assertThat(model.answers()).as(said).hasSize(script.size());
      return model.answers().getLast();
    }
  }

  private static Json.Obj in(String name, Json value) {
    return Json.object().put(name, value).build();
  }
}
