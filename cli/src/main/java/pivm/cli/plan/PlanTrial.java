package pivm.cli.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.orders.Manager;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.orders.apply.TrialReport;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.report.PrintableText;
import pivm.engine.report.RehearsalText;
import pivm.engine.request.Request;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.proxmox.json.Json;

/**
 * Implements {@code pivm plan --try}. Passing the option counts as consent, since only copies are
 * changed.
 */
record PlanTrial(CommandCall call) implements ApplyClient {

  static ExitCode run(CommandCall call, SortedSet<Integer> guests)
      throws IOException, InterruptedException {
    TrialReport report;
    try (Manager manager = call.followed().manager()) {
      Instant began = manager.time().now();
      ApplyOutcome outcome =
          manager.apply(
              new Request.TryOut(guests, call.parsed().has("--upgrades")),
              List.of(),
              new PlanTrial(call));
      report = manager.ask(TrialReport.of(outcome, began));
    }
    show(call.output(), report);
    boolean allPassed =
        report.untried().isEmpty() && report.results().stream().allMatch(RehearsalResult::passed);
    return report.broke() ? ExitCode.FAILED : allPassed ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static void show(CommandOutput output, TrialReport report) {
    if (output.json()) {
      output.json(
          Json.object()
              .put("tried", Json.array(report.results(), RehearsalText::json))
              .put("untried", Json.texts(report.untried()))
              .build());
      return;
    }
    output.line("");
    output.line(report.summary());
    report.lines().forEach(line -> output.line("- " + line));
    RehearsalText.output(report.results(), report.names()).forEach(output::line);
  }

  @Override
  public void settled(List<RunResumer.Report> reports) {
    reports.forEach(
        report -> call.printProgress("Cleaned up after the interrupted run " + report.run() + "."));
  }

  @Override
  public PlanDecision decide(PreparedPlan prepared) {
    return prepared.planned().reviewed().runnable().isEmpty()
        ? new PlanDecision.Cancel()
        : new PlanDecision.Run();
  }

  @Override
  public ProgressListener follow(StopSignal stop) {
    InterruptHandler interruption =
        InterruptHandler.asking(
            stop, () -> call.printProgress("Stopping: removing the copies first."));
    return new ProgressListener(
        event -> {
          if (event instanceof RunEvent.StepLog log) {
            call.printProgress("… " + PrintableText.line(log.line()));
          } else if (event instanceof RunEvent.Waiting waiting && waiting.step().equals("run")) {
            call.printProgress("… waits " + PrintableText.line(waiting.reason()));
          }
        },
        interruption::close);
  }
}
