package pivm.engine.report.plan;

import java.util.function.Function;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.review.PreflightText;
import pivm.proxmox.json.Json;

/** The JSON format of a plan. It is a stable interface for other programs. */
public final class PlanJson {

  public static Json.Obj of(PlanReport report) {
    return Json.object()
        .put("format", PlanReport.FORMAT)
        .put("id", report.id())
        .put("summary", summary(report))
        .put("changes", Json.array(report.changes(), one -> change(one, report.coverage())))
        .put("differences", differences(report))
        .put("steps", Json.array(report.steps(), PlanJson::step))
        .put("verdicts", verdicts(report))
        .put("confirmations", Json.array(report.confirmations(), PlanJson::confirmation))
        .put("preflights", Json.array(report.preflights().values(), PreflightText::json))
        .put("consequences", consequences(report, Consequence.Section.CONSEQUENCES))
        .put("connections", consequences(report, Consequence.Section.CONNECTIONS))
        .put("access", consequences(report, Consequence.Section.ACCESS))
        .put("declared", report.coverage().declared())
        .put("complete", report.coverage().complete())
        .put("waiting", report.waiting().size())
        .put("foreign", Json.texts(report.foreign().stream().map(Subject::text).toList()))
        .put("unknown", Json.array(report.unknown(), PlanJson::unknown))
        .build();
  }

  private static Json.Obj summary(PlanReport report) {
    PlanReport.Summary summary = report.summary();
    return Json.object()
        .put("create", summary.create())
        .put("change", summary.change())
        .put("destroy", summary.destroy())
        .put("start", summary.start())
        .put("stop", summary.stop())
        .put("blocked", report.blockedOrHeld())
        .put("confirm", summary.confirm())
        .put("unknown", summary.unknown())
        .build();
  }

  private static Json.Obj change(Change change, Coverage coverage) {
    Json.Builder object = Json.object().put("kind", change.kind().word());
    if (change.vmid() == null) {
      object.put("name", change.subject());
    } else {
      object.put("vmid", change.vmid());
    }
    return object
        .put("subject", change.subject())
        .put("node", change.node())
        .put("action", change.action().word())
        .put("reason", change.reason())
        .put("fields", fields(change, coverage, PlanJson::field))
        .put("notes", Json.texts(change.notes()))
        .build();
  }

  /** Lists a change's fields in the given form, each with its side if the plan knows sides. */
  public static Json.Arr fields(
      Change change, Coverage coverage, Function<FieldChange, Json.Obj> form) {
    return Json.array(
        change.fields(),
        one ->
            coverage.compares()
                ? form.apply(one)
                    .with("side", Json.of(coverage.comparison().side(change, one).word()))
                : form.apply(one));
  }

  private static Json.Obj field(FieldChange field) {
    return Json.object()
        .put("path", field.path())
        .put("from", FieldChange.masked(field.path(), field.from()))
        .put("to", FieldChange.masked(field.path(), field.to()))
        .put("effect", field.effect().word())
        .put("why", field.why())
        .build();
  }

  /** Lists each difference with its side, whether or not the plan resolves it. */
  public static Json.Arr differences(PlanReport report) {
    return Json.array(
        report.coverage().comparison().differences(),
        one ->
            Json.object()
                .put("kind", one.about().address().kind())
                .put("id", one.about().address().id())
                .put(
                    "node",
                    one.about().address().scope().isEmpty() ? null : one.about().address().scope())
                .put("subject", one.about().text())
                .put("field", one.field())
                .put("from", FieldChange.masked(one.field(), one.actual()))
                .put("to", FieldChange.masked(one.field(), one.declared()))
                .put("side", one.side().word())
                .put("spared", one.spared())
                .build());
  }

  private static Json.Obj step(PlanReport.StepLine step) {
    return Json.object()
        .put("id", step.id())
        .put("after", Json.texts(step.after()))
        .put("command", step.command())
        .build();
  }

  /** A guest that is gone has no step for a rail to judge, but is blocked all the same. */
  private static Json.Arr verdicts(PlanReport report) {
    Stream<Verdict> gone =
        report.gone().stream()
            .map(one ->
                Rail.DECISION.blocks(
                    null, one.subject() + " no longer exists: " + String.join("; ", one.notes())));
    return Json.array(
        Stream.concat(report.verdicts().stream(), gone).map(PlanJson::verdict).toList());
  }

  private static Json.Obj verdict(Verdict verdict) {
    return Json.object()
        .put("rail", verdict.rail().word())
        .put("step", verdict.step())
        .put("result", verdict.result().word())
        .put("message", verdict.message())
        .build();
  }

  private static Json.Obj confirmation(Question confirmation) {
    return Json.object()
        .put("id", confirmation.id())
        .put("subject", confirmation.subject())
        .put("question", confirmation.question())
        .put("steps", Json.texts(confirmation.steps()))
        .build();
  }

  private static Json.Arr consequences(PlanReport report, Consequence.Section section) {
    return Json.array(
        report.consequences().stream()
            .filter(one -> one.topic().section() == section)
            .map(PlanJson::consequence)
            .toList());
  }

  private static Json.Obj consequence(Consequence consequence) {
    Consequence.Detail detail = consequence.detail();
    if (detail != null) {
      return detail.data().toBuilder()
          .put("subject", consequence.subject())
          .put("direction", consequence.direction().word())
          .put("message", consequence.finding())
          .put(
              "result",
              (detail.refusal() != null
                      ? Verdict.Result.BLOCKED
                      : consequence.waits() ? Verdict.Result.CONFIRM : Verdict.Result.ALLOWED)
                  .word())
          .build();
    }
    return Json.object()
        .put("vmid", consequence.vmid())
        .put("subject", consequence.subject())
        .put("topic", consequence.topic().word())
        .put("direction", consequence.direction().word())
        .put("message", consequence.finding())
        .put("pruned_backups", consequence.pruned())
        .build();
  }

  private static Json.Obj unknown(UnreadPart unknown) {
    return Json.object().put("subject", unknown.subject()).put("reason", unknown.reason()).build();
  }

  private PlanJson() {}
}
