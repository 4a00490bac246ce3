package pivm.gitops.status;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.PermissionCheck;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.Rails;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.request.Request;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.CommitWork;

/**
 * Selects the differences to apply next. If the cluster follows git, these are the changes
 * requested by the current commit. Manual changes are kept until someone decides what to do with
 * them.
 *
 * @param manual guests that were changed manually, by VMID
 * @param declines declined questions
 * @param request the request that applies what is left of the commit; null if nothing is
 */
public record NextChanges(
    PlanningResult planned,
    PlanReport report,
    SortedSet<Integer> manual,
    List<Answer> declines,
    Request.@Nullable Reconcile request) {

  public NextChanges {
    manual = Collections.unmodifiableSortedSet(new TreeSet<>(manual));
    declines = List.copyOf(declines);
  }

  /** Selects all differences. */
  public static NextChanges whole(PlanningResult all, PlanReport report) {
    return new NextChanges(all, report, new TreeSet<>(), List.of(), null);
  }

  /**
   * @param all compares the cluster with the manifests in force
   * @param vmids the guests that it is limited to; empty if it isn't
   */
  public static Query<NextChanges> of(PlanningResult all, PlanReport report, Set<Integer> vmids) {
    return (cluster, viewer) -> {
      List<Answer> declines = PlanQueries.answers(Answer::isDecline).answer(cluster, viewer);
      return AgentState.of(cluster.context().store()).applied() == null
          ? new NextChanges(all, report, new TreeSet<>(), declines, null)
          : of(
              all,
              vmids.isEmpty() ? CommitWork.open(cluster) : CommitWork.open(cluster, vmids),
              declines);
    };
  }

  private static NextChanges of(
      PlanningResult all, @Nullable PreparedPlan open, List<Answer> declines) {
    Plan whole = all.request().plan();
    SortedSet<Integer> manual = guests(whole);
    PlanningResult still = all.without(whole.steps().stream().map(Step::id).toList(), manual);

    if (open == null) {
      return new NextChanges(still, still.report(), manual, declines, null);
    }
    Plan asked = open.planned().request().plan();
    manual.removeAll(guests(asked));
    ReviewRequest both = open.planned().request().withPlan(joined(asked, still.request().plan()));
    PlanningResult planned = open.planned().withReview(both, Rails.review(both));
    return new NextChanges(
        planned, planned.report(), manual, declines, (Request.Reconcile) open.request());
  }

  /** Adds what is known about the rest of the cluster to the plan of a commit. */
  private static Plan joined(Plan asked, Plan still) {
    List<Change> changes = new ArrayList<>(asked.changes());
    changes.removeIf(change -> change.action() == ChangeAction.REPORT);
    Set<String> known = changes.stream().map(Change::subject).collect(Collectors.toSet());
    still.changes().stream().filter(one -> !known.contains(one.subject())).forEach(changes::add);
    return new Plan(
        asked.id(),
        changes,
        asked.steps(),
        Stream.concat(asked.obstacles().stream(), still.obstacles().stream()).distinct().toList(),
        still.foreign(),
        still.unknown(),
        still.coverage(),
        asked.basis());
  }

  /** Returns the questions that nobody has answered or declined. */
  public List<Question> questions(Visibility viewer) {
    return planned.reviewed().undecided().stream().filter(viewer::sees).toList();
  }

  /** Returns those that the viewer may answer. */
  public List<Question> answerable(Visibility viewer) {
    List<Question> seen = questions(viewer);
    if (viewer.rights().everything() || seen.isEmpty()) {
      return seen;
    }
    var check = PermissionCheck.of(planned.request(), viewer.rights());
    return seen.stream()
        .filter(one -> check.against(PermissionCheck.steps(planned.plan(), one)).isEmpty())
        .toList();
  }

  /** Counts the changes that questions cover. Each guest counts once. */
  public static int count(List<Question> questions) {
    return (int)
        questions.stream()
            .map(one -> one.vmid() == 0 ? one.key() : "" + one.vmid())
            .distinct()
            .count();
  }

  /** Returns the answer that declined a guest's change; null if there is none. */
  public @Nullable Answer decline(int vmid) {
    return planned.reviewed().declined().stream()
        .filter(one -> one.question().vmid() == vmid)
        .findFirst()
        .orElse(null);
  }

  /** True if the applied commit has changes left for a guest. */
  public boolean isRequested(int vmid) {
    return request != null
        && request.guests().contains(vmid)
        && planned.plan().changes().stream()
            .noneMatch(
                one -> Objects.equals(one.vmid(), vmid) && one.action() == ChangeAction.PENDING)
        && !manual.contains(vmid);
  }

  /** Returns the guests with differences that need a decision. */
  public static SortedSet<Integer> guests(Plan plan) {
    SortedSet<Integer> guests = plan.ofSteps(Step::onGuest, Step::vmid);
    for (Change change : plan.changes()) {
      if (change.vmid() != null && change.action() == ChangeAction.GONE) {
        guests.add(change.vmid());
      }
    }
    for (Obstacle obstacle : plan.obstacles()) {
      if (obstacle.vmid() != null) {
        guests.add(obstacle.vmid());
      }
    }
    return guests;
  }
}
