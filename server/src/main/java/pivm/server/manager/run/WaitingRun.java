package pivm.server.manager.run;

import java.util.List;
import java.util.UUID;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Question;
import pivm.engine.report.DateText;
import pivm.engine.report.NameList;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.run.follow.StopSignal;

/**
 * A run that a user has approved on the page, until it has its turn.
 *
 * @param saved false for an edit, which is only written once it has its turn
 */
record WaitingRun(
    String id,
    StopSignal cancelled,
    String user,
    PlanningResult chosen,
    boolean saved,
    DateText dates) {
  private static final int MOST_NAMED = 4;

  static WaitingRun of(String user, PlanningResult chosen, boolean saved, DateText dates) {
    return new WaitingRun(
        UUID.randomUUID().toString(), new StopSignal(), user, chosen, saved, dates);
  }

  String what() {
    List<String> lines =
        PlanGroup.of(chosen.report(), dates).stream()
            .flatMap(group -> group.lines().stream())
            .filter(line -> !line.steps().isEmpty())
            .map(line -> line.names() + " " + line.description())
            .toList();
    return lines.isEmpty() ? "An edit of the manifests" : NameList.first(lines, MOST_NAMED, "; ");
  }

  /** Returns the questions about its changes that another run could make. */
  List<Question> questions() {
    return saved
        ? chosen.reviewed().questionsAbout(chosen.plan().steps().stream().map(Step::id).toList())
        : List.of();
  }
}
