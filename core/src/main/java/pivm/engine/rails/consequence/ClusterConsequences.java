package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  private final SequencedMap<Consequence, List<Step>> found = new LinkedHashMap<>();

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
        for (Consequence one : comparison.compare(request, steps, after)) {
          found.put(one, one.waits() ? causes(comparison, one, byGuest) : List.of());
        }
      }
    }
  }

  /** True if any of the steps may change an answer. */
  public static boolean concern(List<Step> steps, Inventory before) {
    return steps.stream()
        .anyMatch(step -> ALL.stream().anyMatch(one -> one.concerns(step, before)));
  }

  private static List<Step> causes(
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
    return found.getOrDefault(one, List.of());
  }

  public List<Consequence> all() {
    return List.copyOf(found.keySet());
  }
}
