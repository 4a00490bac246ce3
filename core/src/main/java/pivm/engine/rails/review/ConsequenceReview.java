package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.consequence.BootChanges;
import pivm.engine.rails.consequence.ClusterConsequences;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.consequence.Consequences;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.rails.review.PlanQuestions.PendingStep;
import pivm.engine.rails.rule.DestructiveRail;

/** Makes every step that causes something to get worse wait for approval. */
final class ConsequenceReview {
  private static final int MOST_NAMES = 10;

  /** The consequences that others can bring about between the review and a step. */
  private static final Set<Consequence.Topic> RECHECKED =
      EnumSet.of(
          Consequence.Topic.BACKUP_JOBS,
          Consequence.Topic.BACKUP_INTERVAL,
          Consequence.Topic.BACKUP_RETENTION);

  private final ReviewRequest request;
  private final ClusterConsequences cluster;
  private final List<Consequence> found;

  /** The consequences that need approval, by the first step of each change that causes them. */
  private final Map<Step, Set<Consequence>> caused = new LinkedHashMap<>();

  /** The other steps of those changes. */
  private final Set<Step> waiting = new LinkedHashSet<>();

  /**
   * @param steps the steps that may run, now or in the maintenance window
   * @param inserted ids of the steps that only protect others
   */
  ConsequenceReview(
      ReviewRequest request, List<Step> steps, Set<String> inserted, ClusterConsequences cluster) {
    this.request = request;
    this.cluster = cluster;
    var consequences = new Consequences(request.inventory(), steps, request.now());
    var boot =
        new BootChanges(
            request.inventory(),
            consequences.after(),
            steps,
            request.desired(),
            request.overrides().undone());
    found = Stream.of(consequences.all(), boot.all(), cluster.all()).flatMap(List::stream).toList();
    for (Consequence one : found) {
      var units = new HashSet<String>();
      for (Step step : causes(one, steps, consequences)) {
        if (inserted.contains(step.id())) {
          continue;
        }
        if (units.add(step.unit())) {
          caused.computeIfAbsent(step, _ -> new LinkedHashSet<>()).add(one);
        } else {
          waiting.add(step);
        }
      }
    }
  }

  private List<Step> causes(Consequence one, List<Step> steps, Consequences consequences) {
    if (one.approval() == null) {
      return List.of();
    }
    if (one.topic() == Consequence.Topic.BOOT) {
      return steps.stream().filter(step -> step.vmid() == one.vmid()).toList();
    }
    return one.detail() == null ? consequences.causes(one) : cluster.causes(one);
  }

  /** Lets each step wait for the steps without which it would make something worse. */
  static List<Step> ordered(List<Step> steps, ReviewRequest request) {
    if (steps.stream().noneMatch(PredictedState::isShared)) {
      return steps;
    }
    List<Step> ordered = steps;
    for (var first :
        new Consequences(request.inventory(), steps, request.now()).prerequisites().entrySet()) {
      var ids = new TreeSet<>(first.getValue());
      ids.removeAll(StepOrder.withDependents(ordered, Set.of(first.getKey())));
      ordered =
          StepOrder.sorted(
              ordered.stream()
                  .map(step -> step.id().equals(first.getKey()) ? step.alsoAfter(ids) : step)
                  .toList());
    }
    return ordered;
  }

  /**
   * Returns the warnings about guests that a later run will change. What needs approval is left to
   * that run, which asks about it.
   *
   * @param all the steps of both runs
   * @param first the steps of this run
   */
  static List<Consequence> warnings(ReviewRequest request, List<Step> all, List<Step> first) {
    Set<Integer> later =
        all.stream()
            .filter(Step::onGuest)
            .map(Step::vmid)
            .collect(Collectors.toCollection(HashSet::new));
    first.forEach(step -> later.remove(step.vmid()));
    var consequences = new Consequences(request.inventory(), all, request.now());
    var boot =
        new BootChanges(
            request.inventory(),
            consequences.after(),
            all,
            request.desired(),
            request.overrides().undone());
    return Stream.concat(consequences.all().stream(), boot.all().stream())
        .filter(one -> later.contains(one.vmid()) && one.worse() && !one.waits())
        .toList();
  }

  List<Consequence> found() {
    return found;
  }

