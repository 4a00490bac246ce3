package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.MemoryEffect;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.backup.GuestSafeguards;
import pivm.engine.rails.consequence.ClusterConsequences;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.rule.AddressRisks;
import pivm.engine.rails.rule.BlastRadiusRail;
import pivm.engine.rails.rule.DestructiveActions;
import pivm.engine.rails.rule.DestructiveRail;
import pivm.engine.rails.rule.DiskReachRail;
import pivm.engine.rails.rule.DrainLockRail;
import pivm.engine.rails.rule.MissedVolumeRail;
import pivm.engine.rails.rule.OtherManagersRail;
import pivm.engine.rails.rule.PciRail;
import pivm.engine.rails.rule.PrerequisiteRail;
import pivm.engine.rails.rule.RamRail;
import pivm.engine.rails.rule.RightsRail;
import pivm.engine.rails.rule.RootSteps;
import pivm.engine.rails.rule.StartRail;
import pivm.engine.rails.space.SpaceRail;

/** Reviews one plan. */
final class PlanReview {
  private final ReviewRequest request;
  private final ProtectedPlan guarded;
  private final RightsRail rights;
  private final List<RailRule> rules;

  /**
   * True if the connected token is read-only. The plan is then reviewed as if the read-write token
   * were in use.
   */
  private final boolean readOnly;

  /** Verdicts that block a step because of a problem with a later step. */
  private final List<Verdict> forced = new ArrayList<>();

  private final ClusterReview cluster;
  private Plan plan;
  private List<Verdict> verdicts = new ArrayList<>();
  private final List<RailRule> workRules;

  private final NavigableSet<String> blocked = new TreeSet<>();

  /** Steps that are only postponed. */
  private final Set<String> deferred = new HashSet<>();

  /** Why steps need root, by their ids. */
  private final Map<String, List<String>> ofRoot = new HashMap<>();

  /** Objects that are not changed at all, because one of their steps is blocked. */
  private final Set<String> left = new HashSet<>();

  private SortedMap<Integer, List<PlanQuestions.PendingStep>> asked = new TreeMap<>();
  private SortedMap<String, List<PlanQuestions.PendingStep>> askedOfNodes = new TreeMap<>();

  PlanReview(ReviewRequest request, RightsRail rights) {
    this.readOnly = rights.isReadOnly();
    this.rights = rights;
    rules = new ArrayList<>(Rails.rules(rights, false));
    workRules = new ArrayList<>(Rails.workRules(rights));
    workRules.add(new DrainLockRail());
    guarded = ProtectedPlan.of(request);
    plan = guarded.plan();
    this.request = request.withPlan(plan);
    cluster = new ClusterReview(this.request);
    rules.add(new StartRail());
    rules.add(new DiskReachRail());
    rules.add(new MissedVolumeRail());
    rules.add(new PciRail());
    rules.add(new RamRail());
    rules.add(new BlastRadiusRail());
  }

  ReviewedPlan review() {
    do {
      pass();
    } while (blockStopsWithoutStart() || blockPartialChanges() || blockRefusedConsequences());
    dropIdleProtection();
    var consequences =
        new ConsequenceReview(
            request, possibleSteps(), guarded.inserted().keySet(), cluster.possible());
    consequences.ask(step -> pending(step, new ProjectedCluster(request)), verdicts);
    if (plan.hasStep(step -> !blocked.contains(step.id()))) {
      verdicts.addAll(
          readOnly
              ? List.of(readOnlyVerdict(request.access().identity()))
              : new OtherManagersRail().check(new ProjectedCluster(request)));
    }
    askAboutAddresses();
    PersonalSteps personal = askForPerson();
    var questions =
        new PlanQuestions(request, plan, verdicts, guarded.inserted().keySet(), personal);
    questions.askGuests(asked);
    questions.askNodes(askedOfNodes);
    questions.askAboutRefused(possibleSteps());
    questions.askAboutBlastRadius();
    List<Question> open = questions.open();
    Map<String, Integer> places = new HashMap<>();
    plan.steps().forEach(step -> places.put(step.id(), places.size()));
    if (verdicts.size() > 1) {
      verdicts.sort(
          Comparator.comparing(Verdict::rail)
              .thenComparing(one -> places.getOrDefault(String.valueOf(one.step()), -1)));
    }
    SortedSet<String> unconfirmed = unconfirmed(open);
    var idle = new TreeSet<>(blocked);
    idle.addAll(unconfirmed);
    Plan ordered =
        EssentialGuestsLast.of(
            cluster.ordered(
                MeasuredInTurn.of(plan, verdicts, idle, request.inventory().guests().keySet()),
                idle),
            new ProjectedCluster(request),
            idle);
    return new ReviewedPlan(
        request,
        ordered,
        verdicts,
        blocked,
        open,
        questions.answered(),
        questions.single(),
        unconfirmed,
        questions.bindings(),
        Stream.of(cluster.prevented(), consequences.found(), warningsAfterReboot())
            .flatMap(List::stream)
            .toList(),
        possibleSteps(),
        rights.grant(verdicts, request),
        personal);
  }

