package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;

/**
 * Gathers a family's changes into one transaction. Removals that wait for guests get a second one,
 * since those guests may be waiting for the first.
 */
public abstract class StagedCommit implements FamilyCommit {
  /**
   * @param changing the guests that have steps in the plan
   */
  protected abstract CommitOperation operation(
      List<CommitOperation.Write> writes, List<Integer> changing, ObjectReader reader);

  /** True if a transaction has to wait for an operation of another kind. */
  protected abstract boolean follows(Operation other);

  /** True if an operation on a guest has to wait for the first transaction. */
  protected abstract boolean precedes(CommitOperation commit, Operation other, ObjectReader reader);

  @Override
  public List<Step> arrange(Family family, List<Step> steps, ObjectReader reader) {
    Predicate<Step> staged =
        step ->
            step.operation() instanceof ObjectOperation write
                && step.transaction() == null
                && family.rows().stream()
                    .anyMatch(row -> covers(row) && row.kind().equals(write.kind()));
    if (steps.stream().noneMatch(staged)) {
      return steps;
    }
    List<Step> all = new ArrayList<>(Planner.ordered(steps));
    var late = new HashSet<String>();
    for (Step step : all) {
      if (step.onGuest() || step.after().stream().anyMatch(late::contains)) {
        late.add(step.id());
      }
    }
    String first = family.word() + "/apply";
    CommitOperation early =
        gather(first, staged.and(step -> !late.contains(step.id())), all, family, reader);
    all.replaceAll(step ->
        early != null
                && (staged.test(step)
                    || (step.onGuest() && precedes(early, step.operation(), reader)))
            ? step.alsoAfter(List.of(first))
            : step);
    gather(family.word() + "/apply-removals", staged, all, family, reader);
    return all;
  }

  /** Adds the step that commits the selected changes; returns null if no change is selected. */
  private @Nullable CommitOperation gather(
      String id, Predicate<Step> selected, List<Step> all, Family family, ObjectReader reader) {
    List<Step> members = all.stream().filter(selected).toList();
    if (members.isEmpty()) {
      return null;
    }
    var after = new TreeSet<String>();
    members.forEach(step -> after.addAll(step.after()));
    members.forEach(step -> after.remove(step.id()));
    all.stream().filter(step -> follows(step.operation())).forEach(step -> after.add(step.id()));
    ObjectFacts now = ObjectFacts.now(family.rows().getFirst(), reader);
    List<CommitOperation.Write> writes =
        members.stream()
            .map(step -> (ObjectOperation) step.operation())
            .map(write ->
                new CommitOperation.Write(
                    write,
                    now.objects(family.row(write.kind()))
                        .getOrDefault(write.id(), new TreeMap<>())))
            .toList();
    CommitOperation commit =
        operation(
            writes,
            all.stream().filter(Step::onGuest).map(Step::vmid).distinct().sorted().toList(),
            reader);
    all.replaceAll(
        step -> selected.test(step) ? step.alsoAfter(List.of(id)).inTransaction(id) : step);
    all.add(
        new Step(id, after, commit, members.getFirst().node())
            .withLanes(members.getFirst().lanes())
            .inTransaction(id));
    return commit;
  }
}
