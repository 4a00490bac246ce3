package pivm.engine.answers.records;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.answers.Query;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.plan.stored.ReservedVmids;
import pivm.engine.plan.stored.Task;
import pivm.engine.rails.Answer;
import pivm.engine.request.Request;

/** Questions about stored plans and answers. An id may be shortened while it stays unambiguous. */
public final class PlanQueries {
  private PlanQueries() {}

  /** Any stored plan, even one that a command has only shown. */
  public static RecordQuery<Optional<PlanRecord>> any(String id) {
    return one(plans -> Optional.ofNullable(plans.find(id)));
  }

  /** An assistant's plan, by its own id or that of its run. */
  public static RecordQuery<Optional<PlanRecord>> ofAssistant(String id) {
    return one(plans -> Optional.ofNullable(plans.findAssistantPlan(id)));
  }

  /** Like {@link #ofAssistant}, but also finds a plan with a start time. */
  public static RecordQuery<Optional<PlanRecord>> reviewable(String id) {
    return one(plans -> Optional.ofNullable(plans.findReviewable(id)));
  }

  private static RecordQuery<Optional<PlanRecord>> one(
      Function<PlanRecords, Optional<PlanRecord>> find) {
    return (store, viewer) -> find.apply(new PlanRecords(store)).filter(plan -> sees(viewer, plan));
  }

  /** A plan as it is stored now. */
  public static RecordQuery<PlanRecord> current(PlanRecord plan) {
    return (store, _) -> new PlanRecords(store).current(plan);
  }

  public static RecordQuery<List<PlanRecord>> ofAssistants() {
    return (store, viewer) ->
        new PlanRecords(store)
            .assistantPlans().stream().filter(plan -> sees(viewer, plan)).toList();
  }

  /** Who approved the plan of each run. */
  public static RecordQuery<Map<String, String>> approvers() {
    return (store, _) -> new PlanRecords(store).approvers();
  }

  /** The VMIDs that no guest has, but that are handed out or planned. */
  public static Query<Set<Integer>> reservedVmids() {
    return (cluster, _) -> new ReservedVmids(cluster.context().store()).all(cluster.time().now());
  }

  /** The unused approvals, the standing ones and the refusals that this machine knows. */
  public static RecordQuery<List<Answer>> answers(Predicate<Answer> which) {
    return (store, viewer) -> seen(viewer, new AnswerStore(store).answers().stream().filter(which));
  }

  /** The refusals that were given on any machine. */
  public static Query<List<Answer>> refusals() {
    return (cluster, viewer) -> seen(viewer, cluster.books().refusals().stream());
  }

  private static List<Answer> seen(Visibility viewer, Stream<Answer> answers) {
    return answers
        .filter(one -> viewer.rights().everything() || viewer.sees(one.question()))
        .toList();
  }

  /**
   * The open plans that people approve or cancel by id.
   *
   * @param asked those that wait for a person
   * @param approved those that wait for their assistant or their time
   * @param any true if there is such a plan in any state, whoever may see it
   * @param ofAssistants true if one of those is an assistant's
   */
  public record Pending(
      List<PlanRecord> asked, List<PlanRecord> approved, boolean any, boolean ofAssistants) {
    public static RecordQuery<Pending> at(Instant now) {
      return (store, viewer) -> {
        List<PlanRecord> all = new PlanRecords(store).reviewable();
        List<PlanRecord> open =
            all.stream()
                .filter(one ->
                    one.state() == PlanRecord.State.OPEN
                        && !one.isExpired(now)
                        && sees(viewer, one))
                .toList();
        return new Pending(
            open.stream().filter(PlanRecord::waitsForPerson).toList(),
            open.stream().filter(PlanRecord::approved).toList(),
            !all.isEmpty(),
            all.stream().anyMatch(PlanRecord::ofAssistant));
      };
    }
  }

  /**
   * True if the viewer may see every guest that a plan affects, or everything if it affects more.
   */
  private static boolean sees(Visibility viewer, PlanRecord stored) {
    if (viewer.seesEverything()) {
      return true;
    }
    List<String> guests = new ArrayList<>();
    for (Order order : stored.orders()) {
      order
          .edits()
          .forEach(edit ->
              guests.addAll(List.of(edit.isOfGuests() ? edit.id().split(",") : new String[] {""})));
      Task task = order.task();
      if (task != null) {
        guests.addAll(task.targets());
      } else if (order.request() instanceof Request.Act act) {
        act.vmids().forEach(vmid -> guests.add(vmid.toString()));
      } else if (order.request() != null) {
        guests.add("");
      }
    }
    return !guests.isEmpty()
        && guests.stream()
            .allMatch(
                one -> one.matches("[1-9]\\d{2,8}") && viewer.seesGuest(Integer.parseInt(one)));
  }
}