  private void askAboutAddresses() {
    List<Step> possible = possibleSteps();
    var risks = new AddressRisks(request, possible);
    var seen = new HashSet<Integer>();
    for (Step step : possible) {
      List<DestructiveAction> actions =
          step.onGuest() && !guarded.inserted().containsKey(step.id()) && seen.add(step.vmid())
              ? risks.of(step.vmid())
              : List.of();
      if (!actions.isEmpty()) {
        String words = DestructiveRail.words(actions);
        asked
            .computeIfAbsent(step.vmid(), _ -> new ArrayList<>())
            .add(new PlanQuestions.PendingStep(step, actions));
        verdicts.add(
            Rail.DESTRUCTIVE
                .asks(step, words + ": " + request.subject(step))
                .remarking(List.of(words)));
      }
    }
  }

  private String rootsAction(Step step) {
    if (!step.onGuest()) {
      return "use root's login to change";
    }
    if (step.restores()) {
      return "use root's login for the restore of";
    }
    return plan.makesGuest(step.vmid()) ? "create as root" : RootSteps.CHANGE;
  }

  private void askForRoot(Step step, ProjectedCluster start) {
    List<PlanQuestions.PendingStep> pending = pending(step, start);
    var action = new DestructiveAction(DestructiveAction.Kind.AS_ROOT, rootsAction(step));
    boolean said =
        pending.stream()
            .flatMap(one -> one.actions().stream())
            .anyMatch(one -> one.kind() == action.kind());
    pending.add(new PlanQuestions.PendingStep(step, said ? List.of() : List.of(action)));
    List<String> reasons = ofRoot.getOrDefault(step.id(), List.of());
    verdicts.add(
        Rail.DESTRUCTIVE
            .asks(step, start.subject(step) + ": " + String.join("; ", reasons))
            .remarking(reasons));
  }

  /** Makes sure that each change which a person has to send has a question. */
  private PersonalSteps askForPerson() {
    if (plan.steps().isEmpty()) {
      return PersonalSteps.NONE;
    }
    PersonalSteps personal =
        PersonalSteps.of(request, possibleSteps(), cluster.possible(), ofRoot.keySet());
    var start = new ProjectedCluster(request);
    for (Step step : plan.steps()) {
      if (personal.root().contains(step.id())) {
        askForRoot(step, start);
      } else if (personal.writes().contains(step.id())) {
        List<PlanQuestions.PendingStep> pending = pending(step, start);
        if (pending.stream().noneMatch(one -> one.step().id().equals(step.id()))) {
          pending.add(new PlanQuestions.PendingStep(step, DestructiveActions.of(step, start)));
        }
        verdicts.add(
            Rail.DESTRUCTIVE
                .asks(step, start.subject(step) + ": " + PersonalSteps.REMARK)
                .remarking(List.of(PersonalSteps.REMARK)));
      }
    }
    return personal;
  }

  /** Returns the steps that are asked about together with a step. */
  private List<PlanQuestions.PendingStep> pending(Step step, ProjectedCluster situation) {
    return step.onGuest()
        ? asked.computeIfAbsent(step.vmid(), _ -> new ArrayList<>())
        : askedOfNodes.computeIfAbsent(situation.subject(step), _ -> new ArrayList<>());
  }

  /** Returns the steps that aren't blocked, and those that only wait for the maintenance window. */
  private List<Step> possibleSteps() {
    return stepsDespite(EnumSet.of(Rail.WINDOW));
  }

  /** Nobody should reboot a node for a guest, and only then learn what is wrong with it. */
  private List<Consequence> warningsAfterReboot() {
    if (verdicts.stream().noneMatch(one -> one.rail() == Rail.REBOOT)) {
      return List.of();
    }
    return ConsequenceReview.warnings(
        request, stepsDespite(EnumSet.of(Rail.WINDOW, Rail.REBOOT)), possibleSteps());
  }

