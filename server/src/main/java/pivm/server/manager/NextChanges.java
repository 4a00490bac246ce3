package pivm.server.manager;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.Work;
import pivm.engine.rails.Answer;
import pivm.engine.report.PlanReport;
import pivm.engine.store.Store;
import pivm.gitops.agent.AgentState;

/**
 * Selects the differences to apply next. If the cluster follows git, these are the changes
 * requested by the current commit. Manual changes are kept until someone decides what to do with
 * them.
 *
 * @param manual guests that were changed manually, by VMID
 * @param declines declined questions
 */
record NextChanges(
    PlanningResult planned, PlanReport report, SortedSet<Integer> manual, List<Answer> declines) {
  NextChanges {
    manual = Collections.unmodifiableSortedSet(new TreeSet<>(manual));
    declines = List.copyOf(declines);
  }

  static NextChanges of(PlanningResult all, Store store) {
    AgentState state = AgentState.of(store);
    List<Answer> declines = new AnswerStore(store).declines();
    if (state.applied() == null) {
      return new NextChanges(all, report(all), new TreeSet<>(), declines);
    }
    SortedSet<Integer> manual = guests(all.request().plan());
    manual.removeAll(state.left().guests());

    PlanningResult planned =
        all.without(others(all.request().plan(), manual, state.left().resources()), manual);
    return new NextChanges(planned, report(planned), manual, declines);
  }

  /** Returns the guests that are left unchanged because their changes were declined. */
  SortedSet<Integer> declined() {
    var guests = new TreeSet<Integer>();
    planned.reviewed().choices().stream()
        .filter(one -> declines.stream().anyMatch(decline -> decline.answers(one)))
        .forEach(one -> guests.add(UserPlan.vmid(one)));
    return guests;
  }

  static PlanReport report(PlanningResult planned) {
    return PlanReport.of(
        planned.reviewed(), planned.inventory(), planned.preflights(), planned.took());
  }

  /** Returns the guests with differences that need a decision. */
  static SortedSet<Integer> guests(Plan plan) {
    var guests = new TreeSet<Integer>();
    plan.steps().stream().filter(Step::onGuest).forEach(step -> guests.add(step.vmid()));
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

  /**
   * Returns the steps that no commit requests.
   *
   * @param kinds the kinds of resource, other than guests, that a commit changes. For any other
   *     kind, PIVM only downloads the objects that guests need
   */
  private static SortedSet<String> others(Plan plan, SortedSet<Integer> manual, Set<String> kinds) {
    var others = new TreeSet<String>();
    var needed = new HashSet<String>();
    for (Step step : plan.steps().reversed()) {
      boolean own =
          step.onGuest()
              ? !manual.contains(step.vmid())
              : (step.operation() instanceof Work work && kinds.contains(work.kind().word()))
                  || needed.contains(step.id());
      if (own) {
        needed.addAll(step.after());
      } else {
        others.add(step.id());
      }
    }
    return others;
  }
}
