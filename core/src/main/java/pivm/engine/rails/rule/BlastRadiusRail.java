package pivm.engine.rails.rule;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.text.SpelledNumbers;

/**
 * Asks for approval of runs that change an unusually large number of guests, no matter who started
 * the run.
 */
public final class BlastRadiusRail implements RailRule {

  /**
   * Returns the steps that the question covers. All other steps can run before the question is
   * answered.
   *
   * @param chosen guests whose change a user has approved individually and is therefore clearly
   *     intentional
   */
  public static SortedSet<String> reach(ProjectedCluster start, Set<Integer> chosen) {
    SortedSet<Integer> guests = disturbed(start);
    guests.removeAll(chosen);
    if (guests.size() <= bound(start.request().policy(), managed(start))) {
      guests.retainAll(destroyed(start));
    }
    return steps(start, guests);
  }

  /** Returns the steps that change the given existing guests. */
  public static SortedSet<String> steps(ProjectedCluster start, Set<Integer> guests) {
    return start
        .plan()
        .ofSteps(step -> guests.contains(step.vmid()) && disturbs(step, start), Step::id);
  }

  /** Returns the existing guests that the plan changes. */
  public static SortedSet<Integer> disturbed(ProjectedCluster start) {
    return start.plan().ofSteps(step -> disturbs(step, start), Step::vmid);
  }

  private static SortedSet<Integer> destroyed(ProjectedCluster start) {
    var destroyed = new TreeSet<Integer>();
    start.plan().steps().stream()
        .filter(step -> disturbs(step, start) && step.operation().destroysGuest())
        .filter(step -> !EmptiedKeeper.isDestroyedBy(step, start))
        .forEach(step -> destroyed.add(step.vmid()));
    return destroyed;
  }

  /**
   * Returns the question; empty if there is none.
   *
   * @param chosen the chosen guests, as for {@link #reach}
   */
  public static String question(ProjectedCluster start, Set<Integer> chosen) {
    Excess excess = excess(start, chosen);
    return excess == null ? "" : excess.question();
  }

  /**
   * Too many changes at once.
   *
   * @param guests the VMIDs that the question ends with
   */
  public record Excess(String action, SortedSet<Integer> guests) {
    public String question() {
      return Question.sentence(action, ids(guests));
    }
  }

  /** Returns null if the number of changes needs no approval. */
  public static @Nullable Excess excess(ProjectedCluster start, Set<Integer> chosen) {
    SortedSet<Integer> destroyed = destroyed(start);
    SortedSet<Integer> disturbed = disturbed(start);
    destroyed.removeAll(chosen);
    disturbed.removeAll(chosen);
    Excess first =
        destroyed.size() > 1
            ? new Excess(
                "destroy " + CountedNouns.of(destroyed.size(), "guest") + " at once", destroyed)
            : null;
    RailPolicy policy = start.request().policy();
    int managed = managed(start);
    // The answer approves all of these changes, so the question names them all, even if there are
    // destructive changes too.
    return disturbed.size() > bound(policy, managed)
        ? new Excess(
            (first == null ? "" : first.question() + ", and ")
                + "change or restart "
                + disturbed.size()
                + " of "
                + CountedNouns.of(managed, "managed guest")
                + " at once (more than "
                + policy.blastSharePercent()
                + " % and more than "
                + policy.blastMinimum()
                + ")",
            disturbed)
        : first;
  }

  private static int bound(RailPolicy policy, int managed) {
    return Math.max(policy.blastMinimum(), managed * policy.blastSharePercent() / 100);
  }

  /**
   * For a plan that needs no approval, reports how many guests it changes and what the limit is.
   */
  public static String figures(ProjectedCluster start) {
    int managed = managed(start);
    return disturbed(start).size()
        + " of "
        + CountedNouns.of(managed, "managed guest")
        + " changed at once; more than "
        + bound(start.request().policy(), managed)
        + " would need approval";
  }

  private static String ids(SortedSet<Integer> vmids) {
    return SpelledNumbers.list(vmids, String::valueOf);
  }

  /** Returns the number of existing managed guests. */
  private static int managed(ProjectedCluster start) {
    return (int)
        start.request().desired().guests().stream()
            .filter(guest -> start.inventory().guest(guest.vmid()) != null)
            .count();
  }

  /** True if a step changes an existing guest. */
  private static boolean disturbs(Step step, ProjectedCluster start) {
    return start.inventory().guest(step.vmid()) != null
        && switch (step.operation()) {
          case Operation.TakeSnapshot _,
              Operation.DeleteSnapshot _,
              Operation.Backup _,
              Operation.RemoveBackup _,
              Operation.Start _ ->
              false;
          // The request names each of a command's guests, and only a person or their script sends
          // it without an approval for each.
          case CommandRun _ -> false;
          // Updates don't count: the manifest limits how many guests are updated, and each gets a
          // snapshot first.
          case Work work -> !work.has(Trait.MAINTENANCE);
          default -> true;
        };
  }

  @Override
  public List<Verdict> check(ProjectedCluster start) {
    String question = question(start, Set.of());
    return question.isEmpty()
        ? List.of()
        : List.of(Rail.BLAST_RADIUS.asks(null, "this run would " + question));
  }
}