  /**
   * Adds the consequences to the questions about their steps.
   *
   * @param questions returns the steps that are asked about together with a step
   */
  void ask(Function<Step, List<PendingStep>> questions, List<Verdict> verdicts) {
    caused.forEach((step, consequences) -> {
      List<PendingStep> pending = questions.apply(step);
      Object[] facts = consequences.stream().map(one -> facts(one, step)).sorted().toArray();
      List<DestructiveAction> actions =
          actions(step, consequences).stream().map(one -> one.about(facts)).toList();
      if (!step.onGuest()) {
        pending.removeIf(one ->
            one.step().id().equals(step.id()) && step.operation() instanceof ObjectOperation);
        verdicts.removeIf(one ->
            one.rail() == Rail.DESTRUCTIVE
                && step.id().equals(one.step())
                && step.operation() instanceof ObjectOperation);
      }
      pending.add(new PendingStep(step, actions));
      String subject = request.subject(step);
      verdicts.add(
          Rail.DESTRUCTIVE
              .asks(step, DestructiveRail.words(actions) + (step.onGuest() ? ": " : " ") + subject)
              .remarking(
                  List.of(DestructiveRail.words(actions) + (step.onGuest() ? "" : " " + subject))));
    });
    waiting.forEach(step -> questions.apply(step).add(new PendingStep(step, List.of())));
  }

  private List<DestructiveAction> actions(Step step, Set<Consequence> consequences) {
    var guests = new LinkedHashMap<String, List<String>>();
    var reservations = new HashMap<String, String>();
    for (Consequence one : consequences) {
      Consequence.Approval words = cluster.approval(one, step);
      String effect = step.onGuest() && one.vmid() == step.vmid() ? words.own() : words.others();
      guests.computeIfAbsent(effect, _ -> new ArrayList<>()).add(cluster.subject(one, step));
      reservations.merge(
          effect, cluster.reservation(one, step), (first, next) -> first.isEmpty() ? next : first);
    }
    List<ObjectOperation.Risk> risks = new ArrayList<>();
    guests.forEach((effect, subjects) ->
        risks.add(
            new ObjectOperation.Risk(
                effect + reservations.get(effect), some(subjects.stream().distinct().toList()))));
    if (step.operation() instanceof ObjectOperation write) {
      return write.withRisks(risks).description().destroys();
    }
    String words =
        risks.stream()
            .map(risk -> risk.effect().replace("{}", risk.affected()))
            .collect(Collectors.joining(" and "));
    return List.of(
        new DestructiveAction(
            DestructiveAction.Kind.WORSEN, step.onGuest() ? words : words + ", by changing"));
  }

  private String facts(Consequence one, Step step) {
    return one.vmid() + " " + one.topic().word() + " " + cluster.approval(one, step).facts();
  }

  private static String some(List<String> subjects) {
    int more = subjects.size() - MOST_NAMES;
    return more <= 0
        ? String.join(", ", subjects)
        : String.join(", ", subjects.subList(0, MOST_NAMES))
            + " and "
            + CountedNouns.of(more, "more guest");
  }

  /**
   * Asks again right before a step, because somebody may have changed the backup jobs since the
   * review.
   *
   * @return a verdict if the step would now have a consequence that the plan didn't show
   */
  static List<Verdict> recheck(ReviewedPlan reviewed, Step step, FreshReadings facts) {
    if (!Rails.affectsBackupJobs(step)) {
      return List.of();
    }
    List<Step> all = reviewed.plan().steps();
    Set<String> following = StepOrder.withDependents(all, Set.of(step.id()));
    List<Step> rest =
        all.stream()
            .filter(one -> following.contains(one.id()) && reviewed.mayRun(one.id()))
            .toList();
    Inventory planned = reviewed.request().inventory();
    Cluster cluster = facts.inventory().cluster();
    Inventory current =
        facts
            .inventory()
            .withCluster(
                cluster.withBackups(
                    planned.cluster().backups().withJobs(cluster.backups().jobs())));
    // Some consequences of single steps are made up for by the plan as a whole.
    Inventory expected =
        PredictedState.after(
            planned,
            all.stream()
                .filter(one -> Rails.mattersToBackups(one) && facts.done().contains(one.id()))
                .toList(),
            facts.begun());
    List<Consequence> known = new ArrayList<>(reviewed.consequences());
    known.addAll(new Consequences(expected, rest, facts.begun()).all());
    Stream<Consequence> byOthers =
        new Consequences(current, rest, facts.begun())
            .all().stream()
                .filter(one -> RECHECKED.contains(one.topic()) && planned.guest(one.vmid()) != null)
                .filter(one -> isNew(one, known));
    Stream<Consequence> onNewStorage =
        new Consequences(
                facts.inventory(),
                Rails.afterNewStorage(reviewed, step, facts.done()),
                facts.begun())
            .all().stream()
                .filter(one -> one.topic() == Consequence.Topic.OLD_BACKUPS)
                .filter(one -> isNew(one, reviewed.consequences()));
    return Stream.concat(byOthers, onNewStorage)
        .limit(1)
        .map(one ->
            Rail.DESTRUCTIVE.blocks(
                step,
                "the change would now be more destructive than the plan showed ("
                    + one.subject()
                    + ": "
                    + one.finding()
                    + "); plan again"))
        .toList();
  }

  private static boolean isNew(Consequence one, List<Consequence> known) {
    return one.approval() != null
        && known.stream().noneMatch(shown -> shown.worse() && shown.isAlike(one));
  }
}
