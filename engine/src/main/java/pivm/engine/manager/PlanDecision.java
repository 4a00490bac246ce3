package pivm.engine.manager;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;

/** The user's decision about a plan. */
public sealed interface PlanDecision {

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

    /** Returns the answers for this run. */
    public List<Answer> given() {
      return answers.stream().filter(one -> !one.inWindow() && !one.isDecline()).toList();
    }

    /** Returns the restart questions that the user has approved for the next maintenance window. */
    public List<Question> forWindow() {
      return answers.stream().filter(Answer::inWindow).map(Answer::question).toList();
    }
  }

  /** Changes nothing. */
  record Cancel() implements PlanDecision {}
}
