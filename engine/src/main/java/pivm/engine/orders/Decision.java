package pivm.engine.orders;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import pivm.engine.plan.PlanApprovals;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.review.ReviewedPlan;

/**
 * What the manager's caller says about planned changes, for later runs. {@link PlanApprovals} has
 * the rules, and refuses what only a person may say.
 */
public sealed interface Decision {
  /** Stores a plan and its questions, so that a person can answer by id. */
  record AskLater(PreparedPlan shown) implements Decision {}

  /** Approves a whole plan as it was shown. */
  record Approve(PreparedPlan shown, List<Answer> answers) implements Decision {}

  /** Approves some questions, and keeps others open. */
  record ApproveSome(
      List<Question> approved, List<Answer> answers, List<Question> leftOut, Instant at)
      implements Decision {}

  /** Lets PIVM remove the parts of these guests' values that their entries don't list. */
  record ApproveOmissions(SortedSet<Integer> vmids) implements Decision {}

  /** Declines a plan's questions; if it has none, all of its changes. */
  record DeclinePlan(PreparedPlan shown) implements Decision {}

  /** Declines the changes that some steps are part of. */
  record DeclineSteps(ReviewedPlan shown, Collection<String> steps) implements Decision {}

  record Decline(Collection<Question> questions) implements Decision {}

  /** Keeps questions open, so that no other run makes their changes. */
  record LeaveOut(Collection<Question> questions) implements Decision {}

  record Withdraw(Collection<Answer> answers) implements Decision {}

  /** Returns the declines that were stored. */
  default List<Answer> recordIn(PlanApprovals approvals) {
    List<Answer> declines = List.of();
    switch (this) {
      case AskLater one -> approvals.keep(one.shown());
      case Approve one -> approvals.approve(one.shown(), one.answers());
      case ApproveSome one -> {
        approvals.leaveOut(one.leftOut());
        approvals.approve(one.approved(), one.answers(), one.at());
      }
      case ApproveOmissions one -> approvals.approveOmissions(one.vmids());
      case DeclinePlan one -> declines = approvals.decline(one.shown());
      case DeclineSteps one -> declines = approvals.decline(one.shown(), one.steps());
      case Decline one -> declines = approvals.decline(one.questions());
      case LeaveOut one -> approvals.leaveOut(one.questions());
      case Withdraw one -> approvals.withdraw(one.answers());
    }
    return declines;
  }
}
