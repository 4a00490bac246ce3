package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.prediction.PredictedState;

/** The answers about the whole cluster that some steps change, and the steps that cause each. */
public final class ClusterConsequences {
  private static final List<ClusterComparison> ALL =
      List.of(new ConnectionComparison(), new AccessComparison());

  private final SequencedMap<Consequence, CauseSearch.Causes> found = new LinkedHashMap<>();
  private final IdentityHashMap<Consequence, ClusterComparison> sources = new IdentityHashMap<>();

  /**
   * @param steps in the order in which they run
   */
  public ClusterConsequences(ReviewRequest request, List<Step> steps) {
    Inventory after = null;
    for (ClusterComparison comparison : ALL) {
      Map<Integer, List<Step>> byGuest =
          steps.stream()
              .filter(step -> comparison.concerns(step, request.inventory()))
              .collect(Collectors.groupingBy(Step::vmid, LinkedHashMap::new, Collectors.toList()));
      if (!byGuest.isEmpty()) {
        after =
            after == null ? PredictedState.after(request.inventory(), steps, request.now()) : after;
        var search = new CauseSearch(comparison, request, steps);
        for (Consequence one : comparison.compare(request, steps, after)) {
          sources.put(one, comparison);
          found.put(
              one,
              one.waits()
                  ? search.among(suspects(comparison, one, byGuest), one)
                  : CauseSearch.Causes.NONE);
        }
      }
    }
  }

  /** True if any of the steps may change an answer. */
  public static boolean concern(List<Step> steps, Inventory before) {
    return steps.stream()
        .anyMatch(step -> ALL.stream().anyMatch(one -> one.concerns(step, before)));
  }

  private static List<Step> suspects(
      ClusterComparison comparison, Consequence one, Map<Integer, List<Step>> byGuest) {
    List<Step> causes = new ArrayList<>(comparison.causes(one, byGuest.getOrDefault(0, List.of())));
    one.involved().stream()
        .filter(Address::isGuest)
        .distinct()
        .forEach(guest -> causes.addAll(byGuest.getOrDefault(guest.vmid(), List.of())));
    return causes.isEmpty() ? byGuest.values().stream().flatMap(List::stream).toList() : causes;
  }

  /** Returns the steps that wait because of a consequence. */
  public List<Step> causes(Consequence one) {
    return found.getOrDefault(one, CauseSearch.Causes.NONE).steps();
  }

  /** Returns the words to add to an effect if a step's part in it is uncertain; otherwise empty. */
  public String reservation(Consequence one, Step step) {
    return found.getOrDefault(one, CauseSearch.Causes.NONE).uncertain().contains(step.unit())
        ? " together with other changes"
        : "";
  }

  /** Returns what has to be approved for one of the causes of any consequence. */
  public Consequence.Approval approval(Consequence one, Step cause) {
    ClusterComparison source = sources.get(one);
    return source == null ? Objects.requireNonNull(one.approval()) : source.approval(one, cause);
  }

  public List<Consequence> all() {
    return List.copyOf(found.keySet());
  }

  /** Returns the part of a consequence's subject that a step affects. */
  public String subject(Consequence one, Step step) {
    return found
        .getOrDefault(one, CauseSearch.Causes.NONE)
        .subjects()
        .getOrDefault(step.unit(), one.subject());
  }
}
