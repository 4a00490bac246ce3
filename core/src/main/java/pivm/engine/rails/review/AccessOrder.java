package pivm.engine.rails.review;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.Administrators;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.Answer;
import pivm.engine.rails.ReviewRequest;

/** Finds an order for the changes to access that stays within the {@link AccessBounds}. */
final class AccessOrder {
  /** The privileges that changes to access need. */
  private static final Set<String> MANAGING =
      Set.of(
          Administrators.GRANTS,
          "User.Modify",
          "Group.Allocate",
          "Realm.Allocate",
          "Sys.Modify",
          "Sys.Audit");

  /** A step is only taken if there is no safe step of an earlier rank. */
  private enum Rank {
    USUAL,
    NARROWS_CALLER,
    DISABLES_CALLER
  }

  private final List<Step> all;
  private final Set<String> callers;
  private final SequencedMap<String, Rank> taken = new LinkedHashMap<>();
  private final SequencedMap<String, Step> left = new LinkedHashMap<>();
  private final Set<Step> unsafe = new LinkedHashSet<>();

  /**
   * @param steps each after its dependencies
   */
  AccessOrder(ReviewRequest request, List<Step> steps) {
    all = steps;
    callers = new HashSet<>(request.actor().people());
    Stream.ofNullable(request.access().identity()).forEach(callers::add);
    request.approvals().stream().filter(Answer::isInPerson).forEach(one -> callers.add(one.by()));
    AccessBounds bounds =
        steps.stream().anyMatch(AccessSteps::isWrite) ? AccessBounds.of(request, steps) : null;
    if (bounds != null) {
      search(bounds);
    }
  }

  private void search(AccessBounds bounds) {
    bounds.steps().forEach(step -> left.put(step.id(), step));
    AccessEvaluator state = bounds.old();
    int before;
    do {
      before = left.size();
      for (Rank rank : Rank.values()) {
        if (left.size() == before) {
          state = sweep(bounds, state, rank);
        }
      }
    } while (left.size() < before);
  }

  /** Takes the steps that are safe by now, and returns the state after them. */
  private AccessEvaluator sweep(AccessBounds bounds, AccessEvaluator from, Rank most) {
    AccessEvaluator state = from;
    Set<String> waiting = new HashSet<>();
    unsafe.clear();
    for (Step step : all) {
      if (!Collections.disjoint(waiting, step.after())) {
        waiting.add(step.id());
      } else if (left.containsKey(step.id())) {
        AccessBounds.Trial trial = bounds.attempt(step, state);
        Rank rank = rank(trial);
        if (trial.violation() != null || rank.compareTo(most) > 0) {
          waiting.add(step.id());
          unsafe.add(step);
        } else {
          state = trial.after();
          left.remove(step.id());
          taken.put(step.id(), rank);
        }
      }
    }
    return state;
  }

  private Rank rank(AccessBounds.Trial trial) {
    Set<String> lost = trial.change().lostBy(callers);
    return lost.isEmpty()
        ? Rank.USUAL
        : Collections.disjoint(lost, MANAGING) ? Rank.NARROWS_CALLER : Rank.DISABLES_CALLER;
  }

  boolean isOf(List<Step> steps) {
    return all.equals(steps);
  }

  /** Returns the unchanged steps in the order in which they will run. */
  List<Step> sorted() {
    if (taken.isEmpty()) {
      return all;
    }
    Map<String, Step> byId = all.stream().collect(Collectors.toMap(Step::id, step -> step));
    return in(all).stream().map(step -> byId.getOrDefault(step.id(), step)).toList();
  }

  /** Returns the steps of which none can go first. */
  Set<Step> unsafe() {
    return unsafe;
  }

  /**
   * Lets each change wait for the one before it. It is checked again before it is sent, so it
   * needn't depend on that one's success. What narrows the caller's access waits for all other
   * steps, and needs them to succeed: afterwards, the caller may be unable to repeat them.
   */
  List<Step> in(List<Step> steps) {
    if (taken.isEmpty() && left.isEmpty()) {
      return steps;
    }
    Map<String, Step> byId = new LinkedHashMap<>();
    steps.forEach(step -> byId.put(step.id(), step));
    List<String> ids = Stream.concat(taken.keySet().stream(), left.keySet().stream()).toList();
    for (int i = 1; i < ids.size(); i++) {
      String previous = ids.get(i - 1);
      byId.computeIfPresent(
          ids.get(i),
          (_, step) -> step.after().contains(previous) ? step : step.following(List.of(previous)));
    }
    Set<String> own =
        ids.stream()
            .filter(id -> taken.getOrDefault(id, Rank.USUAL) != Rank.USUAL)
            .collect(Collectors.toSet());
    SortedSet<String> others =
        all.stream().map(Step::id).collect(Collectors.toCollection(TreeSet::new));
    others.removeAll(StepOrder.withDependents(StepOrder.sorted(List.copyOf(byId.values())), own));
    own.forEach(id -> byId.computeIfPresent(id, (_, step) -> step.requiring(others)));
    return StepOrder.sorted(List.copyOf(byId.values()));
  }
}
