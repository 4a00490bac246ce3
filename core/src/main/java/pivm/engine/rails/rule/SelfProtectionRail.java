package pivm.engine.rails.rule;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.DestructiveAction.Kind;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.GuestRole.VitalService;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;

/**
 * Prevents restarts of the guests in which PIVM, its git server and its database run, unless a user
 * requests the restart or it is part of an update.
 */
public final class SelfProtectionRail implements RailRule {
  private static final Set<Kind> INTERRUPTS =
      EnumSet.of(
          Kind.DESTROY,
          Kind.STOP,
          Kind.SHUTDOWN,
          Kind.RESTART,
          Kind.ROLLBACK,
          Kind.UNDO_UPGRADE,
          Kind.REPLACE_ROOT,
          Kind.TEMPLATE);

  /** Returns the essential service that runs in a step's guest; null if there is none. */
  public static @Nullable VitalService of(int vmid, ProjectedCluster before) {
    Preflight known = before.request().preflights().get(vmid);
    return known == null ? null : known.duty().vital();
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    VitalService role = of(step.vmid(), before);
    if (role == null
        || DestructiveActions.of(step, before).stream()
            .noneMatch(one -> INTERRUPTS.contains(one.kind()))) {
      return List.of();
    }
    // Proxmox completes a reboot on its own. Any other operation would require PIVM to carry on
    // after being stopped.
    if (role == VitalService.PIVM && !(step.operation() instanceof Operation.Reboot)) {
      return blocked(
          step,
          "PIVM runs in "
              + before.subject(step)
              + " and can't continue without it. Run this from another machine");
    }
    Actor actor = before.request().actor();
    // Users set up the scheduled updates themselves, and a git server needs updates too.
    return actor instanceof Actor.Human
            || isAskedAbout(step, before)
            || (step.operation() instanceof Work work && work.has(Trait.MAINTENANCE))
        ? List.of()
        : blocked(
            step,
            switch (role) {
                  case PIVM -> "PIVM runs in ";
                  case GIT -> "The git server is ";
                  case DATABASE -> "PIVM's database runs in ";
                }
                + before.subject(step)
                + ", so only a person may interrupt it: "
                + (actor instanceof Actor.Commit ? "pivm gitops reset " : "pivm apply ")
                + step.vmid());
  }

  /**
   * Returns the guests that a plan in a person's name only interrupts because of that name, with
   * the reason. If nobody reads the plan, they are left alone, as by a timer.
   *
   * @param unasked selects the steps that would run without a question
   */
  public static SortedMap<Integer, String> needingPerson(
      ReviewRequest request, Predicate<Step> unasked) {
    var found = new TreeMap<Integer, String>();
    if (request.plan().steps().isEmpty()) {
      return found;
    }
    var cluster = new ProjectedCluster(request.withActor(new Actor.Timer("script")));
    for (Step step : request.plan().steps()) {
      if (unasked.test(step)) {
        new SelfProtectionRail()
            .check(step, cluster)
            .forEach(verdict -> found.put(step.vmid(), verdict.message()));
      }
      cluster.apply(step);
    }
    return found;
  }

  /** True for a restart that only a person's approval can allow. */
  private static boolean isAskedAbout(Step step, ProjectedCluster before) {
    DesiredGuest entry = before.request().entry(step.vmid());
    return !(before.request().actor() instanceof Actor.Assistant)
        && entry != null
        && entry.restart() == DesiredGuest.Restart.NEVER
        && !(step.operation() instanceof Work)
        && DestructiveActions.of(step, before).stream().allMatch(one -> one.kind() == Kind.RESTART);
  }

  private static List<Verdict> blocked(Step step, String why) {
    return List.of(Rail.DESTRUCTIVE.blocks(step, why));
  }
}