  /** Returns the steps that aren't blocked, and those that only wait because of some rails. */
  private List<Step> stepsDespite(Set<Rail> passing) {
    var late = new HashSet<String>();
    var stuck = new HashSet<String>();
    verdicts.stream()
        .filter(one -> one.isBlocked() && one.step() != null)
        .forEach(one -> (passing.contains(one.rail()) ? late : stuck).add(one.step()));
    Set<String> waiting = StepOrder.withDependents(plan.steps(), late);
    waiting.removeAll(StepOrder.withDependents(plan.steps(), stuck));
    return plan.steps(step ->
        !blocked.contains(step.id())
            || (waiting.contains(step.id()) && !left.contains(step.unit())));
  }

  private static Verdict readOnlyVerdict(@Nullable String identity) {
    return Rail.TOKEN
        .blocks(null, (identity == null ? "the connected token" : identity) + " is read-only")
        .advising("to apply this, set PIVM_TOKEN to the read-write token");
  }

  /**
   * Checks all steps in order. Blocked steps don't affect the predicted state that later steps are
   * checked against.
   */
  private void pass() {
    plan = guarded.plan();
    verdicts = new ArrayList<>(guarded.verdicts());
    verdicts.addAll(forced);
    blocked.clear();
    deferred.clear();
    asked = new TreeMap<>();
    askedOfNodes = new TreeMap<>();
    verdicts.stream().filter(Verdict::isBlocked).forEach(one -> block(one.step()));
    for (Obstacle obstacle : plan.obstacles()) {
      verdicts.add(
          Rail.PLAN
              .blocks(null, obstacle.advising(Advice.NONE).sentence())
              .advising(obstacle.advice())
              .with(new VerdictDetail.Unplanned(obstacle)));
    }
    plan.steps().stream()
        .filter(step -> left.contains(step.unit()))
        .forEach(step -> blocked.add(step.id()));
    var situation = new ProjectedCluster(request);
    for (RailRule rule : rules) {
      verdicts.addAll(rule.check(situation));
    }
    var space = new SpaceRail(request.inventory());
    List<Step> steps = new ArrayList<>();
    for (Step step : plan.steps()) {
      askAboutPermissions(step);
      steps.add(reviewStep(step, situation, space));
    }
    plan = ProtectedPlan.with(plan, steps);
    if (steps.stream().anyMatch(step -> step.operation().stopsGuest())) {
      plan =
          plan.withChanges(
              plan.changes().stream()
                  .map(one ->
                      one.withMomentary(RamRail.noReturn(one.about().address().vmid(), situation)))
                  .toList());
    }
    if (verdicts.stream()
        .anyMatch(one -> one.step() == null && one.stopsRun() && one.rail() != Rail.PLAN)) {
      for (Step step : steps) {
        blocked.add(step.id());
      }
    }
  }

  /** Requires a user's approval if an assistant relies on a permission in the manifest. */
  private void askAboutPermissions(Step step) {
    if (blocked.contains(step.id())) {
      return;
    }
    for (GuestSafeguards.PermissionUse one : guarded.reliances()) {
      if (!one.counts() && one.step().equals(step.id())) {
        asked
            .computeIfAbsent(step.vmid(), _ -> new ArrayList<>())
            .add(
                new PlanQuestions.PendingStep(
                    step, List.of(DestructiveAction.approvedByManifest(one.action()))));
      }
    }
  }

  private void block(@Nullable String step) {
    if (step != null) {
      blocked.add(step);
    }
  }

