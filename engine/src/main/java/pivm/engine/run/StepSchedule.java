package pivm.engine.run;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.Step;

/**
 * Selects the next step to start. This class is pure and is used by one thread. If several steps
 * are ready, they start in the plan's order. Steps of one guest never run at the same time, and
 * neither do steps that share a lane. Steps in earlier stages start first.
 */
final class StepSchedule {

  private final SortedMap<Integer, Step> waiting = new TreeMap<>();
  private final SortedMap<Integer, Step> ready = new TreeMap<>();
  private final Map<String, Integer> places = new HashMap<>();
  private final Map<String, List<Step>> dependents = new HashMap<>();
  private final Map<String, Integer> missing = new HashMap<>();
  private final Map<String, Integer> busyLanes = new HashMap<>();
  private final Map<String, Integer> busyNodes = new HashMap<>();

  /** The number of steps that are ready or running, by stage. */
  private final NavigableMap<Integer, Integer> stages = new TreeMap<>();

  private final int perNode;
  private final int total;
  private int running;
  private int loaded;

  /**
   * @param steps the steps, in an order in which each follows its dependencies; dependencies
   *     outside this list are ignored
   */
  StepSchedule(List<Step> steps, int perNode, int total) {
    this.perNode = perNode;
    this.total = total;
    steps.forEach(step -> places.put(step.id(), places.size()));
    steps.forEach(this::add);
  }

  private void add(Step step) {
    int place = place(step);
    int count = 0;
    for (String before : step.after()) {
      if (places.containsKey(before)) {
        dependents.computeIfAbsent(before, _ -> new ArrayList<>()).add(step);
        count++;
      }
    }
    missing.put(step.id(), count);
    waiting.put(place, step);
    if (count == 0) {
      makeReady(step);
    }
  }

  private void makeReady(Step step) {
    ready.put(place(step), step);
    stages.merge(step.stage(), 1, Integer::sum);
  }

  private int place(Step step) {
    return places.getOrDefault(step.id(), -1);
  }

  /**
   * Takes the next step that can start; returns null if there is none at the moment.
   *
   * @param wanted selects the steps to consider
   */
  @Nullable Step next(Predicate<Step> wanted) {
    if (loaded >= total) {
      return null;
    }
    for (Step step : ready.values()) {
      if (wanted.test(step) && hasRoom(step) && stages.lowerKey(step.stage()) == null) {
        start(step);
        return step;
      }
    }
    return null;
  }

  private boolean hasRoom(Step step) {
    return busyNodes.getOrDefault(step.node(), 0) < perNode
        && lanes(step).stream().allMatch(lane -> busyLanes.getOrDefault(lane, 0) < room(lane));
  }

  private static int load(Step step) {
    return step.has(WorkDescription.Trait.MOSTLY_WAITS) ? 0 : 1;
  }

  private void start(Step step) {
    waiting.remove(place(step));
    ready.remove(place(step));
    running++;
    loaded += load(step);
    lanes(step).forEach(lane -> busyLanes.merge(lane, 1, Integer::sum));
    busyNodes.merge(step.node(), load(step), Integer::sum);
  }

  /**
   * Returns how many steps may run concurrently in a lane. This is the number after the last {@code
   * #} in the lane's name, or one by default.
   */
  private static int room(String lane) {
    int mark = lane.lastIndexOf('#');
    String number = lane.substring(mark + 1);
    return mark < 0 || number.isEmpty() || !number.chars().allMatch(Character::isDigit)
        ? 1
        : Integer.parseInt(number);
  }

  private static Set<String> lanes(Step step) {
    var lanes = new HashSet<>(step.lanes());

    if (step.onGuest()) {
      lanes.add("guest/" + step.vmid());
    }
    return lanes;
  }

  /**
   * Marks a step as ended.
   *
   * @return the steps that can no longer start because of it, in the plan's order; empty if it
   *     succeeded
   */
  List<Step> ended(Step step, boolean success) {
    running--;
    loaded -= load(step);
    stages.computeIfPresent(step.stage(), (_, count) -> count == 1 ? null : count - 1);
    lanes(step).forEach(lane -> busyLanes.merge(lane, -1, Integer::sum));
    busyNodes.merge(step.node(), -load(step), Integer::sum);
    SortedMap<Integer, Step> lost = new TreeMap<>();
    release(step.id(), success, lost);
    return List.copyOf(lost.values());
  }

  private void release(String id, boolean success, Map<Integer, Step> lost) {
    for (Step dependent : dependents.getOrDefault(id, List.of())) {
      if (!waiting.containsKey(place(dependent))) {
        continue;
      }
      if (!success && !dependent.despite().contains(id)) {
        waiting.remove(place(dependent));
        lost.put(place(dependent), dependent);
        release(dependent.id(), false, lost);
      } else if (missing.merge(dependent.id(), -1, Integer::sum) == 0) {
        makeReady(dependent);
      }
    }
  }

  boolean idle() {
    return running == 0;
  }

  /** Removes and returns all steps that have not started. */
  List<Step> drain() {
    List<Step> rest = List.copyOf(waiting.values());
    waiting.clear();
    ready.clear();
    return rest;
  }
}
