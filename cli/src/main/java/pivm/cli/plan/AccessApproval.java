package pivm.cli.plan;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.OwnLogin;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.review.PersonalSteps;

/**
 * A person's approval of a plan whose changes to access can't wait for the next apply.
 *
 * @param typed the answers for which the person has typed a name
 */
record AccessApproval(PlanningResult shown, List<Answer> typed, OwnLogin login) {

  /**
   * Selects the changes to access and what they depend on. If they would have another effect
   * without the plan's other changes, the whole plan runs.
   *
   * @throws PivmException if the plan is no longer the one that was shown, or can't run
   */
  PlanDecision decide(PlanningResult whole) {
    Set<Fingerprint> known =
        shown.request().plan().steps().stream().map(Fingerprint::of).collect(Collectors.toSet());
    List<String> unseen =
        whole.request().plan().steps().stream()
            .filter(step -> !known.contains(Fingerprint.of(step)))
            .map(Step::id)
            .toList();
    PlanningResult now = whole.without(unseen);
    if (questions(now).size() != questions(shown).size() || !wereShown(questions(now))) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          "Nothing was changed: the plan has changed since it was shown. Run the command again.");
    }
    SortedSet<String> others = others(now.request().plan().steps(), now.reviewed().personal());
    List<Question> alone = questions(now.without(others));
    if (alone.size() < questions(now).size() || !wereShown(alone)) {
      others.clear();
    }
    PlanningResult chosen = now.without(others);
    List<Answer> answers = questions(chosen).stream().map(this::answer).toList();
    if (chosen.answering(answers).reviewed().runnable().isEmpty()) {
      throw new PivmException(
          ExitCode.BLOCKED,
          "Nothing was changed: the changes to access are blocked or waiting, as the plan shows.");
    }
    others.addAll(unseen);
    return new PlanDecision.Run(answers, others);
  }

  /** A typed answer is bound to the loss that was shown, and may ask for a backup. */
  private Answer answer(Question question) {
    return typed.stream()
        .filter(one -> one.question().sameQuestion(question))
        .findFirst()
        .orElseGet(() -> Answer.typed(question, Answer.When.NOW, null));
  }

  private boolean wereShown(List<Question> questions) {
    Set<String> keys = questions(shown).stream().map(Question::key).collect(Collectors.toSet());
    return questions.stream().map(Question::key).allMatch(keys::contains);
  }

  private static List<Question> questions(PlanningResult planned) {
    return planned.reviewed().openConfirmations().stream()
        .filter(planned.reviewed().personal()::runsAtOnce)
        .toList();
  }

  /** A guest is changed completely or not at all. */
  private static SortedSet<String> others(List<Step> steps, PersonalSteps personal) {
    Set<String> units =
        Stream.concat(
                AccessSteps.changing(steps).stream(), steps.stream().filter(personal::includes))
            .map(Step::unit)
            .collect(Collectors.toCollection(HashSet::new));
    Set<String> needed = new HashSet<>();
    do {
      steps.stream()
          .filter(step -> units.contains(step.unit()))
          .forEach(step -> needed.addAll(step.after()));
    } while (units.addAll(
        steps.stream().filter(step -> needed.contains(step.id())).map(Step::unit).toList()));
    return steps.stream()
        .filter(step -> !units.contains(step.unit()))
        .map(Step::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
