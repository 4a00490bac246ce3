package pivm.cli.plan;

import java.util.List;
import java.util.Set;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.backup.SmallEdit;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.RootSteps;
import pivm.engine.request.Request;

/** How much a plan without approvals asks of a person at a terminal. */
enum PlanWeight {
  /** It does what was just typed and nothing more, so there is no question. */
  AS_TYPED,
  /** It takes a y. */
  ORDINARY,
  /** It takes a yes, for downtime that a manifest allows, or because something gets worse. */
  SERIOUS;

  /**
   * @param speltOut true if the command has named the fields that the request applies
   */
  static PlanWeight of(Request request, PlanningResult planned, boolean speltOut) {
    ReviewedPlan reviewed = planned.reviewed();
    if (!reviewed.openConfirmations().isEmpty()
        || planned.plan().steps().stream().anyMatch(PlanWeight::disturbs)
        || reviewed.consequences().stream()
            .anyMatch(one -> one.worse() && !isOfNewGuest(one, planned))) {
      return SERIOUS;
    }
    // A backup that takes a snapshot's place may hold its guest up.
    boolean warned =
        (!(request instanceof Request.BackUp)
                && planned.plan().steps().stream()
                    .anyMatch(one ->
                        one.operation() instanceof Operation.Backup backup
                            && !backup.mode().equals("snapshot")))
            || reviewed.blocked()
            || reviewed.consequences().stream()
                .anyMatch(one -> one.topic() == Consequence.Topic.BOOT)
            || !planned.plan().coverage().completeForApply()
            || reviewed.verdicts().stream()
                .anyMatch(one -> one.detail() instanceof VerdictDetail.Caveat);
    return !warned && (speltOut || isPlainAction(request, planned.plan())) ? AS_TYPED : ORDINARY;
  }

  private static boolean isOfNewGuest(Consequence consequence, PlanningResult planned) {
    return consequence.vmid() != 0 && planned.inventory().guest(consequence.vmid()) == null;
  }

  private static boolean disturbs(Step step) {
    return step.effect() == ChangeEffect.RESTART
        || step.effect() == ChangeEffect.PAUSE
        || step.operation().stopsGuest()
        || (step.operation() instanceof Work work
            && work.description().destroys().stream().anyMatch(one -> !one.kind().ofAssistants()));
  }

  /** A start may also bring pending values into effect, and a move may take other guests along. */
  private static boolean isPlainAction(Request request, Plan plan) {
    return switch (request) {
      case Request.BackUp _ -> true;
      case Request.Restore(_, var options) -> options.as() != null;
      case Request.Act(_, GuestActionPlanner.MoveDisk _, _) -> plan.changes().size() == 1;
      case Request.Act(var vmids, var action, _) ->
          (action instanceof GuestActionPlanner.Start
                  || action instanceof GuestActionPlanner.Snapshot
                  || action instanceof GuestActionPlanner.Migrate)
              && plan.steps().size() == plan.changes().size()
              && plan.changes().stream()
                  .allMatch(one ->
                      one.fields().size() == 1 && vmids.contains(one.about().address().vmid()));
      default -> false;
    };
  }

  /**
   * Whoever has just named the guests that get a tag or a note isn't asked about their number, and
   * whoever has typed a value isn't asked because it needs root, or was refused before.
   */
  static List<Answer> impliedAnswers(PlanningResult planned) {
    ReviewedPlan reviewed = planned.reviewed();
    boolean onlyNotes =
        !planned.answered()
            && !reviewed.blocked()
            && reviewed.consequences().isEmpty()
            && reviewed.openConfirmations().stream().allMatch(Question::isAboutWholePlan)
            && planned.plan().changes().stream()
                .allMatch(one ->
                    one.vmid() != null
                        && !one.fields().isEmpty()
                        && one.fields().stream()
                            .allMatch(field -> SmallEdit.NOTES.contains(field.path())));
    Set<String> root = reviewed.personal().root();
    boolean onlyRoot =
        !planned.answered()
            && !reviewed.blocked()
            && reviewed.openConfirmations().stream()
                .allMatch(one -> one.target().action().equals(RootSteps.CHANGE))
            && planned.plan().steps().stream()
                .filter(step -> root.contains(step.id()))
                .allMatch(step -> step.operation() instanceof Operation.Configure)
            && planned.plan().steps().stream()
                .noneMatch(step -> disturbs(step) || step.operation().makesGuest());
    return onlyNotes || onlyRoot || reviewed.asksOnlyRefused()
        ? reviewed.openConfirmations().stream().map(Answer::now).toList()
        : List.of();
  }
}
