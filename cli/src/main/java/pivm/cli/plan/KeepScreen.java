package pivm.cli.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.keep.ChangeSurvey;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.Rails;
import pivm.engine.report.plan.KeptText;
import pivm.engine.report.plan.PlanText;
import pivm.engine.request.Request;

/**
 * Shows a plan together with the changes in Proxmox that it leaves alone.
 *
 * @param writing the treatments of the changes that go into the manifests
 */
record KeepScreen(CommandCall call, List<ProxmoxChange> changes, Set<Treatment> writing) {
  static final Set<Treatment> AFTER_QUESTION = Set.of(Treatment.KEEP, Treatment.OFFER);

  /** Returns what an apply at a terminal would show. It has no changes unless the folder keeps. */
  static KeepScreen ofPlan(
      CommandCall call, ClusterManager manager, Request.Reconcile request, PlanningResult planned) {
    return new KeepScreen(
        call,
        call.format() == CommandCall.Format.TABLE
                && KeepFlow.keeps(call)
                && ChangeSurvey.isPossible(manager)
            ? ChangeSurvey.of(manager, request, planned, false).changes()
            : List.of(),
        AFTER_QUESTION);
  }

  private boolean writes(ProxmoxChange change) {
    return !change.isConflict() && writing.contains(change.treatment());
  }

  List<ProxmoxChange> toWrite() {
    return changes.stream().filter(this::writes).toList();
  }

  /** Returns what an import by name would keep, unless that would also decide a conflict. */
  List<ProxmoxChange> byName() {
    Set<Address> undecided =
        changes.stream()
            .filter(ProxmoxChange::isConflict)
            .map(ProxmoxChange::address)
            .collect(Collectors.toSet());
    return text().byName().stream().filter(one -> !undecided.contains(one.address())).toList();
  }

  boolean hasConflicts() {
    return changes.stream().anyMatch(ProxmoxChange::isConflict);
  }

  KeptText text() {
    return new KeptText(changes, this::writes, call.output().screen());
  }

  /** Returns the plan without what this screen lists. A guest whose entry goes blocks nothing. */
  PlanningResult edits(PlanningResult planned) {
    if (changes.isEmpty()) {
      return planned;
    }
    Set<Address> listed =
        changes.stream()
            .filter(one ->
                (one.isDeleted() && writes(one)) || (one.isNew() && !one.address().isGuest()))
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

  /**
   * @param applied time at which a timer applies the edits; null without a timer
   */
  void show(PlanningResult edits, @Nullable Instant applied) {
    if (changes.isEmpty()) {
      PlanPrinter.show(call, edits, applied);
    } else if (call.format() != CommandCall.Format.TABLE || call.parsed().has("--commands")) {
      PlanPrinter.show(call, edits, applied);
      call.printProgress(text().sections().stripTrailing());
    } else {
      call.output().text(PlanText.beside(text(), PlanPrinter.report(edits), applied));
    }
  }
}
