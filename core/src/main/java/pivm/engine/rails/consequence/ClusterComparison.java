package pivm.engine.rails.consequence;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ReviewRequest;

/**
 * A question about the whole cluster, such as who can reach what. Its answers relate several
 * objects, so they can't be compared guest by guest.
 */
interface ClusterComparison {
  /**
   * True if a step may change an answer. The question's facts are only read for plans with such a
   * step, so this can't depend on them.
   */
  boolean concerns(Step step, Inventory before);

  /**
   * Returns the answers that differ, each with a {@link Consequence.Detail}. A question to the user
   * joins the subjects of the approvals with the same words, so these should be short and general.
   *
   * @param request has the state before, the actor and the promises
   * @param steps all steps that lead to the state after
   */
  List<Consequence> compare(ReviewRequest request, List<Step> steps, Inventory after);

  /**
   * Picks the possible causes of a consequence. Changes to the guests that it involves always
   * count.
   *
   * @param shared the steps that concern the question and don't belong to a guest
   */
  default List<Step> causes(Consequence consequence, List<Step> shared) {
    return shared;
  }

  /** Returns what a consequence covers that needs approval or is refused. */
  Extent extent(Consequence one);

  /** Tells, for each consequence of a plan, what only some of its steps bring about. */
  default Function<Consequence, List<Extent>> partial(
      ReviewRequest request, List<Step> steps, Inventory after) {
    List<Extent> all =
        compare(request, steps, after).stream()
            .filter(Consequence::waits)
            .map(this::extent)
            .toList();
    return _ -> all;
  }

  /** Returns what has to be approved for one of a consequence's causes. */
  default Consequence.Approval approval(Consequence one, Step cause) {
    return Objects.requireNonNull(one.approval());
  }

  /** Names those of an extent's {@code who} that one change affects. */
  default String subject(Consequence one, Set<String> who) {
    return one.subject();
  }
}
