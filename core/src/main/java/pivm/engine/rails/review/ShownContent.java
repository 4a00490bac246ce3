package pivm.engine.rails.review;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.QuestionBinding;

/**
 * The part of a plan that an answer covers.
 *
 * @param steps the steps that are asked about, and the earlier steps for the same objects
 * @param changes the changes to those objects, unless they are guests
 */
public record ShownContent(List<Step> steps, List<Change> changes) {

  /**
   * @param asked ids of the steps that the question is about
   * @param inserted ids of steps that only protect others, which may change without a new question
   */
  public static ShownContent of(Plan plan, Collection<String> asked, Set<String> inserted) {
    var ids = new TreeSet<String>();
    asked.forEach(id -> ids.addAll(StepOrder.withAncestors(plan.steps(), id)));
    ids.removeAll(inserted);
    ids.removeIf(ScheduledSteps::is);
    List<Step> askedSteps = plan.steps(step -> asked.contains(step.id()));
    return new ShownContent(
        plan.steps().stream()
            .filter(
                step -> ids.contains(step.id()) && !(step.operation() instanceof DrainOperation))
            .filter(step -> askedSteps.stream().anyMatch(one -> sameObject(one, step)))
            .toList(),
        plan.changes().stream()
            .filter(change -> askedSteps.stream().anyMatch(step -> concerns(change, step)))
            .toList());
  }

  /**
   * Leaves out the writes to other objects of the cluster's configuration. They may run while the
   * question is still open, which must not invalidate its answer.
   */
  public ShownContent withoutOtherObjects(Collection<String> asked) {
    List<Step> own = steps.stream().filter(step -> asked.contains(step.id())).toList();
    return own.stream().allMatch(ShownContent::writesObject)
        ? new ShownContent(
            steps.stream()
                .filter(step -> asked.contains(step.id()) || !writesObject(step))
                .toList(),
            changes)
        : this;
  }

  private static boolean writesObject(Step step) {
    return step.operation() instanceof ObjectOperation;
  }

  private static boolean sameObject(Step one, Step other) {
    return one.onGuest()
        ? one.vmid() == other.vmid()
        : !other.onGuest() && Objects.equals(one.node(), other.node());
  }

  /** The state of a guest is checked separately ({@link QuestionBinding}). */
  private static boolean concerns(Change change, Step step) {
    return !step.onGuest()
        && step.operation() instanceof Work work
        && change.kind().equals(work.kind())
        && (change.subject().equals(work.subject())
            || (work.kind().ofNode() && Objects.equals(change.node(), step.node())));
  }
}
