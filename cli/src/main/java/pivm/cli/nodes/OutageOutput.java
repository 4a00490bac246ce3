package pivm.cli.nodes;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.outage.Outage;
import pivm.engine.model.outage.OutageForecast;
import pivm.engine.report.OutageJson;
import pivm.engine.report.OutageText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/** Shows the predicted outages in {@code pivm health}. */
record OutageOutput(CommandCall call, OutageForecast forecast) {
  TextTable summary() {
    TextTable.Builder table = TextTable.of("Outage", "Result");
    worthTelling()
        .forEach(outage -> table.row(OutageText.event(outage), OutageText.result(outage)));
    return table.build();
  }

  /**
   * Returns the command that shows the details of the first outage that would cause problems; null
   * if no outage would.
   */
  @Nullable String next() {
    return worthTelling()
        .filter(outage -> outage.harmful() || outage.uncertain())
        .findFirst()
        .map(outage -> outage.node() == null ? "--power-cut" : "--if-down " + outage.node())
        .map(option -> call.workspace().command("health " + option))
        .orElse(null);
  }

  void printUnread() {
    for (UnreadPart unseen : forecast.unread()) {
      call.printProgress(
          "Not included in the prediction: " + unseen.subject() + ": " + unseen.reason());
    }
  }

  Json json() {
    return Json.object()
        .put("nodes", Json.array(forecast.nodes(), OutageJson::of))
        .put("power_cut", OutageJson.of(forecast.powerCut()))
        .put("unknown", HealthCommand.form(forecast.unread()))
        .build();
  }

  /**
   * Shows how one outage would affect each guest.
   *
   * @param node null for the power cut
   */
  ExitCode show(@Nullable String node, Inventory seen) {
    Outage outage = node == null ? forecast.powerCut() : failure(node, seen);
    CommandOutput output = call.output();
    List<String> remedies =
        forecast.remedies(outage).stream().map(call.workspace()::command).toList();
    if (output.json()) {
      output.json(
          Json.object()
              .put("format", 1)
              .put("outage", OutageJson.of(outage))
              .put("remedies", Json.texts(remedies))
              .put("unknown", HealthCommand.form(forecast.unread()))
              .build());
    } else {
      output.line(OutageText.headline(outage));
      OutageText.remarks(outage).forEach(output::line);
      if (!outage.guests().isEmpty()) {
        output.line("");
        output.table(new OutageText(output.dates()).table(outage));
      }
      if (!remedies.isEmpty()) {
        output.line("");
        output.line("To let more guests come back, declare this and apply it:");
        remedies.forEach(command -> output.line("  " + command));
      }
      printUnread();
    }
    if (outage.harmful()) {
      return ExitCode.DIFFERENCES;
    }
    return outage.uncertain() || !forecast.unread().isEmpty()
        ? ExitCode.PARTLY_DONE
        : ExitCode.DONE;
  }

  private Outage failure(String node, Inventory seen) {
    Outage outage = forecast.failure(node);
    if (outage != null) {
      return outage;
    }
    if (seen.nodes().keySet().stream().anyMatch(node::equalsIgnoreCase)) {
      throw new PivmException(ExitCode.FAILED, "Node " + node + " is already offline.");
    }
    throw call.parsed()
        .usage(
            "there is no node "
                + node
                + "; the nodes are "
                + String.join(", ", seen.nodes().keySet()));
  }

  /** A single node isn't told that its guests are down while it is. */
  private Stream<Outage> worthTelling() {
    return forecast.all().stream()
        .filter(one ->
            one.node() == null
                || forecast.all().stream().filter(other -> other.node() != null).count() > 1);
  }
}
