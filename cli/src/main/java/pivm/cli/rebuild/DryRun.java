package pivm.cli.rebuild;

import java.util.List;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.forecast.RebuildForecasts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.Manager;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.rails.rebuild.RebuildForecast.Remark;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.PrintableText;
import pivm.engine.report.RebuildJson;
import pivm.engine.report.RebuildReport;

/**
 * {@code pivm rebuild --dry-run}: shows what would come back if a node or the cluster were lost.
 */
record DryRun(CommandCall call) {
  private static final int WIDEST_SUBJECT = 24;

  ExitCode show(Manager manager) throws InterruptedException {
    if (!manager.ask(new ConnectionQuery()).hasApi()) {
      throw call.parsed()
          .usage(
              "backups are read through the API, which --pmxcfs alone doesn't reach; add --endpoint");
    }
    Inventory seen = manager.ask(new InventoryQuery(ObservationRequest.everything()));
    RebuildForecast forecast =
        manager.ask(
            new RebuildForecasts.Of(
                seen, call.parsed().text("--lost"), RebuildForecasts.Depth.FRESH));
    if (call.output().json()) {
      call.output().json(RebuildJson.of(forecast));
    } else {
      print(RebuildReport.of(forecast));
    }
    if (forecast.isHarmful()) {
      return ExitCode.DIFFERENCES;
    }
    return forecast.isUncertain() ? ExitCode.PARTLY_DONE : ExitCode.DONE;
  }

  private void print(RebuildReport report) {
    call.output().line(report.headline());
    report.sections().forEach(this::print);
    title("Time");
    hanging("  ", report.time());
    title("Your steps after the loss");
    int number = 0;
    for (RebuildForecast.ManualStep step : report.steps()) {
      hanging("%3d. ".formatted(++number), step.text());
      step.commands()
          .forEach(command -> call.output().text("       " + PrintableText.line(command) + "\n"));
    }
  }

  private void print(RebuildReport.Section section) {
    title(section.title());
    int width =
        section.rows().stream()
            .mapToInt(row -> row.subject().length())
            .filter(length -> length <= WIDEST_SUBJECT)
            .max()
            .orElse(0);
    for (Remark row : section.rows()) {
      String subject = PrintableText.line(row.subject());
      if (subject.length() > width) {
        hanging("  ", subject);
        subject = "";
      }
      hanging("  " + subject + " ".repeat(width - subject.length() + 2), row.text());
    }
  }

  private void title(String title) {
    call.output().text("\n" + title + "\n");
  }

  private void hanging(String start, String text) {
    CommandOutput output = call.output();
    String line = PrintableText.line(text);
    List<String> lines =
        output.terminal()
            ? LineWrapper.fold(line, Math.max(WIDEST_SUBJECT, output.width() - start.length()))
            : List.of(line);
    output.text(start + String.join("\n" + " ".repeat(start.length()), lines) + "\n");
  }
}
