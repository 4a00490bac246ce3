package pivm.engine.plan.stored;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Address;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.request.Request;
import pivm.engine.request.RequestParts;
import pivm.engine.store.Store;

/**
 * Schedules the changes whose restarts a person has approved for the maintenance window. The
 * approvals stay with all other answers, because they also keep every apply from making these
 * changes earlier. The plan only counts as long as one of them is unused.
 */
public record WindowRestarts(Store store) {
  /**
   * Schedules the part of an apply that the questions are about.
   *
   * @return null if no plan is needed
   */
  public @Nullable PlanRecord schedule(
      PreparedPlan shown, List<Question> approved, Workspace workspace, Actor actor) {
    ReviewRequest review = shown.planned().request();
    Instant opens = review.window().opens();
    if (opens == null
        || review.window().open()
        || !(shown.request() instanceof Request.Reconcile apply)
        || !(actor instanceof Actor.Human(String person))) {
      return null;
    }
    Set<Address> guests =
        approved.stream()
            .flatMap(one -> one.guests().stream())
            .map(Address::guest)
            .collect(Collectors.toSet());
    Request.Reconcile part = RequestParts.limited(apply, shown.planned().plan(), guests);
    Order order = Order.of(part.only(part.requested().ofGuests(part.guests()))).startingAt(opens);
    PlanRecord scheduled =
        PlanRecord.scheduled(
            order, PlanEffect.of(shown, PlanEffect.Depth.STEPS), person, review.now());
    PlanRecord plan =
        PlanRecord.of(scheduled.id(), order, List.of(order), workspace, actor, "", review.now())
            .with(scheduled.progress());
    var records = new PlanRecords(store);
    records.remove(plan);
    return records.keep(plan);
  }

  /** True for the plans of this class. No other apply has a start time. */
  public static boolean includes(PlanRecord plan) {
    return plan.asked().request() instanceof Request.Reconcile && plan.asked().isScheduled();
  }

  /** Returns the approvals that were given with a plan, and haven't been used or withdrawn. */
  public List<Answer> approvals(PlanRecord plan) {
    return new AnswerStore(store)
        .approvals().stream().filter(one -> one.inWindow() && one.at().equals(plan.at())).toList();
  }
}
