package pivm.engine.rails.consequence;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.prediction.PredictedState;

/** Narrows down the causes of consequences by comparing the cluster again without some changes. */
final class CauseSearch {
  private static final int MOST_COMPARISONS = 96;

  /** Up to this many suspects are examined singly, because two in one half can cancel out. */
  private static final int FEW = 8;

  /**
   * Limits the comparisons times the guests and steps in each. A time limit would make questions
   * vary.
   */
  private static final int MOST_WORK = 8_000;

  /**
   * @param uncertain the units that only wait because they couldn't be ruled out
   * @param subjects whom each unit affects, if that was examined
   */
  record Causes(List<Step> steps, Set<String> uncertain, Map<String, String> subjects) {
    static final Causes NONE = new Causes(List.of(), Set.of(), Map.of());
  }

  private final ClusterComparison comparison;
  private final ReviewRequest request;
  private final List<Step> steps;
  private final int limit;

  /** The consequences that wait, by the units that were left out. */
  private final Map<Set<String>, Function<Consequence, List<Extent>>> compared = new HashMap<>();

  CauseSearch(ClusterComparison comparison, ReviewRequest request, List<Step> steps) {
    this.comparison = comparison;
    this.request = request;
    this.steps = steps;
    limit =
        Math.clamp(
            MOST_WORK / (request.inventory().guests().size() + steps.size()), 4, MOST_COMPARISONS);
  }

  /**
   * Keeps the suspects that bring a part of the consequence about, or that it needs. The others are
   * only cleared if they cause none of it together, and all of it happens without them.
   */
  Causes among(List<Step> suspects, Consequence one) {
    List<String> units = suspects.stream().map(Step::unit).distinct().toList();
    if (units.size() == 1) {
      return new Causes(suspects, Set.of(), Map.of());
    }
    var search = new Halving(one, units);
    search.split(units);
    Set<String> cleared = search.allBut(search.kept);
    if (!cleared.isEmpty() && !search.isHarmless(cleared)) {
      search.uncertain.addAll(cleared);
      return new Causes(suspects, search.uncertain, search.subjects);
    }
    return new Causes(
        suspects.stream().filter(step -> !cleared.contains(step.unit())).toList(),
        search.uncertain,
        search.subjects);
  }

  private Function<Consequence, List<Extent>> without(Set<String> units) {
    return compared.computeIfAbsent(
        units,
        _ -> {
          List<Step> rest = steps.stream().filter(step -> !units.contains(step.unit())).toList();
          return comparison.partial(
              request, rest, PredictedState.after(request.inventory(), rest, request.now()));
        });
  }

  /** The search for one consequence. */
  private final class Halving {
    private final Consequence one;
    private final Extent extent;
    private final Map<String, String> subjects = new HashMap<>();
    private final List<String> suspects;
    private final Set<String> kept = new HashSet<>();
    private final Set<String> uncertain = new HashSet<>();

    Halving(Consequence one, List<String> suspects) {
      this.one = one;
      extent = comparison.extent(one);
      this.suspects = suspects;
    }

    void split(List<String> units) {
      if (units.size() <= FEW && compared.size() + 2 * units.size() <= limit) {
        units.forEach(unit -> examine(List.of(unit)));
        return;
      }
      examine(units.subList(0, units.size() / 2));
      examine(units.subList(units.size() / 2, units.size()));
    }

    private void examine(List<String> units) {
      if (compared.size() >= limit) {
        kept.addAll(units);
        uncertain.addAll(units);
      } else if (!isHarmless(Set.copyOf(units))) {
        if (units.size() == 1) {
          kept.addAll(units);
          subjects.put(units.getFirst(), comparison.subject(one, affected(Set.copyOf(units))));
        } else {
          split(units);
        }
      }
    }

    boolean isHarmless(Set<String> units) {
      return without(allBut(units)).apply(one).stream().noneMatch(extent::overlaps)
          && extent.uncovered(without(units).apply(one)).isEmpty();
    }

    /** Returns those for whom the units are needed, or enough for a part. */
    private Set<String> affected(Set<String> units) {
      var who = new HashSet<>(extent.uncovered(without(units).apply(one)));
      without(allBut(units)).apply(one).stream()
          .filter(extent::overlaps)
          .forEach(part -> who.addAll(part.who()));
      return who;
    }

    Set<String> allBut(Set<String> units) {
      return suspects.stream().filter(unit -> !units.contains(unit)).collect(Collectors.toSet());
    }
  }
}
