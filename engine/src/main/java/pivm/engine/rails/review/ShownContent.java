package pivm.engine.rails.review;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.Work;
import pivm.engine.rails.QuestionBinding;

/**
 * Everything that the user is shown with a question: all changes to the affected objects, and the
 * known facts about those objects. An answer is bound to the hash of this content.
 */
final class ShownContent {

  private ShownContent() {}

  /**
   * @param asked ids of the steps that the question is about
   * @param inserted ids of steps that only protect others, which may change without a new question
   */
  static String of(Plan plan, Collection<String> asked, Set<String> inserted) {
    var ids = new TreeSet<String>();
    asked.forEach(id -> ids.addAll(StepOrder.withAncestors(plan.steps(), id)));
    ids.removeAll(inserted);
    List<Step> askedSteps =
        plan.steps().stream().filter(step -> asked.contains(step.id())).toList();
    var content = new TextDigest();
    for (Step step : plan.steps()) {
      if (ids.contains(step.id()) && askedSteps.stream().anyMatch(one -> sameObject(one, step))) {
        content.add(step.id()).add(done(step));
      }
    }
    for (Change change : plan.changes()) {
      if (askedSteps.stream().anyMatch(step -> concerns(change, step))) {
        content.add(change.subject()).add(change.action().name()).add(change.fields().toString());
        change.lastingNotes().forEach(content::add);
      }
    }
    return content.hex(8);
  }

  private static String done(Step step) {
    return step.operation() instanceof Work work ? work.approved() : step.operation().toString();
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
