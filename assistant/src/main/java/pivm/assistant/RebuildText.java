package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.answers.forecast.RebuildForecasts;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.report.RebuildReport;

/** Tells an assistant what would come back if the cluster or a node were lost for good. */
record RebuildText(ToolContext context, Visibility reader) {
  /** The id for {@code show_infrastructure backups}; no guest's name has a colon. */
  static final String ID = "lost:";

  List<String> details(String id) throws InterruptedException {
    String lost = id.substring(ID.length()).strip();
    RebuildReport report =
        RebuildReport.of(
            context
                .manager()
                .ask(
                    new RebuildForecasts.Of(
                        context.seen(),
                        lost.equalsIgnoreCase("all") ? null : lost,
                        RebuildForecasts.Depth.DETAILS),
                    reader));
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
