package pivm.assistant;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.proxmox.json.Json;

/** Derives the tasks and fields of {@code plan_task} from the declared actions. */
final class TaskSchema {

  private TaskSchema() {}

  /** Completes the schema of {@code plan_task}; other tools are returned as they are. */
  static Json.Obj completed(Json.Obj tool) {
    if (!"plan_task".equals(tool.text("name"))) {
      return tool;
    }
    Json.Obj schema = tool.get("inputSchema").asObject();
    Json.Obj fields = schema.get("properties").asObject();
    Json.Obj task = fields.get("task").asObject();
    Stream<Json> tasks = Action.tasks().stream().map(one -> Json.of(one.task()));
    fields =
        fields.with(
            "task",
            task.with(
                "enum", Json.array(Stream.concat(tasks, task.list("enum").stream()).toList())));
    for (Parameter parameter : Parameter.values()) {
      String field = parameter.field();
      if (!field.isEmpty()) {
        fields =
            fields.with(
                field,
                Json.object().put("type", "string").put("description", meanings(field)).build());
      }
    }
    return tool.with("inputSchema", schema.with("properties", fields));
  }

  /** {@code move: a node; snapshot: the snapshot's name}. */
  private static String meanings(String field) {
    var tasks = new LinkedHashMap<String, List<String>>();
    for (Action action : Action.tasks()) {
      action.parameters().stream()
          .filter(parameter -> parameter.field().equals(field))
          .forEach(parameter ->
              tasks
                  .computeIfAbsent(parameter.meaning(), _ -> new ArrayList<>())
                  .add(action.task()));
    }
    return tasks.entrySet().stream()
        .map(one -> String.join(", ", one.getValue()) + ": " + one.getKey())
        .collect(Collectors.joining("; "));
  }

  static boolean takes(Action action, String field) {
    return action.parameters().stream().anyMatch(parameter -> parameter.field().equals(field));
  }

  static String tasksWith(String field) {
    return Action.tasks().stream()
        .filter(one -> takes(one, field))
        .map(Action::task)
        .collect(Collectors.joining(", "));
  }
}
