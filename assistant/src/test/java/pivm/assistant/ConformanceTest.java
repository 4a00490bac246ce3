package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.mcp.FixtureDoor;
import pivm.simulator.Simulation;

/** What the protocol's makers test servers with, and their inspector. */
@EnabledIfSystemProperty(named = "pivm.clients", matches = ".+")
class ConformanceTest {
  private static final String HANDSHAKE = "2025-11-25";
  private static final String WHOLE = "2026-07-28";

  /** Those that need no tool or text of their own in the server. */
  private static final Map<String, List<String>> GENERIC =
      Map.of(
          HANDSHAKE,
          List.of(
              "server-initialize",
              "ping",
              "tools-list",
              "resources-list",
              "prompts-list",
              "server-sse-multiple-streams",
              "dns-rebinding-protection"),
          WHOLE,
          List.of(
              "tools-list",
              "resources-list",
              "prompts-list",
              "server-sse-multiple-streams",
              "sep-2164-resource-not-found",
              "dns-rebinding-protection",
              "caching",
              "http-header-validation"));

  /** Why a scenario can't pass, by the beginning of its name. */
  private static final Map<String, String> LACKING =
      Map.of(
          "logging-set-level", "the library's server without sessions knows no levels of logs",
          "tools-call-with-logging", "it sets such a level first",
          "resources-subscribe", "the library's server without sessions knows no subscriptions",
          "resources-unsubscribe", "the same",
          "http-custom-header-server-validation", "no argument of PIVM's tools comes as a header",
          "tasks-", "an extension that PIVM doesn't offer: its plans and runs have ids anyway");

  private static final Pattern RESULT = Pattern.compile("(?m)^([✓✗]) ([a-z0-9-]+): \\d+ passed");

  @TempDir Path folder;

  /** Whether each scenario of a revision has passed. */
  private Map<String, Boolean> run(Place place, TestServer server, String revision)
      throws Exception {
    Path program =
        NodePrograms.program("@modelcontextprotocol/conformance@0.2.0-alpha.12", "conformance");
    try (var proxy =
        new TokenProxy(server.address(), server.token("root@pam", Duration.ofDays(1)))) {
      String said =
          NodePrograms.run(
              folder,
              place.environment(),
              List.of(
                  NodePrograms.node(),
                  program.toString(),
                  "server",
                  "--url",
                  proxy.address(),
                  "--requirements",
                  revision));
      var passed = new TreeMap<String, Boolean>();
      Matcher result = RESULT.matcher(said);
      while (result.find()) {
        passed.put(result.group(2), result.group(1).equals("✓"));
      }
      assertThat(passed).as(said).hasSizeGreaterThan(30);
      return passed;
    }
  }

  @Test
  void everyScenarioThatFitsAnyServerPasses() throws Exception {
    try (var place = new Place(folder, false);
        var server = new TestServer(place)) {
      for (var one : GENERIC.entrySet()) {
        Map<String, Boolean> passed = run(place, server, one.getKey());
        for (String scenario : one.getValue()) {
          assertThat(passed).as(one.getKey()).containsEntry(scenario, true);
        }
      }
    }
  }

  /** The same server with other tools, prompts and texts behind its door. */
  @Test
  void everyOtherPassesWhereItFindsTheToolsThatItWants() throws Exception {
    try (var place = new Place(folder, false);
        var server = FixtureDoor.behind(folder, () -> new TestServer(place))) {
      for (String revision : GENERIC.keySet()) {
        run(place, server, revision)
            .forEach((scenario, passed) ->
                assertThat(passed || LACKING.keySet().stream().anyMatch(scenario::startsWith))
                    .as(revision + " " + scenario)
                    .isTrue());
      }
    }
  }

  /** By the tokenizer of OpenAI's models since GPT-4o; others count much alike. */
  private int tokens(String text) throws Exception {
    Path tokenizer =
        NodePrograms.file("gpt-tokenizer@3.4.0", "gpt-tokenizer/cjs/encoding/o200k_base.js");
    Path file = Files.writeString(folder.resolve("counted"), text);
    String count =
        "console.log('tokens', require('%s').encode(require('fs').readFileSync('%s', 'utf8')).length)"
            .formatted(tokenizer, file);
    String said = NodePrograms.run(folder, Map.of(), List.of("node", "-e", count));
    assertThat(said).contains("tokens ");
    return Integer.parseInt(said.replaceAll("(?s).*tokens (\\d+).*", "$1"));
  }

  @Test
  void theListOfToolsTakesLessThan2200Tokens() throws Exception {
    try (var place = new Place(folder, false);
        var client = new SdkClient(folder, place.environment())) {
      assertThat(tokens(client.toolsAsSent())).isLessThan(2200);
    }
  }

  @Test
  void anAnswerOn40GuestsTakesNoMoreThan450Tokens() throws Exception {
    try (var place = new Place(folder, false, Simulation.Options.standard().withGuests(40))) {
      for (String tool : List.of("cluster_status", "list_guests")) {
        String answer = place.call(tool, "{}").text();
        assertThat(answer).contains("40 guests");
        assertThat(tokens(answer)).as(answer).isLessThanOrEqualTo(450);
      }
    }
  }

  private String inspect(Place place, List<String> server) throws Exception {
    Path program = NodePrograms.program("@modelcontextprotocol/inspector@2.12.0", "mcp-inspector");
    var command = new ArrayList<>(List.of(NodePrograms.node(), program.toString(), "--cli"));
    command.addAll(server);
    command.addAll(List.of("--method", "tools/call", "--tool-name", "cluster_status"));
    return NodePrograms.run(folder, place.environment(), command);
  }

  @Test
  void theInspectorCallsToolsOfAProcess() throws Exception {
    try (var place = new Place(folder, false)) {
      var server = new ArrayList<String>();
      place
          .environment()
          .forEach((name, value) -> server.addAll(List.of("-e", name + "=" + value)));
      server.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      server.addAll(
          List.of("-cp", SdkClient.classPath(), Served.class.getName(), folder.toString()));
      assertThat(inspect(place, server)).contains("| pve-1 |");
    }
  }

  @Test
  void theInspectorCallsToolsOfTheServer() throws Exception {
    try (var place = new Place(folder, false);
        var server = new TestServer(place)) {
      String token = "Authorization: Bearer " + server.token("root@pam", Duration.ofDays(1));
      assertThat(
              inspect(place, List.of(server.address(), "--transport", "http", "--header", token)))
          .contains("| pve-1 |");
    }
  }
}
