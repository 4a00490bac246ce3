package pivm.cli.plan;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.report.NameList;

/** Tells a person what follows from a declined change, or from one that needs a reboot. */
final class HeldBack {

  private HeldBack() {}

  /** Returns the end of a sentence about declined steps; empty if nothing depends on them. */
  static String by(Set<String> declined, PlanningResult planned) {
    List<Step> all = planned.request().plan().steps();
    List<Step> own = all.stream().filter(step -> declined.contains(step.id())).toList();
    List<Change> rest = planned.request().plan().without(declined, List.of()).changes();
    List<String> names =
        planned.request().plan().changes().stream()
            .filter(change -> !rest.contains(change) && own.stream().noneMatch(change::includes))
            .map(Change::subject)
            .distinct()
            .toList();
    return names.isEmpty() ? "" : ", which holds back " + NameList.inSentence(names);
  }

  /**
   * Asks again where an approved change does something else without the declined ones, so that its
   * answer no longer counts.
   */
  static PlanDecision.Run withChangedQuestions(
      PlanDecision.Run chosen, PlanningResult planned, CommandCall call) {
    PlanningResult rest = planned.without(chosen.leftOut()).answering(chosen.given());
    if (rest.reviewed().openConfirmations().isEmpty() || !isAllNowOrNever(chosen)) {
      return chosen;
    }
    call.printProgress("\nWithout that, some of the approved changes have other effects:\n");
    PlanPrinter.show(call, rest);
    List<Answer> more = new Prompt(call).confirm(rest, false, null);
    var leftOut = new TreeSet<>(chosen.leftOut());
    leftOut.addAll(Prompt.leftOut(more, rest.plan()));
    return new PlanDecision.Run(
        Stream.concat(chosen.answers().stream(), more.stream()).toList(), leftOut);
  }

  /** A postponed restart stays an open question. */
  private static boolean isAllNowOrNever(PlanDecision.Run chosen) {
    return chosen.answers().stream()
        .allMatch(one -> one.isDecline() || one.when() == Answer.When.NOW);
  }

  /** Says which nodes have to reboot before the rest of a plan can run; empty if none. */
  static String untilReboot(PlanningResult planned) {
    List<Verdict> waiting =
        planned.reviewed().verdicts().stream().filter(one -> one.rail() == Rail.REBOOT).toList();
    List<String> names = waiting.stream().map(Verdict::subject).distinct().toList();
    return names.isEmpty()
        ? ""
        : "A reboot is needed before PIVM can go on with "
            + NameList.inSentence(names)
            + ".\nNext: "
            + waiting.stream()
                .flatMap(one -> one.advice().commands().stream())
                .distinct()
                .collect(Collectors.joining("\n      "))
            + "\n      pivm apply     afterwards, for the rest";
  }
}
