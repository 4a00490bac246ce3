package pivm.engine.rails.review;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.consequence.ClusterConsequences;
import pivm.engine.rails.consequence.Consequence;

/**
 * The steps that only a person who is logged in to Proxmox VE can approve.
 *
 * @param writes ids of the writes below {@code /access} that may widen access, change a realm, or
 *     exceed the connection's privileges. That person's own login sends them
 * @param moves ids of the moves between pools that widen access. PIVM's connection sends them
 * @param root ids of those among the writes that only root may ask for, whatever their path
 */
public record PersonalSteps(Set<String> writes, Set<String> moves, Set<String> root) {
  public static final PersonalSteps NONE = new PersonalSteps(Set.of(), Set.of(), Set.of());

  static final String REMARK = "once a person approves, it is sent with that person's own login";

  static PersonalSteps of(
      ReviewRequest request, List<Step> steps, ClusterConsequences consequences, Set<String> root) {
    Set<String> widening =
        consequences.all().stream()
            .filter(one ->
                one.topic() == Consequence.Topic.ACCESS
                    && (one.direction() == Consequence.Direction.WIDER
                        || one.direction() == Consequence.Direction.UNKNOWN
                        || (one.direction() == Consequence.Direction.CHANGED
                            && one.approval() != null)))
            .flatMap(one -> consequences.causes(one).stream())
            .map(Step::id)
            .collect(Collectors.toSet());
    var found = new PersonalSteps(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    steps.stream().map(Step::id).filter(root::contains).forEach(found.root()::add);
    found.writes().addAll(found.root());
    for (Step step : AccessSteps.changing(steps)) {
      if (AccessSteps.isWrite(step)
          && (widening.contains(step.id()) || isReserved(step, request.inventory()))) {
        found.writes().add(step.id());
      } else if (widening.contains(step.id())) {
        found.moves().add(step.id());
      }
    }
    return found;
  }

  private static boolean isReserved(Step step, Inventory inventory) {
    var write = (ObjectOperation) step.operation();
    return inventory.access() == null
        || AccessDraft.realmOf(write.call()) != null
        || AccessDraft.opensLogin(write.call())
        || !write.needs().stream().allMatch(one -> one.holds(inventory.rights()));
  }

  public boolean isEmpty() {
    return writes.isEmpty() && moves.isEmpty();
  }

  public boolean includes(Step step) {
    return writes.contains(step.id()) || moves.contains(step.id());
  }

  /** True if a question's steps run when it is answered, or not at all. */
  public boolean runsAtOnce(Question question) {
    return !Collections.disjoint(writes, question.steps());
  }

  /** True if only root can answer a question. */
  public boolean isOfRoot(Question question) {
    return !Collections.disjoint(root, question.steps());
  }

  /** Explains why an otherwise valid answer doesn't count; empty if it does. */
  String against(Answer answer, Question asked, Actor actor) {
    if (answer.isInPerson() || (!answer.isApproval() && actor instanceof Actor.Human)) {
      return "";
    }
    if (runsAtOnce(asked)) {
      return "an earlier approval doesn't count for "
          + (isOfRoot(asked) ? "what only root may do" : "a change to access");
    }
    return Collections.disjoint(moves, asked.steps()) || answer.by().contains("@")
        ? ""
        : "this move needs the approval of a Proxmox user who may make it";
  }
}
