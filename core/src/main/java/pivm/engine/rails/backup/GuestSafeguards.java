package pivm.engine.rails.backup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AppUpdateApproval;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;

/** The steps that protect a guest, and the messages of the snapshot rail. */
public final class GuestSafeguards {

  /**
   * A step to insert into the plan.
   *
   * @param before id of the step that it precedes
   * @param serves ids of the steps that it protects
   */
  public record Insertion(Step step, String before, SortedSet<String> serves) {
    public Insertion {
      serves = Collections.unmodifiableSortedSet(new TreeSet<>(serves));
    }
  }

  /**
   * A step that is permitted by a standing approval in a manifest.
   *
   * @param step the step's id
   * @param permission null if no manifest can permit it, so that a user is always asked
   * @param action the permitted action, as text before the guest's name
   * @param counts true if no user has to approve the step
   */
  public record PermissionUse(
      String step, @Nullable Question permission, String action, boolean counts) {}

  private final int vmid;
  private final List<Verdict> verdicts = new ArrayList<>();
  private final List<Insertion> insertions = new ArrayList<>();
  private final Map<String, Step> rewired = new TreeMap<>();
  private final List<PermissionUse> permissionUses = new ArrayList<>();

  GuestSafeguards(int vmid) {
    this.vmid = vmid;
  }

  public List<Verdict> verdicts() {
    return List.copyOf(verdicts);
  }

  /** The steps that are permitted by a standing approval in a manifest. */
  public List<PermissionUse> permissionUses() {
    return List.copyOf(permissionUses);
  }

  /**
   * The steps to insert, in order. If several are inserted before the same step, they keep their
   * order in this list.
   */
  public List<Insertion> insertions() {
    return List.copyOf(insertions);
  }

  /** The existing steps that must also wait for an inserted step. */
  public List<Step> rewired() {
    return List.copyOf(rewired.values());
  }

  /**
   * Creates a step to be inserted.
   *
   * @param before the step that it precedes and whose node it runs on
   */
  Step step(String name, Operation operation, Step before, SortedSet<String> after) {
    return step(name, operation, before.node(), after);
  }

  /** Creates a step that runs on the given node. */
  Step step(String name, Operation operation, String node, SortedSet<String> after) {
    return new Step(vmid + "/" + name, after, operation, node);
  }

  void insert(Step step, Step before, SortedSet<String> serves) {
    insertions.add(new Insertion(step, before.id(), serves));
  }

  /** Makes an existing step wait for an inserted step. */
  void rewire(Step step, Step inserted) {
    rewire(step, inserted.id());
  }

  void rewire(Step step, String inserted) {
    rewired.put(step.id(), current(step).alsoAfter(List.of(inserted)));
  }

  /** The step with all dependencies added so far. */
  Step current(Step step) {
    return rewired.getOrDefault(step.id(), step);
  }

  void allowed(Step step, String message) {
    verdicts.add(Rail.SNAPSHOT.allows(step, message));
  }

  /** Allows a change without a snapshot. */
  void allowed(Step step, String message, VerdictDetail.Protection instead) {
    verdicts.add(Rail.SNAPSHOT.allows(step, message).with(instead));
  }

  /**
   * Records that a step depends on a standing approval in a manifest.
   *
   * @param action the permitted action, as text before the guest's name
   * @return true if the approval is valid for the current user or program; otherwise a user must
   *     approve the step
   */
  boolean usePermission(Step step, Question permission, String action, ReviewRequest request) {
    boolean counts = request.counts(permission);
    permissionUses.add(new PermissionUse(step.id(), permission, action, counts));
    return counts;
  }

  /** Records that a step runs an entry's update command, and asks if that isn't approved. */
  void useCommand(Step step, AppUpdateApproval app, ReviewRequest request) {
    String action = "run '" + app.command().text() + "' in";
    boolean counts = app.mayRun(request.actor());
    permissionUses.add(new PermissionUse(step.id(), app.permission(), action, counts));
    if (!counts) {
      String remark =
          "a person has to approve its update command once; that lasts until the text changes";
      verdicts.add(
          Rail.DESTRUCTIVE
              .asks(step, action + " " + request.subject(vmid) + ": " + remark)
              .remarking(List.of(remark)));
    }
  }

  /**
   * Records that a step could use a standing approval in a manifest. If that approval isn't valid
   * for the current user or program, PIVM chooses a safer action instead of asking for approval.
   *
   * @return true if the approval is valid
   */
  boolean mayRest(Step step, Question permission, String action, ReviewRequest request) {
    permissionUses.add(new PermissionUse(step.id(), permission, action, true));
    return request.counts(permission);
  }

  /**
   * Adds an action to the guest's question. The step also needs a verdict from {@link #confirm}.
   */
  void ask(Step step, String action) {
    permissionUses.add(new PermissionUse(step.id(), null, action, false));
  }

  /** Asks for approval to change the guest without taking a snapshot. */
  void confirm(Step step, String message, VerdictDetail.Protection instead) {
    verdicts.add(Rail.SNAPSHOT.asks(step, message).with(instead));
  }

  void confirm(Step step, String message) {
    verdicts.add(Rail.SNAPSHOT.asks(step, message));
  }

  void blocked(Step step, String finding, Advice advice) {
    blocked(step, "", finding, advice);
  }

  void blocked(Step step, String subject, String finding, Advice advice) {
    verdicts.add(Rail.SNAPSHOT.blocks(step, subject, finding).advising(advice));
  }

  static SortedSet<String> ids(List<Step> steps) {
    var ids = new TreeSet<String>();
    steps.forEach(step -> ids.add(step.id()));
    return ids;
  }
}