  private Step reviewStep(Step step, ProjectedCluster situation, SpaceRail space) {
    boolean follows = step.after().stream().anyMatch(blocked::contains);
    List<Verdict> unmet =
        follows || blocked.contains(step.id())
            ? List.of()
            : new PrerequisiteRail().check(step, situation);
    verdicts.addAll(unmet);
    if (follows || !unmet.isEmpty()) {
      verdicts.addAll(memoryAfterReboot(step, situation));
    }
    if (blocked.contains(step.id()) || follows || !unmet.isEmpty()) {
      if (!blocked.contains(step.id())
          && unmet.stream().noneMatch(Verdict::stopsRun)
          && step.after().stream().filter(blocked::contains).allMatch(deferred::contains)) {
        deferred.add(step.id());
      }
      blocked.add(step.id());
      // Reports all missing privileges at once, so that they can be granted together.
      rights.check(step, situation).stream()
          .filter(one -> !verdicts.contains(one))
          .forEach(verdicts::add);
      return step;
    }
    if (!request.inventory().rights().everything()
        || (request.actor() instanceof Actor.Assistant && step.operation() instanceof Work)
        // The agent's token couldn't use an approval that root's connection only stores.
        || (request.actor() instanceof Actor.Human && request.access().fromGit())
        || step.operation() instanceof SystemChange) {
      List<String> reasons = RootSteps.reasons(step, situation);
      ofRoot.compute(step.id(), (_, _) -> reasons.isEmpty() ? null : reasons);
    }
    List<Verdict> stepVerdicts = new ArrayList<>();
    (step.onGuest() ? rules : workRules)
        .forEach(rule -> stepVerdicts.addAll(rule.check(step, situation)));
    stepVerdicts.replaceAll(one -> withWayOut(one, step, situation));
    stepVerdicts.addAll(space.check(step, situation));
    verdicts.addAll(stepVerdicts);
    List<Verdict> against = stepVerdicts.stream().filter(Verdict::isBlocked).toList();
    // Users can approve changes before the maintenance window opens.
    if (against.stream().allMatch(one -> one.rail() == Rail.WINDOW)
        && stepVerdicts.stream()
            .anyMatch(
                one -> one.rail() == Rail.DESTRUCTIVE && one.result() == Verdict.Result.CONFIRM)) {
      pending(step, situation)
          .add(new PlanQuestions.PendingStep(step, DestructiveActions.of(step, situation)));
    }
    if (!against.isEmpty()) {
      blocked.add(step.id());
      if (against.stream().noneMatch(Verdict::stopsRun)) {
        deferred.add(step.id());
      }
      return step;
    }
    SortedSet<String> first = RamRail.waitsFor(step, situation);
    first.addAll(PciRail.waitsFor(step, situation));
    first.addAll(space.take(step, situation));
    if (stepVerdicts.stream().anyMatch(RamRail::measuresFirst)) {
      situation.mayRefuse(step);
    }
    situation.apply(step);
    return first.isEmpty() ? step : step.alsoAfter(first);
  }

  /** Nobody should reboot a node for a guest that won't fit on it. */
  private List<Verdict> memoryAfterReboot(Step step, ProjectedCluster situation) {
    boolean waits =
        MemoryEffect.starts(step)
            && step.memory() > 0
            && verdicts.stream()
                .anyMatch(one ->
                    one.rail() == Rail.REBOOT && one.subject().equals(situation.subject(step)));
    return waits
        ? new RamRail().check(step, situation).stream().filter(Verdict::isBlocked).toList()
        : List.of();
  }

  /** Nobody can edit a backup, so a guest that can't start has to be restored without a start. */
  private static Verdict withWayOut(Verdict verdict, Step step, ProjectedCluster situation) {
    boolean starts = step.restoresLive() || step.operation() instanceof Operation.Start;
    return starts
            && verdict.isBlocked()
            && verdict.rail() == Rail.PLAN
            && situation.isRestored(step)
        ? verdict.advising(
            verdict
                .advice()
                .and(
                    "to restore it without a start, leave out "
                        + (step.restoresLive() ? "--live" : "--start")))
        : verdict;
  }

  /**
   * Prevents a guest from being stopped if the step that would start it again is blocked.
   *
   * @return true if more steps are blocked now, so that the review must be repeated
   */
  private boolean blockStopsWithoutStart() {
    boolean found = false;
    for (Step start : plan.steps()) {
      if (!(start.operation() instanceof Operation.Start) || !blocked.contains(start.id())) {
        continue;
      }
      SortedSet<String> before = StepOrder.withAncestors(plan.steps(), start.id());
      if (followsRefusedReplacement(start, before)) {
        continue;
      }
      for (Step stop : plan.steps()) {
        boolean stops = stop.operation().stopsGuest();
        if (stops
            && stop.vmid() == start.vmid()
            && before.contains(stop.id())
            && blocked.add(stop.id())) {
          forced.add(
              Rail.PLAN.blocks(
                  stop,
                  request.subject(stop.vmid()),
                  "won't be stopped, because "
                      + start.id()
                      + ", which would start it again, is blocked"));
          // The next pass doesn't reach the steps after the stop, so their reasons would be lost.
          verdicts.stream()
              .filter(one ->
                  one.isBlocked()
                      && one.step() != null
                      && before.contains(one.step())
                      && StepOrder.withAncestors(plan.steps(), one.step()).contains(stop.id())
                      && !forced.contains(one))
              .forEach(forced::add);
          found = true;
        }
      }
    }
    return found;
  }

