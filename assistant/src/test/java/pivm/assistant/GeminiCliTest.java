package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The real Gemini CLI, without anybody at its prompt, through the charter's own words. */
@EnabledIfSystemProperty(named = "pivm.clients", matches = ".+")
class GeminiCliTest {
  private static final String APPLY = "{'plan': '$plan'}";

  @TempDir Path folder;

  @Test
  void overItsOwnProcessTheCharterIsDone() throws Exception {
    try (var place = new Place(folder, true)) {
      Json.Obj variables = JsonText.read("{}").asObject();
      for (var one : place.environment().entrySet()) {
        variables = variables.with(one.getKey(), Json.of(one.getValue()));
      }
      List<Json> arguments =
          List.of(
              Json.of("-XX:TieredStopAtLevel=1"),
              Json.of("-cp"),
              Json.of(SdkClient.classPath()),
              Json.of(Served.class.getName()),
              Json.of(folder.toString()));
      charter(
          place,
          Json.object()
              .put("command", Path.of(System.getProperty("java.home"), "bin", "java").toString())
              .put("args", Json.array(arguments))
              .put("env", variables)
              .build());
    }
  }

  @Test
  void overTheServerTheCharterIsDone() throws Exception {
    try (var place = new Place(folder, true);
        var server = new TestServer(place)) {
      String token = "Bearer " + server.token("root@pam", Duration.ofDays(1));
      charter(
          place,
          Json.object()
              .put("httpUrl", server.address())
              .put("headers", Json.object().put("Authorization", token).build())
              .build());
    }
  }

  private void charter(Place place, Json.Obj server) throws Exception {
    assertThat(
            ask(
                place,
                server,
                "Spin up a new web server LXC.",
                "plan_change",
                "{'changes': [{'action': 'create', 'kind': 'guest', 'set': ['service=web']}]}",
                "apply_plan",
                APPLY))
        .contains("port 80 answers");
    assertThat(place.runs(106)).isTrue();
    assertThat(ask(place, server, "Are any nodes struggling?", "cluster_status", "{}"))
        .contains("| pve-1 |");
    ask(
        place,
        server,
        "Add a new VM for builds.",
        "list_guests",
        "{'find': 'build'}",
        "plan_change",
        "{'changes': [{'action': 'create', 'kind': 'guest', 'set': ['type=vm', 'service=build']}]}",
        "apply_plan",
        APPLY);
    assertThat(place.runs(107)).isTrue();
    ask(
        place,
        server,
        "Configure the Proxmox hosts: update them on Saturdays.",
        "show_infrastructure",
        "{'kind': 'host_updates'}",
        "plan_change",
        "{'changes': [{'action': 'change', 'kind': 'host_updates', 'set': ['schedule=Sat"
            + " 02:00']}]}",
        "apply_plan",
        APPLY);
    assertThat(folder.resolve("compute/host/proxmox_autoupdate.json"))
        .content()
        .contains("Sat 02:00");
    assertThat(
            ask(
                place,
                server,
                "Update all containers.",
                "plan_task",
                "{'task': 'update', 'targets': ['all_containers']}",
                "apply_plan",
                APPLY))
        .contains("100/upgrade", "done");
  }

  /** What the last tool has answered, as the client passed it on to its model. */
  private String ask(Place place, Json.Obj server, String words, String... script)
      throws Exception {
    Path program = NodePrograms.program("@google/gemini-cli@0.72.0", "gemini");
    List<String[]> steps = new ArrayList<>();
    for (int i = 0; i < script.length; i += 2) {
      steps.add(new String[] {script[i], script[i + 1]});
    }
    Path home = folder.resolve("home");
    SafeFile.write(
        home.resolve(".gemini/settings.json"),
        JsonText.write(
            JsonText.read("{\"security\": {\"auth\": {\"selectedType\": \"gemini-api-key\"}}}")
                .asObject()
                .with(
                    "mcpServers",
                    Json.object()
                        .put(
                            "pivm",
                            server.with("trust", Json.of(true)).with("timeout", Json.of(60_000)))
                        .build())));
    Path work = Files.createDirectories(folder.resolve("work"));
    try (var model = new ScriptedModel(new GeminiSpeech(), place, steps)) {
      Map<String, String> environment =
          new HashMap<>(
              Map.of(
                  "HOME",
                  home.toString(),
                  "GEMINI_API_KEY",
                  "none",
                  "GOOGLE_GEMINI_BASE_URL",
                  model.address(),
                  "GEMINI_CLI_TRUST_WORKSPACE",
                  "true"));
      String said =
          NodePrograms.run(
              work,
              environment,
              List.of(program.toString(), "-m", "gemini-2.5-flash", "-p", words));
      assertThat(model.answers()).as(said).hasSize(steps.size());
      return model.answers().getLast();
    }
  }
}
