package pivm.engine.run.progress;

import java.time.Duration;
import java.util.List;
import pivm.proxmox.json.Json;

/** The JSON format of events, which {@code apply --json} prints one per line. */
public final class RunEventForm {

  private RunEventForm() {}

  public static Json.Obj write(RunEvent event) {
    Json.Builder form = Json.object();
    return switch (event) {
      case RunEvent.RunStarted start ->
          begin(form, "run-started", event)
              .put("run", start.run())
              .put("plan", start.plan())
              .put("steps", start.steps())
              .build();
      case RunEvent.StepStarted start ->
          begin(form, "step-started", event)
              .put("step", start.step())
              .put("node", start.node())
              .put("command", start.command())
              .build();
      case RunEvent.StepLog log ->
          begin(form, "step-log", event).put("step", log.step()).put("line", log.line()).build();
      case RunEvent.Waiting waiting ->
          begin(form, "waiting", event)
              .put("step", waiting.step())
              .put("reason", waiting.reason())
              .build();
      case RunEvent.StepProgress progress ->
          begin(form, "step-progress", event)
              .put("step", progress.step())
              .put("done", progress.done())
              .put("total", progress.total())
              .put("unit", "bytes")
              .build();
      case RunEvent.StepEnded end -> step(begin(form, "step-ended", event), end.result()).build();
      case RunEvent.StepSkipped skipped ->
          step(begin(form, "step-skipped", event), skipped.result()).build();
      case RunEvent.RunEnded end ->
          run(begin(form, "run-ended", event), end.result())
              .put("seconds", seconds(end.took()))
              .build();
    };
  }

  private static Json.Builder begin(Json.Builder form, String word, RunEvent event) {
    return form.put("event", word).put("at", event.at().toString());
  }

  private static Json.Builder run(Json.Builder form, RunResult result) {
    return form.put("run", result.run())
        .put("result", result.state().word())
        .put("interrupted", result.interrupted())
        .put("steps", Json.array(steps(result)));
  }

  private static List<Json.Obj> steps(RunResult result) {
    return result.steps().stream().map(step -> step(Json.object(), step).build()).toList();
  }

  private static Json.Builder step(Json.Builder form, StepResult result) {
    return form.put("step", result.step())
        .put("result", result.status().word())
        .put("message", result.message())
        .put("warnings", Json.texts(result.warnings()))
        .put("seconds", seconds(result.took()));
  }

  private static Json seconds(Duration took) {
    return new Json.Num(Double.toString(took.toMillis() / 1000.0));
  }
}
