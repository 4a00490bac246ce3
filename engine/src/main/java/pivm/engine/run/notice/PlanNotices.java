package pivm.engine.run.notice;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Side;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.ConsequenceLine;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.SideText;
import pivm.engine.run.display.RunSummary;
import pivm.engine.run.notice.Notice.Event;

/** Creates the notifications about the plan and the result of an unattended run. */
public final class PlanNotices {

  /**
   * Returns notifications about changes that need a person's attention.
   *
   * @param dates the date format, in a time zone that all recipients know
   */
  public static List<Notice> of(PlanReport report, DateText dates) {
    List<String> asked = new ArrayList<>();
    List<String> blocked = new ArrayList<>();
    for (PlanGroup group : PlanGroup.of(report, dates)) {
      if (group.category().asks()) {
        group.lines().forEach(line -> addLines(line, asked));
      } else if (group.category() == Category.BLOCKED) {
        group.lines().forEach(line -> addLines(line, blocked));
      }
    }
    List<Notice> notices = new ArrayList<>();
    int questions = report.confirmations().size();
    if (questions > 0) {
      List<ConsequenceLine> worse =
          ConsequenceLine.of(report).stream().filter(ConsequenceLine::worse).toList();
      ConsequenceLine.byTitle(worse)
          .forEach((title, section) -> {
            asked.add(title + ":");
            section.forEach(line -> asked.add("  " + line.sentence()));
          });
      notices.add(
          new Notice(
              Event.APPROVAL,
              CountedNouns.of(questions, "change needs", "changes need") + " your approval",
              asked,
              "pivm approve " + report.id()));
    }
    if (!blocked.isEmpty()) {
      int number = report.summary().blocked();
      notices.add(
          new Notice(
              Event.BLOCKED,
              CountedNouns.of(number, "change is", "changes are") + " blocked",
              blocked,
              "pivm plan"));
    }
    List<String> undecided =
        report.coverage().comparison().kept().stream()
            .filter(one -> one.side() != Side.PROXMOX)
            .map(SideText::line)
            .toList();
    if (!undecided.isEmpty()) {
      notices.add(
          new Notice(
              Event.BLOCKED,
              CountedNouns.of(undecided.size(), "difference waits", "differences wait")
                  + " for you to choose a side",
              undecided,
              "pivm apply"));
    }
    return notices;
  }

  private static void addLines(PlanGroup.Line line, List<String> lines) {
    lines.add(
        line.names() + ": " + line.word() + (line.what().isEmpty() ? "" : ", " + line.what()));
    line.notes().forEach(note -> lines.add("  " + note));
  }

  /**
   * Returns the notification about the result of a run.
   *
   * @param run the run's name
   */
  public static Notice of(RunSummary summary, boolean failed, String run) {
    return new Notice(
        failed ? Event.FAILED : Event.DONE,
        summary.answer(),
        summary.lines().stream().map(line -> (line.name() + " " + line.text()).strip()).toList(),
        "pivm history " + run);
  }

  private PlanNotices() {}
}
