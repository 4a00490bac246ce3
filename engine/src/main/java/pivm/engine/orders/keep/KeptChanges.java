package pivm.engine.orders.keep;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.Rails;
import pivm.engine.request.Request;

/**
 * The changes in Proxmox that a plan leaves alone.
 *
 * @param asked true if a person is asked about them, which those that are only offered need
 */
public record KeptChanges(List<ProxmoxChange> changes, boolean asked) {
  public static final KeptChanges NONE = new KeptChanges(List.of(), false);

  /** Finds what an apply at a terminal would show beside a plan. */
  public record Beside(Request.Reconcile request, PlanningResult planned)
      implements Query<KeptChanges> {
    @Override
    public KeptChanges answer(ClusterSession cluster, Visibility viewer) {
      viewer.requireEverything();
      return ChangeSurvey.isPossible(cluster)
          ? new KeptChanges(ChangeSurvey.of(cluster, request, planned, false).changes(), true)
          : NONE;
    }
  }

  /** True if a change goes into the manifests. */
  public boolean writes(ProxmoxChange change) {
    return !change.isConflict()
        && (change.treatment() == Treatment.KEEP
            || (asked && change.treatment() == Treatment.OFFER));
  }

  public List<ProxmoxChange> toWrite() {
    return changes.stream().filter(this::writes).toList();
  }

  public boolean hasConflicts() {
    return changes.stream().anyMatch(ProxmoxChange::isConflict);
  }

  /** True if importing a change by name would also decide a conflict. */
  public boolean isUndecided(ProxmoxChange change) {
    return changes.stream()
        .anyMatch(one -> one.isConflict() && one.address().equals(change.address()));
  }

  /** Returns the plan without them, for when their entries have stayed. */
  public PlanningResult beside(PlanningResult planned) {
    return without(planned, _ -> false);
  }

  /** Returns the plan without them. A guest whose entry goes blocks nothing. */
  public PlanningResult edits(PlanningResult planned) {
    return without(planned, this::writes);
  }

  private PlanningResult without(PlanningResult planned, Predicate<ProxmoxChange> written) {
    if (changes.isEmpty()) {
      return planned;
    }
    Set<Address> listed =
        changes.stream()
            .filter(one ->
                (one.isDeleted() && written.test(one)) || (one.isNew() && !one.address().isGuest()))
            .map(ProxmoxChange::address)
            .collect(Collectors.toCollection(HashSet::new));
    // A step that could run must never be hidden.
    planned.plan().steps().stream()
        .filter(step -> !planned.reviewed().blockedSteps().contains(step.id()))
        .forEach(step -> listed.remove(step.operation().address()));
    Plan whole = planned.request().plan();
    Plan spared =
        (listed.isEmpty() ? whole : whole.only(one -> !listed.contains(one))).withoutSpared();
    Plan rest =
        spared.withChanges(
            spared.changes().stream().flatMap(one -> Stream.ofNullable(unlisted(one))).toList());
    ReviewRequest review = planned.request().withPlan(rest);
    return planned.withReview(review, Rails.review(review));
  }

  /**
   * Takes the listed fields out of a change, unless the plan acts on them; null if none is left.
   */
  private @Nullable Change unlisted(Change change) {
    boolean idle =
        change.action() == ChangeAction.REPORT || change.action() == ChangeAction.PENDING;
    List<FieldChange> rest = new ArrayList<>(change.fields());
    boolean shorter =
        rest.removeIf(field ->
            (idle || field.effect() == ChangeEffect.REPORTED)
                && changes.stream()
                    .anyMatch(one ->
                        one.address().equals(change.about().address())
                            && one.difference().concerns(field.path())));
    return shorter && idle && rest.isEmpty() ? null : change.withFields(rest);
  }
}
