package pivm.engine.plan.stored;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.stored.PlanRecord.Grant;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecord.Progress;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.rails.Answer;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/** The stored form of plans. */
final class PlanForm {

  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          new RecordCodec.Adapter<>(
              Answer.class, AnswerStore::form, json -> AnswerStore.approval(json.asObject())));

  private PlanForm() {}

  static Json.Obj write(PlanRecord plan) {
    Json.Builder form = Json.object().put("id", plan.id());
    if (plan.asked().request() != null) {
      OrderForm.write(plan.asked()).members().forEach(form::put);
    } else {
      List<Json.Obj> orders = plan.orders().stream().map(OrderForm::write).toList();
      form.put("asked", OrderForm.write(plan.asked()))
          .put("wish", orders.getFirst())
          .put("then", Json.array(orders.subList(1, orders.size())))
          .put("user", plan.user());
    }
    form.put("by", plan.by())
        .put("at", plan.at().toString())
        .put("directory", plan.directory().toString())
        .put("options", CODEC.json(plan.options()));
    if (!plan.isOnlyShown()) {
      Progress progress = plan.progress();
      form.put("state", progress.state().name())
          .put("needs", progress.needs().word())
          .put("person", progress.approver())
          .put("grants", CODEC.json(progress.grants()))
          .put("done", progress.done())
          .put("runs", CODEC.json(progress.runs()))
          .put("told", progress.resultText())
          .put("fulfilment", progress.fulfilment().name());
    }
    return form.build();
  }

  /**
   * Reads a plan.
   *
   * @throws IllegalArgumentException if a later version wrote it
   */
  static PlanRecord read(Json.Obj form) {
    boolean command = form.has("request");
    Json.Obj first = command ? form : form.get("wish").asObject();
    List<Order> orders =
        Stream.concat(Stream.of(first), form.get("then").objects().stream())
            .map(OrderForm::read)
            .toList();
    return new PlanRecord(
        form.text("id", ""),
        command ? orders.getFirst() : OrderForm.read(form.get("asked").asObject()),
        orders,
        form.text("by", ""),
        form.text("user", ""),
        Instant.parse(form.text("at", "")),
        Path.of(form.text("directory", "")),
        CODEC.map(String.class, form.get("options")),
        command && !form.has("state") ? Progress.open(Needs.NOTHING) : progress(form));
  }

  private static Progress progress(Json.Obj form) {
    return new Progress(
        State.valueOf(form.text("state", State.OPEN.name())),
        Stream.of(Needs.values())
            .filter(one -> one.word().equals(form.text("needs")))
            .findFirst()
            .orElse(Needs.PERSON),
        form.text("person", ""),
        CODEC.list(Grant.class, form.get("grants")),
        (int) form.integer("done", 0),
        form.list("runs").stream().map(run -> String.valueOf(run.asText())).toList(),
        form.text("told", ""),
        Fulfilment.valueOf(form.text("fulfilment", Fulfilment.MET.name())));
  }
}
