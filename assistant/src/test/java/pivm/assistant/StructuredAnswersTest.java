package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.mcp.StdioServer;
import pivm.engine.orders.assistant.AssistantPolicy.Mode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Programs that ask for it get each answer in a form of their own; models never do. */
class StructuredAnswersTest {
  @TempDir Path folder;
  private Place place;

  @BeforeEach
  void start() throws Exception {
    place = new Place(folder, false);
  }

  @AfterEach
  void end() {
    place.close();
  }

  /** The results of some requests: {@code METHOD} or {@code TOOL ARGUMENTS}. */
  private List<Json.Obj> results(boolean structured, String... requests) throws Exception {
    var said = new StringBuilder();
    for (int i = 0; i < requests.length; i++) {
      String[] words = requests[i].split(" ", 2);
      String call =
          words.length == 1
              ? "'method': '" + words[0] + "', 'params': {}"
              : "'method': 'tools/call', 'params': {'name': '%s', 'arguments': %s}"
                  .formatted(words[0], words[1]);
      said.append("{'jsonrpc': '2.0', 'id': %d, %s}\n".formatted(i, call));
    }
    var in =
        new ByteArrayInputStream(
            said.toString().replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    var out = new ByteArrayOutputStream();
    new StdioServer().serve(place.workspace(), "test", structured, in, out);
    var byId = new TreeMap<Long, Json.Obj>();
    out.toString(StandardCharsets.UTF_8)
        .lines()
        .map(line -> JsonText.read(line).asObject())
        .forEach(one -> byId.put(one.integer("id", -1), one.get("result").asObject()));
    return List.copyOf(byId.values());
  }

  private Map<String, Json.Obj> schemas() throws Exception {
    var schemas = new TreeMap<String, Json.Obj>();
    for (Json.Obj tool : results(true, "tools/list").getFirst().get("tools").objects()) {
      schemas.put(tool.text("name", ""), tool.get("outputSchema").asObject());
    }
    return schemas;
  }

  @Test
  void whatProgramsGetIsAsItsSchemaSays() throws Exception {
    place.declare(
        "[{'type': 'lxc', 'vmid': 100, 'template': 'EXISTING', 'memory': 4096}]\n"
            .replace('\'', '"'));
    String[] calls = {
      "cluster_status {}",
      "cluster_status {'node': 'pve-1'}",
      "list_guests {}",
      "show_guest {'vmid': 100}",
      "show_infrastructure {'kind': 'image'}",
      "show_infrastructure {'kind': 'network'}",
      "show_infrastructure {'kind': 'container_updates'}",
      "show_infrastructure {'kind': 'host_updates'}",
      "list_changes {}",
      "list_changes {'find': 'ct100', 'field': 'memory'}",
      "plan_task {'task': 'start', 'targets': ['102']}",
      "plan_change {'changes': [{'action': 'change', 'kind': 'host_updates', 'set': ['schedule=Sat"
          + " 02:00']}]}"
    };
    Map<String, Json.Obj> schemas = schemas();
    List<Json.Obj> answers = results(true, calls);
    for (int i = 0; i < calls.length; i++) {
      Json.Obj answer = answers.get(i);
      assertThat(answer.flag("isError")).as(calls[i] + answer).isFalse();
      Json data = answer.get("structuredContent");
      assertThat(data.asObject().members()).as(calls[i]).isNotEmpty();
      assertThat(flaw(schemas.get(calls[i].split(" ")[0]), data)).as(calls[i] + data).isNull();
    }
    assertThat(answers.get(2).get("structuredContent").asObject().list("guests")).hasSize(6);
    Json.Obj plan = answers.get(10).get("structuredContent").asObject();
    assertThat(plan.text("needs")).isEqualTo("person");
    assertThat(plan.get("changes").objects().getFirst().integer("vmid")).isEqualTo(102);
    assertThat(answers.get(3).toString()).contains("differences", "4096");
  }

  /** What isn't as a schema has it, which names all that there may be; null for nothing. */
  private static @Nullable String flaw(Json.@Nullable Obj schema, Json value) {
    String type = schema == null ? "none" : schema.text("type", "none");
    boolean fits =
        switch (value) {
          case Json.Obj _ -> type.equals("object");
          case Json.Arr _ -> type.equals("array");
          case Json.Str _ -> type.equals("string");
          case Json.Num _ -> type.equals("integer");
          case Json.Bool _ -> type.equals("boolean");
          case Json.Null _ -> false;
        };
    if (!fits || schema == null) {
      return value + " is no " + type;
    }
    List<String> flaws = new ArrayList<>();
    value.elements().forEach(one -> flaws.add(flaw(schema.get("items").asObject(), one)));
    Json.Obj known = schema.get("properties").asObject();
    if (!known.members().isEmpty()) {
      value
          .asObject()
          .members()
          .forEach((name, member) ->
              flaws.add(
                  known.has(name)
                      ? flaw(known.get(name).asObject(), member)
                      : name + " is not in it"));
    }
    return flaws.stream().filter(one -> one != null).findFirst().orElse(null);
  }

  @Test
  void aRunIsFollowedByItsStateAlone() throws Exception {
    place.allow(Mode.OPERATE);
    Json.Obj planned =
        results(true, "plan_task {'task': 'start', 'targets': ['102']}")
            .getFirst()
            .get("structuredContent")
            .asObject();
    assertThat(planned.text("needs")).isEqualTo("nothing");
    Json.Obj applied =
        results(true, "apply_plan {'plan': '" + planned.text("plan") + "'}")
            .getFirst()
            .get("structuredContent")
            .asObject();
    assertThat(applied.text("state")).isEqualTo("done");
    assertThat(applied.text("run")).isNotEmpty();
  }

  @Test
  void modelsGetNothingButText() throws Exception {
    List<Json.Obj> plain = results(false, "tools/list", "list_guests {}");
    assertThat(plain.toString()).contains("6 guests").doesNotContain("outputSchema", "structured");
  }
}
