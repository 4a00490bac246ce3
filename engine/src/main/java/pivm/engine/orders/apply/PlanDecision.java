package pivm.engine.orders.apply;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.review.ReviewedPlan;

/** The user's decision about a plan. */
public sealed interface PlanDecision {

  /** Returns the ids of the steps that a person has said no to. */
  List<String> declined();

  /**
   * Runs the plan.
   *
   * @param answers the answers to the plan's questions; answers for the maintenance window are
   *     stored until it opens
   * @param leftOut ids of steps to exclude; the rest is reviewed without them
   */
  record Run(List<Answer> answers, SortedSet<String> leftOut) implements PlanDecision {
    public Run {
      answers = List.copyOf(answers);
      leftOut = Collections.unmodifiableSortedSet(new TreeSet<>(leftOut));
    }

    /** Runs a plan without questions. */
    public Run() {
      this(List.of(), new TreeSet<>());
    }

    /**
     * Carries the decision over to a later plan of the same request, however long the run has
     * waited.
     *
     * @return null if the later plan would do or ask anything else
     */
    public @Nullable Run renewed(PlanningResult shown, PlanningResult later) {
      if (!shown.plan().id().equals(later.plan().id())
          || !outline(shown.reviewed()).equals(outline(later.reviewed()))) {
        return null;
      }
      List<Answer> renewed = new ArrayList<>();
      for (Answer old : answers) {
        Question asked =
            later.reviewed().choices().stream()
                .filter(old::answers)
                .findFirst()
                .orElse(old.question());
        if (!old.whyInvalid(asked, old.question().issued()).isEmpty()) {
          return null;
        }
        renewed.add(new Answer(asked, old.when(), old.by(), asked.issued(), old.backup()));
      }
      return new Run(renewed, leftOut);
    }

    private static List<List<String>> outline(ReviewedPlan reviewed) {
      return List.of(
          reviewed.runnable().stream().map(Step::id).toList(),
          reviewed.openConfirmations().stream().map(Question::key).toList());
    }

    /** Returns the answers for this run. */
    public List<Answer> given() {
      return answers.stream().filter(one -> !one.inWindow() && !one.isDecline()).toList();
    }

    @Override
    public List<String> declined() {
      return answers.stream()
          .filter(Answer::isDecline)
          .flatMap(one -> one.question().steps().stream())
          .toList();
    }

    /** Returns the restart questions that the user has approved for the next maintenance window. */
    public List<Question> forWindow() {
      return answers.stream().filter(Answer::inWindow).map(Answer::question).toList();
    }
  }

  /** Changes nothing. */
  record Cancel(List<String> declined) implements PlanDecision {
    public Cancel() {
      this(List.of());
    }

    public static Cancel declining(PlanningResult shown) {
      return new Cancel(shown.reviewed().possibleSteps().stream().map(Step::id).toList());
    }
  }
}
