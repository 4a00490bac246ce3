package pivm.engine.rails.consequence;

import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.prediction.AccessEffects;

/** Some steps, and the permissions before and after them. */
record AccessPlan(
    ReviewRequest request,
    List<Step> steps,
    Inventory after,
    AccessEvaluator was,
    AccessEvaluator will) {
  static AccessPlan of(ReviewRequest request, List<Step> steps, Inventory after) {
    return new AccessPlan(
        request,
        steps,
        after,
        new AccessEvaluator(Objects.requireNonNull(request.inventory().access())),
        new AccessEvaluator(Objects.requireNonNull(after.access())));
  }

  Inventory before() {
    return request.inventory();
  }

  boolean writesAccess() {
    return steps.stream().anyMatch(AccessComparison::writesAccess);
  }

  /** Returns the existing guests that change their pool. */
  List<ObservedGuest> moved() {
    return after.guests().values().stream()
        .filter(guest ->
            !Objects.equals(
                before().guests().getOrDefault(guest.vmid(), guest).pool(), guest.pool()))
        .toList();
  }

  /** Returns the paths of the guests whose own steps can change the access to them. */
  List<String> changedGuests() {
    return steps.stream()
        .filter(step -> step.onGuest() && after.guest(step.vmid()) != null)
        .filter(step ->
            step.operation() instanceof Operation.SetPool
                || step.operation().makesGuest()
                || !AccessEffects.calls(step).isEmpty())
        .map(Step::vmid)
        .distinct()
        .sorted()
        .map(AccessPaths::guest)
        .toList();
  }

  /** True if the steps only give these guests the permissions that they had before. */
  boolean onlyGivesBack(List<String> guestPaths) {
    return !guestPaths.isEmpty()
        && !writesAccess()
        && moved().isEmpty()
        && guestPaths.stream()
            .map(AccessPaths::vmid)
            .allMatch(vmid ->
                steps.stream()
                    .anyMatch(step ->
                        step.vmid() == vmid
                            && step.operation() instanceof ReattachOperation
                            && !AccessEffects.calls(step).isEmpty()));
  }

  /** Returns the words for the holders, their users, their groups and their roles. */
  List<String> related(List<AccessHolder> holders) {
    var words = new TreeSet<String>();
    for (AccessHolder holder : holders) {
      words.add(holder.word());
      words.add(holder.isGroup() ? holder.word() : holder.user());
      Stream.of(was, will)
          .flatMap(one -> one.state().groupsOf(holder).stream())
          .forEach(group -> words.add(AccessHolder.group(group).word()));
    }
    for (String word : List.copyOf(words)) {
      Stream.of(was, will)
          .flatMap(one -> one.rolesOf(word).stream())
          .forEach(role -> words.add("role:" + role));
    }
    return List.copyOf(words);
  }
}
