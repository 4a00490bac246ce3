package pivm.engine.plan.stored;

import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.plan.request.RequestForm;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The JSON form of orders. The arguments of the assistants' planning tools have this form, and so
 * do stored plans.
 */
public final class OrderForm {

  private static final RecordCodec EDITS =
      RecordCodec.COMMON
          .withNames(Map.of("verb", "action"))
          .with(
              RecordCodec.Adapter.TEXT_OR_EMPTY,
              RecordCodec.Adapter.word(Edit.Verb.class, Edit.Verb::word));

  /** The member for the parameter that only PIVM sets. */
  private static final String BACKUP_TIME = "until";

  private OrderForm() {}

  /**
   * Reads an order.
   *
   * @throws IllegalArgumentException if a later version wrote it
   */
  public static Order read(Json.Obj form) {
    String start = form.text("start");
    return new Order(
        form.has("task") ? task(form) : null,
        EDITS.list(Edit.class, form.get("changes")),
        form.has("request") ? RequestForm.read(form.get("request").asObject()) : null,
        new RunOptions(form.flag("one_by_one"), form.flag("grow_file_systems")),
        start == null ? null : new LaterStart(Instant.parse(start)));
  }

  private static Task task(Json.Obj form) {
    Action action = Action.ofTask(form.text("task", ""));
    if (action == null) {
      throw new IllegalArgumentException("the task " + form.text("task") + " is not known");
    }
    var values = new EnumMap<Parameter, String>(Parameter.class);
    for (Parameter parameter : action.parameters()) {
      String value = form.text(member(parameter));
      if (value != null
          && !(parameter == Parameter.BACKUP && value.matches("(?i)|last|latest|last night"))) {
        values.put(parameter, value.strip());
      }
    }
    return new Task(
        action,
        form.list("targets").stream().map(one -> String.valueOf(one.asText())).toList(),
        values);
  }

  private static String member(Parameter parameter) {
    return parameter == Parameter.BACKUP_TIME ? BACKUP_TIME : parameter.field();
  }

  static Json.Obj write(Order order) {
    Json.Builder form = Json.object();
    Task task = order.task();
    if (task != null) {
      form.put("task", task.action().task()).put("targets", EDITS.json(task.targets()));
      task.values().forEach((parameter, value) -> form.put(member(parameter), value));
    } else if (order.request() != null) {
      form.put("request", RequestForm.write(order.request()));
    } else {
      form.put("changes", Json.array(order.edits().stream().<Json>map(OrderForm::write).toList()));
    }
    if (order.options().oneByOne()) {
      form.put("one_by_one", true);
    }
    if (order.options().growFileSystems()) {
      form.put("grow_file_systems", true);
    }
    LaterStart start = order.start();
    if (start != null) {
      // Nothing reads "automatic", but the ids of stored plans are made from this form.
      form.put("start", start.at().toString()).put("automatic", true);
    }
    return form.build();
  }

  /** Leaves out an empty list of files, which would change the ids of stored plans. */
  private static Json.Obj write(Edit edit) {
    Json.Builder form = Json.object();
    EDITS
        .write(edit)
        .members()
        .forEach((name, value) -> {
          if (!name.equals("files") || !edit.files().isEmpty()) {
            form.put(name, value);
          }
        });
    return form.build();
  }

  /** Returns a text that is the same for equal orders. */
  public static String text(Order order) {
    return JsonText.write(write(order));
  }
}
