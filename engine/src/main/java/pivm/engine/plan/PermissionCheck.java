package pivm.engine.plan;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Question;
import pivm.engine.rails.QuestionBinding;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.Rails;

/**
 * Checks if a user has the Proxmox permissions that a plan's steps require. It uses the same safety
 * rail that checks the manager's own permissions.
 */
public final class PermissionCheck {
  private static final Set<String> READ_PRIVILEGES =
      Set.of(
          "VM.Audit", "Sys.Audit", "Datastore.Audit", "Pool.Audit", "SDN.Audit", "Mapping.Audit");

  private final List<Verdict> missing;

  private PermissionCheck(List<Verdict> missing) {
    this.missing = missing;
  }

  public static PermissionCheck of(ReviewRequest plan, AccessRights person) {
    if (person.everything()) {
      return new PermissionCheck(List.of());
    }
    Inventory seen = plan.inventory();
    var theirs = seen.withRights(withReadPrivileges(person));
    // The user is treated like a commit, and so also needs permissions for everything that PIVM
    // does as root.
    ReviewRequest reviewRequest =
        plan.withInventory(theirs, plan.now()).withActor(new Actor.Commit(""));
    return new PermissionCheck(
        Rails.reviewFor(reviewRequest).verdicts().stream()
            .filter(verdict -> verdict.isBlocked() && verdict.rail() == Rail.RIGHTS)
            .toList());
  }

  /** Read permissions aren't required, because PIVM itself reads the cluster for the review. */
  private static AccessRights withReadPrivileges(AccessRights person) {
    SortedMap<String, SortedSet<String>> all = new TreeMap<>(person.byPath());
    SortedMap<String, SortedSet<String>> inherited = new TreeMap<>(person.inherited());
    all.putIfAbsent("/", new TreeSet<>());
    all.replaceAll((_, privileges) -> both(privileges));
    all.keySet().forEach(path -> inherited.putIfAbsent(path, new TreeSet<>()));
    inherited.replaceAll((_, privileges) -> both(privileges));
    return new AccessRights(false, all, inherited);
  }

  private static SortedSet<String> both(SortedSet<String> privileges) {
    var both = new TreeSet<>(privileges);
    both.addAll(READ_PRIVILEGES);
    return both;
  }

  /**
   * Returns the steps that an answer covers. An answer about a guest's restart also covers every
   * other step for that guest.
   */
  public static Collection<String> steps(Plan plan, Question question) {
    QuestionBinding binding = question.binding();
    return binding == null ? question.steps() : plan.stepsOf(binding.vmid()).map(Step::id).toList();
  }

  /**
   * Returns the reason why the user lacks permission for these steps; empty if they are allowed.
   */
  public String against(Collection<String> steps) {
    return against("You", steps);
  }

  /**
   * Variant for another user.
   *
   * @param person the start of the sentence: {@code mara@pam}
   */
  public String against(String person, Collection<String> steps) {
    Set<String> reasons = new LinkedHashSet<>();
    for (Verdict verdict : missing) {
      if (verdict.step() == null || steps.contains(verdict.step())) {
        reasons.add(verdict.without(Advice.Kind.GRANT).message());
      }
    }
    return reasons.isEmpty()
        ? ""
        : person + " may not do this: " + String.join("; ", reasons) + ".";
  }
}