  /**
   * True if the start belongs to a guest's replacement, and an earlier step of that is refused.
   * That step is then the reason to give, and {@link #blockPartialChanges} keeps the guest running.
   */
  private boolean followsRefusedReplacement(Step start, Set<String> before) {
    List<Step> earlier =
        plan.steps().stream()
            .filter(one -> one.unit().equals(start.unit()) && !one.id().equals(start.id()))
            .filter(one -> before.contains(one.id()))
            .toList();
    return earlier.stream().anyMatch(one -> one.operation().makesGuest())
        && earlier.stream()
            .map(Step::id)
            .filter(id -> !deferred.contains(id))
            .anyMatch(
                id -> verdicts.stream().anyMatch(one -> one.isBlocked() && id.equals(one.step())));
  }

  /**
   * Blocks all steps of a guest or of a node's network if any one of them is blocked, so that
   * nothing is left half changed. Other objects are not affected.
   *
   * @return true if more steps are blocked now, so that the review must be repeated
   */
  private boolean blockPartialChanges() {
    var stopped = new TreeSet<String>();
    var begun = new TreeSet<String>();
    // A guest isn't backed up, stopped or destroyed while its replacement has to wait.
    Set<String> destroyed =
        plan.steps().stream()
            .filter(step ->
                (step.operation().destroysGuest()
                        || step.operation().stopsGuest()
                        || BackupPurpose.of(step.operation()).precedesLoss())
                    && !blocked.contains(step.id()))
            .map(Step::unit)
            .collect(Collectors.toSet());
    // Until a clone is moved and configured, it has the addresses of its source.
    var cloned = new HashSet<String>();
    for (Step step : plan.steps()) {
      if (!blocked.contains(step.id())) {
        begun.add(step.unit());
        if (step.operation() instanceof Operation.Clone) {
          cloned.add(step.unit());
        }
      } else if (!deferred.contains(step.id())
          || (step.operation().makesGuest() && destroyed.contains(step.unit()))
          || (cloned.contains(step.unit())
              && (step.operation() instanceof Operation.Migrate
                  || step.operation() instanceof Operation.Configure))) {
        stopped.add(step.unit());
      }
    }
    stopped.retainAll(begun);
    SortedSet<String> stepIds = plan.ofSteps(step -> stopped.contains(step.unit()), Step::id);
    verdicts.stream()
        .filter(one -> one.isBlocked() && one.step() != null && stepIds.contains(one.step()))
        .filter(one -> !forced.contains(one) && !guarded.verdicts().contains(one))
        .forEach(forced::add);
    return left.addAll(stopped);
  }

  /**
   * Blocks the changes that would break a promise or lock somebody out.
   *
   * @return true if more steps are blocked now, so that the review must be repeated
   */
  private boolean blockRefusedConsequences() {
    return !plan.steps().isEmpty() && forced.addAll(cluster.refusals(possibleSteps(), verdicts));
  }

  /** Drops snapshot and backup steps if the changes that they were added for won't be made. */
  private void dropIdleProtection() {
    guarded
        .inserted()
        .forEach((id, serves) -> {
          if (blocked.containsAll(serves)) {
            blocked.add(id);
          }
        });
  }

  private SortedSet<String> unconfirmed(List<Question> open) {
    var asked = new TreeSet<String>();
    open.forEach(one -> asked.addAll(one.steps()));
    SortedSet<String> waiting = waitingWith(asked);
    while (asked.addAll(unsafeWithout(waiting))) {
      waiting = waitingWith(asked);
    }
    return waiting;
  }

  private Set<String> unsafeWithout(Set<String> waiting) {
    Map<Boolean, List<Step>> runs =
        possibleSteps().stream()
            .collect(
                Collectors.partitioningBy(
                    step -> !waiting.contains(step.id()) && !blocked.contains(step.id())));
    return ClusterConsequences.concern(runs.getOrDefault(false, List.of()), request.inventory())
        ? cluster.unsafeAlone(runs.getOrDefault(true, List.of()))
        : Set.of();
  }

  private SortedSet<String> waitingWith(SortedSet<String> asked) {
    // If any step in a unit needs approval, all steps in that unit wait.
    SortedSet<String> waiting =
        plan.ofSteps(step -> asked.contains(step.id()) && !blocked.contains(step.id()), Step::unit);
    plan.steps().stream()
        .filter(step -> waiting.contains(step.unit()))
        .forEach(step -> asked.add(step.id()));
    SortedSet<String> all = StepOrder.withDependents(plan.steps(), asked);
    guarded
        .inserted()
        .forEach((id, serves) -> {
          if (serves.stream().allMatch(one -> all.contains(one) || blocked.contains(one))) {
            all.add(id);
          }
        });
    return all;
  }
}
