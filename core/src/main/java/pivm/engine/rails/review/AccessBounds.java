package pivm.engine.rails.review;

import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessObjects;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.access.AccessTransition;
import pivm.engine.model.access.Administrators;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.ApiCall;

/**
 * What may be true of access during a run: nobody may do what both the old and the new state
 * forbid, and an administrator remains. It judges the order of the steps, and each step again right
 * before it is sent.
 */
public final class AccessBounds {
  private final Inventory inventory;
  private final Instant now;
  private final List<Step> steps;
  private final AccessEvaluator old;
  private final List<AccessEvaluator> allowed;

  /**
   * What a step does to a state.
   *
   * @param violation words that follow "would"; null if the step stays within the bounds
   */
  public record Trial(AccessEvaluator after, AccessTransition change, @Nullable String violation) {}

  private AccessBounds(ReviewRequest request, List<Step> all, AccessState before) {
    now = request.now();
    inventory = PredictedState.after(request.inventory(), all, now);
    steps = AccessSteps.changing(all);
    old = new AccessEvaluator(before);
    // These steps may run before or after those that create and destroy guests.
    var alone = new AccessDraft(before);
    steps.forEach(step -> AccessSteps.calls(step).forEach(alone::apply));
    allowed =
        List.of(
            old,
            new AccessEvaluator(alone.state()),
            new AccessEvaluator(Objects.requireNonNull(inventory.access())));
  }

  /** Returns null if the steps don't change access, or if it can't be compared. */
  public static @Nullable AccessBounds of(ReviewRequest request, List<Step> steps) {
    AccessState state = request.inventory().access();
    return state == null || !state.isComparable() || AccessSteps.changing(steps).isEmpty()
        ? null
        : new AccessBounds(request, steps, state);
  }

  /** Returns the steps that change access. */
  public List<Step> steps() {
    return steps;
  }

  public AccessEvaluator old() {
    return old;
  }

  /** Checks the state after each of a step's calls. */
  public Trial attempt(Step step, AccessEvaluator before) {
    var draft = new AccessDraft(before.state());
    Trial trial = null;
    String violation = null;
    for (ApiCall call : AccessSteps.calls(step)) {
      draft.apply(call);
      var after = new AccessEvaluator(draft.state());
      var change =
          new AccessTransition(
              before,
              after,
              AccessDraft.holdersOf(call),
              objects(step, before, after),
              allowed,
              now);
      violation = violation == null ? violation(change, before, after) : violation;
      trial = new Trial(after, change, violation);
    }
    return Objects.requireNonNull(trial);
  }

  private AccessObjects objects(Step step, AccessEvaluator before, AccessEvaluator after) {
    if (step.onGuest()) {
      return new AccessObjects(List.of(AccessPaths.guest(step.vmid())), inventory);
    }
    Set<String> paths = new LinkedHashSet<>();
    Stream.of(after, before, allowed.getLast())
        .forEach(one -> paths.addAll(AccessObjects.everything(inventory, one.state())));
    return new AccessObjects(paths, inventory);
  }

  private @Nullable String violation(
      AccessTransition change, AccessEvaluator before, AccessEvaluator after) {
    boolean demotes =
        change.shifts().stream().anyMatch(one -> one.before().contains(Administrators.GRANTS));
    return demotes
            && new Administrators(after).active(now).isEmpty()
            && !new Administrators(before).active(now).isEmpty()
        ? "leave no administrator who can log in"
        : change.gainBeyond(allowed);
  }
}
