package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.Transaction;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;

/**
 * The differences between the manifests and the cluster, and the steps that resolve them. The
 * safety rails have not reviewed this plan yet. Their review produces a {@code ReviewedPlan}, which
 * is the only kind of plan that can be applied.
 *
 * @param id hash of the declared entries, the steps and their basis
 * @param steps ordered so that each step comes after its dependencies
 * @param foreign undeclared guests: {@code lxc 105 proxy on pve-01}
 * @param unknown everything that could not be read, declared or not
 * @param coverage the share of the declared objects that was compared
 * @param basis the state of each guest with a step, by VMID
 */
public record Plan(
    String id,
    List<Change> changes,
    List<Step> steps,
    List<Obstacle> obstacles,
    List<Subject> foreign,
    List<UnreadPart> unknown,
    Coverage coverage,
    SortedMap<Integer, PlanBasis> basis,
    GuestMatches guests) {
  public Plan {
    changes = List.copyOf(changes);
    steps = List.copyOf(steps);
    obstacles = List.copyOf(obstacles);
    foreign = List.copyOf(foreign);
    unknown = List.copyOf(unknown);
    basis = Collections.unmodifiableSortedMap(new TreeMap<>(basis));
  }

  public Plan(
      String id,
      List<Change> changes,
      List<Step> steps,
      List<Obstacle> obstacles,
      List<Subject> foreign,
      List<UnreadPart> unknown,
      Coverage coverage,
      SortedMap<Integer, PlanBasis> basis) {
    this(id, changes, steps, obstacles, foreign, unknown, coverage, basis, GuestMatches.NONE);
  }

  /** True if the plan has nothing to do and contains no obstacles. */
  public boolean isEmpty() {
    return steps.isEmpty() && obstacles.isEmpty();
  }

  /** Returns the steps of one guest, in the plan's order. */
  public Stream<Step> stepsOf(int vmid) {
    return steps.stream().filter(step -> step.vmid() == vmid);
  }

  public List<Step> steps(Predicate<Step> wanted) {
    return steps.stream().filter(wanted).toList();
  }

  public boolean hasStep(Predicate<Step> wanted) {
    return steps.stream().anyMatch(wanted);
  }

  /** Returns one value of each wanted step, such as its id or its guest. */
  public <T extends Comparable<T>> SortedSet<T> ofSteps(
      Predicate<Step> wanted, Function<Step, T> value) {
    return steps.stream().filter(wanted).map(value).collect(Collectors.toCollection(TreeSet::new));
  }

  /** True if a step creates, clones or restores the guest. */
  public boolean makesGuest(int vmid) {
    return stepsOf(vmid).anyMatch(step -> step.operation().makesGuest());
  }

  public boolean destroysGuest(int vmid) {
    return stepsOf(vmid).anyMatch(step -> step.operation().destroysGuest());
  }

  public Comparison comparison() {
    return coverage.comparison();
  }

  /** Returns each difference with its side, whether or not the plan resolves it. */
  public List<Difference> differences() {
    return comparison().differences();
  }

  /** Returns the differences that the plan leaves alone, other than edits. */
  public List<Difference> spared() {
    return differences().stream()
        .filter(one -> one.spared() && one.side() != Side.MANIFEST)
        .toList();
  }

  /** Returns a copy for a screen that lists the {@link #spared} differences itself. */
  public Plan withoutSpared() {
    return withChanges(
            changes.stream()
                .flatMap(one -> Stream.ofNullable(ManualChanges.withoutKept(one)))
                .toList())
        .covering(
            new Coverage(
                coverage.compares(),
                coverage.byKind(),
                coverage.unseen(),
                coverage.absent(),
                comparison().withoutKept()));
  }

  /** Returns a copy with the steps replaced. */
  public Plan withSteps(List<Step> others) {
    return new Plan(id, changes, others, obstacles, foreign, unknown, coverage, basis, guests);
  }

  /** Returns a copy with the changes replaced. */
  public Plan withChanges(List<Change> others) {
    return new Plan(id, others, steps, obstacles, foreign, unknown, coverage, basis, guests);
  }

  /** Returns a copy that lists the parts that could not be read. */
  public Plan withUnknown(List<UnreadPart> unseen) {
    return new Plan(id, changes, steps, obstacles, foreign, unseen, coverage, basis, guests);
  }

  public Plan with(GuestMatches found) {
    return new Plan(id, changes, steps, obstacles, foreign, unknown, coverage, basis, found);
  }

  public Plan with(Obstacle obstacle) {
    var all = new ArrayList<>(obstacles);
    all.add(obstacle);
    return new Plan(id, changes, steps, all, foreign, unknown, coverage, basis, guests);
  }

  /**
   * Returns a copy that omits the list of undeclared guests, for use when only some guests were
   * selected.
   */
  public Plan ofSome() {
    return new Plan(id, changes, steps, obstacles, List.of(), unknown, coverage, basis, guests);
  }

  /**
   * Returns a copy without the given steps. If one of a guest's steps is left out, so are the
   * guest's other steps and all steps that depend on them. For each omission, an obstacle is added
   * that explains the reason.
   *
   * @param others guests to leave out without an obstacle
   */
  public Plan without(Collection<String> leftOut, Collection<Integer> others) {
    var gone = new HashSet<>(leftOut);
    // The parts of a node's work are chosen with the step that opens it.
    Set<String> begun =
        steps.stream()
            .filter(step -> !step.onGuest() && !gone.contains(step.id()))
            .map(Step::unit)
            .collect(Collectors.toSet());
    steps.stream()
        .filter(step -> step.has(WorkDescription.Trait.PART) && begun.contains(step.unit()))
        .forEach(step -> gone.remove(step.id()));
    keepNetworksWhole(gone);
    var guests = new HashSet<>(others);
    SortedMap<Integer, String> first = new TreeMap<>();
    steps.stream()
        .filter(step -> step.onGuest() && gone.contains(step.id()))
        .forEach(step -> guests.add(step.vmid()));
    var remainingObstacles =
        new ArrayList<>(
            obstacles.stream()
                .filter(one -> one.vmid() == null || !guests.contains(one.vmid()))
                .toList());
    keepTransactionsWhole(gone, remainingObstacles);
    List<Step> linked = withTurnsPassedOn(gone);
    boolean more = !gone.isEmpty() || !guests.isEmpty();
    while (more) {
      more = false;
      for (Step step : linked) {
        Optional<String> missing = step.after().stream().filter(gone::contains).findFirst();
        if (guests.contains(step.vmid()) || missing.isPresent()) {
          more |= gone.add(step.id());
          if (step.onGuest() && guests.add(step.vmid())) {
            first.put(step.vmid(), missing.orElseThrow());
            more = true;
          }
        }
      }
    }
    List<Step> rest = linked.stream().filter(step -> !gone.contains(step.id())).toList();
    first.forEach((vmid, step) -> remainingObstacles.add(waiting(vmid, step)));
    return new Plan(
        id,
        changes.stream().filter(change -> isLeft(change, guests, rest)).toList(),
        rest,
        remainingObstacles,
        foreign,
        unknown,
        coverage,
        basis,
        this.guests);
  }

  /** Changes that are only staged would become active at a reboot, without a way back. */
  private void keepNetworksWhole(Set<String> gone) {
    Set<String> units =
        steps.stream()
            .filter(step -> step.operation() instanceof NetworkOperation.Apply)
            .filter(step -> gone.contains(step.id()))
            .map(Step::unit)
            .collect(Collectors.toSet());
    steps.stream().filter(step -> units.contains(step.unit())).forEach(step -> gone.add(step.id()));
  }

  /** A commit writes all objects of its transaction, so it is only kept if all their steps are. */
  private void keepTransactionsWhole(Set<String> gone, List<Obstacle> reasons) {
    for (Step step : steps) {
      if (step.operation() instanceof Transaction commit) {
        List<String> members =
            steps.stream()
                .filter(one -> one.unit().equals(step.unit()))
                .map(Step::id)
                .filter(one -> !one.equals(step.id()))
                .toList();
        if (members.stream().noneMatch(gone::contains)) {
          gone.remove(step.id());
          continue;
        }
        gone.add(step.id());
        if (!gone.containsAll(members)) {
          reasons.add(
              new Obstacle(
                  commit.asSubject(), "its changes are only applied together; select all of them"));
        }
      }
    }
  }

  /** Returns a copy that only tells of some objects. Steps that depend on others are left out. */
  public Plan only(Predicate<Address> known) {
    List<Step> hidden =
        steps.stream().filter(step -> !known.test(step.operation().address())).toList();
    Plan rest = without(hidden.stream().map(Step::id).toList(), List.of());
    Predicate<UnreadPart> isKnown = one -> known.test(one.about().address());
    return new Plan(
        id,
        rest.changes.stream().filter(one -> known.test(one.about().address())).toList(),
        rest.steps,
        rest.obstacles.stream().filter(one -> known.test(one.about().address())).toList(),
        foreign.stream().filter(one -> known.test(one.address())).toList(),
        unknown.stream().filter(isKnown).toList(),
        new Coverage(
            coverage.compares(),
            coverage.byKind(),
            coverage.unseen().stream().filter(isKnown).toList(),
            coverage.absent(),
            comparison().only(known)),
        basis,
        guests.only(known));
  }

  private boolean isLeft(Change change, Set<Integer> gone, List<Step> rest) {
    if (change.vmid() != null) {
      return !gone.contains(change.vmid());
    }
    return steps.stream().noneMatch(step -> concerns(step, change))
        || rest.stream().anyMatch(step -> concerns(step, change));
  }

  private static boolean concerns(Step step, Change change) {
    return step.operation() instanceof Work work
        && !step.onGuest()
        && work.kind().equals(change.kind())
        && work.subject().equals(change.subject());
  }

  private Obstacle waiting(int vmid, String step) {
    String name =
        steps.stream()
            .filter(one -> one.id().equals(step))
            .map(one ->
                one.operation() instanceof Work work && !one.onGuest()
                    ? work.subject()
                    : guest(one.vmid()).text())
            .findFirst()
            .orElse(step);
    return new Obstacle(guest(vmid), "it depends on " + name + ", which is left out of the plan");
  }

  private Subject guest(int vmid) {
    return changes.stream()
        .map(Change::about)
        .filter(one -> one.address().vmid() == vmid)
        .findFirst()
        .orElse(Subject.guest(vmid));
  }

  /**
   * Returns a copy that omits the list of undeclared guests, for use by commands that act on a
   * single guest.
   */
  public Plan asked() {
    return asked(coverage.unseen());
  }

  /**
   * @param unseen the objects whose requested change couldn't be planned
   */
  Plan asked(List<UnreadPart> unseen) {
    return new Plan(
        id,
        changes,
        steps,
        obstacles,
        List.of(),
        unknown,
        new Coverage(false, Map.of(), unseen),
        basis,
        guests);
  }

  /** Returns a copy with the coverage replaced. */
  public Plan covering(Coverage other) {
    return new Plan(id, changes, steps, obstacles, foreign, unknown, other, basis, guests);
  }

  /**
   * Nodes are changed and updated in turn, but don't need each other: the next node takes the place
   * of one that is left out.
   */
  private List<Step> withTurnsPassedOn(Set<String> gone) {
    Map<String, Step> skipped = new HashMap<>();
    List<Step> linked = new ArrayList<>();
    for (Step step : steps) {
      boolean isGone = gone.contains(step.id());
      // A node's update is a chain of steps, some of which move its guests.
      boolean isLink = isGone && !(step.operation() instanceof SystemChange);
      var after = new TreeSet<String>();
      for (String id : step.after()) {
        Step earlier = skipped.get(id);
        after.addAll(
            earlier != null && (isLink || step.followsInTurn(earlier))
                ? earlier.after()
                : Set.of(id));
      }
      Step relinked = after.equals(step.after()) ? step : step.withAfter(after);
      if (isGone) {
        skipped.put(step.id(), relinked);
      }
      linked.add(isGone ? step : relinked);
    }
    return linked;
  }

  /**
   * Returns some steps with all that the transactions among them write, since one answer decides
   * about both.
   */
  public SortedSet<String> withWrites(Set<String> ids) {
    Set<String> whole =
        steps.stream()
            .filter(step -> step.operation() instanceof Transaction && ids.contains(step.id()))
            .map(Step::unit)
            .collect(Collectors.toSet());
    var all = new TreeSet<>(ids);
    steps.stream().filter(step -> whole.contains(step.unit())).forEach(step -> all.add(step.id()));
    return all;
  }
}
