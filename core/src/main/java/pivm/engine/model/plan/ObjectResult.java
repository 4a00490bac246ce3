package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import pivm.engine.text.Worded;

/** What a run did to one object. Front ends only choose the words for it. */
public record ObjectResult<S extends StepEnding>(List<S> steps) {
  /** The possible results, the worst first. */
  public enum State implements Worded {
    FAILED,
    /** A step was sent, and its result isn't known. */
    UNCLEAR,
    IN_PROGRESS,
    /** Some steps are done, and the others were left out. */
    UNFINISHED,
    LEFT_OUT,
    /** All is done that can be done without a restart. */
    WAITS_FOR_RESTART,
    DONE
  }

  /** Returns the result of each object, in the order of their first steps. */
  public static <K, S extends StepEnding> SequencedMap<K, ObjectResult<S>> of(
      List<S> steps, Function<S, K> object) {
    SequencedMap<K, ObjectResult<S>> results = new LinkedHashMap<>();
    for (S step : steps) {
      results
          .computeIfAbsent(object.apply(step), _ -> new ObjectResult<>(new ArrayList<>()))
          .steps
          .add(step);
    }
    return results;
  }

  public State state() {
    State worst = cause().map(ObjectResult::state).orElse(State.DONE);
    if (omission() == StepOmission.POSTPONED
        || (worst == State.DONE && steps.stream().anyMatch(StepEnding::leavesPending))) {
      return State.WAITS_FOR_RESTART;
    }
    return worst == State.LEFT_OUT && steps.stream().anyMatch(StepEnding::done)
        ? State.UNFINISHED
        : worst;
  }

  /**
   * Returns the step that says why the object isn't done: the first failure, or else a step that
   * was left out for a reason of its own, rather than one that only depends on it.
   */
  public Optional<S> cause() {
    return steps.stream()
        .filter(step -> !step.done())
        .min(
            Comparator.<S, State>comparing(ObjectResult::state)
                .thenComparing(StepEnding::omission));
  }

  /**
   * Returns the step that says why something was left out. Beside a failure, only a reason of its
   * own counts, such as "it was not destroyed".
   */
  public Optional<S> leftOut() {
    boolean failed = cause().filter(StepEnding::isLeftOut).isEmpty();
    return steps.stream()
        .filter(step -> step.isLeftOut() && !(failed && step.omission() == StepOmission.DEPENDENT))
        .min(Comparator.comparing(StepEnding::omission));
  }

  /** Says whether the rails or a person have kept the object from being done. */
  public StepOmission omission() {
    return cause().map(StepEnding::omission).orElse(StepOmission.NONE);
  }

  private static State state(StepEnding step) {
    return switch (step.status()) {
      case null -> State.IN_PROGRESS;
      case DONE -> State.DONE;
      case FAILED -> State.FAILED;
      case UNSETTLED -> State.UNCLEAR;
      case REFUSED, SKIPPED, CANCELLED -> State.LEFT_OUT;
    };
  }
}
