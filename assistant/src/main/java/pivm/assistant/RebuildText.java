package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.forecast.RebuildForecasts;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.report.RebuildReport;

/** Tells an assistant what would come back if the cluster or a node were lost for good. */
record RebuildText(ToolContext context, Visibility reader) {
  /** The id for {@code show_infrastructure backups}; no guest's name has a colon. */
  static final String ID = "lost:";

  List<String> details(String id) {
    if (!reader.seesRebuildForecast()) {
      throw new PivmException(
          ExitCode.FAILED,
          "This needs the permission to see all guests, storages, backups and users.");
    }
    String lost = id.substring(ID.length()).strip();
    RebuildReport report =
        RebuildReport.of(
            new RebuildForecasts(context.manager(), RebuildForecasts.Depth.DETAILS)
                .of(context.seen(), lost.equalsIgnoreCase("all") ? null : lost));
    List<String> lines = new ArrayList<>(List.of(report.headline()));
    for (RebuildReport.Section section : report.sections()) {
      lines.add(section.title() + ":");
      section
          .rows()
          .forEach(row ->
              lines.add(
                  "- "
                      + UntrustedText.sentence(row.subject(), context.seen())
                      + ": "
                      + UntrustedText.sentence(row.text(), context.seen())));
    }
    lines.add(report.time());
    lines.add("Only a person can rebuild. For their steps: pivm rebuild --dry-run [--lost NODE]");
    return lines;
  }
}
