package pivm.engine.rails.rule;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.restore.RightsAfterDestruction;

/**
 * The user's permissions right before a step. Those on a guest change when it is created, changes
 * its pool, or is destroyed.
 */
record ProjectedRights(Step step, ProjectedCluster before) {

  boolean meet(RequiredPrivileges needed) {
    int vmid = vmid(needed);
    AccessRights seen = before.inventory().rights();
    // No change of pool affects a privilege on all guests. This keeps large plans fast.
    boolean same =
        vmid == 0
            || (!before.wasDestroyed(vmid)
                && seen.has("/vms/any", needed.privileges().getFirst())
                && needed.holds(seen));
    return needed.holds(same ? seen : on(vmid));
  }

  private AccessRights on(int vmid) {
    AccessRights seen = before.inventory().rights();
    String pool = poolAtStep(vmid);
    if (before.wasDestroyed(vmid)) {
      return RightsAfterDestruction.of(seen, vmid, pool);
    }
    // Proxmox lists every member of a pool, so without its path, it had yet to join.
    boolean listed = seen.byPath().containsKey("/vms/" + vmid);
    return seen.afterMove(vmid, listed ? pool(before.inventory().guest(vmid)) : null, pool);
  }

  /**
   * The plan knows best: a blocked creation isn't projected, and the reading for a step's recheck
   * may be older than its guest.
   */
  private @Nullable String poolAtStep(int vmid) {
    String pool = pool(before.predicted(vmid));
    for (Step earlier : before.plan().steps()) {
      if (earlier.id().equals(step.id())) {
        break;
      }
      String joined =
          earlier.vmid() == vmid ? RightsAfterDestruction.pool(vmid, List.of(earlier)) : null;
      if (joined != null) {
        pool = joined;
      } else if (earlier.vmid() == vmid && earlier.operation() instanceof Operation.SetPool move) {
        pool = move.pool();
      }
    }
    return pool;
  }

  /** Moves a requirement to a path where a grant outlasts the destruction of its guest. */
  RequiredPrivileges grantable(RequiredPrivileges needed) {
    int vmid = vmid(needed);
    if (!before.wasDestroyed(vmid)) {
      return needed;
    }
    String pool = poolAtStep(vmid);
    String path =
        needed.paths().size() > 1
            ? needed.paths().getLast()
            : pool == null ? "/vms" : "/pool/" + pool;
    return new RequiredPrivileges(List.of(path), needed.privileges(), needed.what());
  }

  /**
   * A run may end between the destruction of a guest and the creation of its successor. Returns
   * what the user would then lack to go back; empty for other steps than that destruction.
   */
  List<RequiredPrivileges> lackingToRecover() {
    return isReplaced() ? lackingToRestore() : List.of();
  }

  /** True if the step removes a guest for good that the user couldn't restore afterwards. */
  boolean isIrreversible() {
    ObservedGuest old = before.inventory().guest(step.vmid());
    return step.operation() instanceof Operation.Destroy
        && old != null
        && DiskKeeper.ownerVmid(old) == 0
        && !isReplaced()
        && !lackingToRestore().isEmpty();
  }

  private boolean isReplaced() {
    return step.operation() instanceof Operation.Destroy
        && before.plan().steps().stream()
            .dropWhile(one -> !one.id().equals(step.id()))
            .anyMatch(one -> one.vmid() == step.vmid() && one.operation().makesGuest());
  }

  private List<RequiredPrivileges> lackingToRestore() {
    int vmid = step.vmid();
    ObservedGuest old = before.predicted(vmid);
    String pool =
        pool(old) != null ? pool(old) : RightsAfterDestruction.pool(vmid, before.plan().steps());
    return RightsAfterDestruction.lackingToRestore(before.inventory().rights(), vmid, pool);
  }

  /** Returns 0 unless the requirement is about one guest. */
  private static int vmid(RequiredPrivileges needed) {
    String path = needed.paths().getFirst();
    return path.matches("/vms/\\d{1,9}") ? Integer.parseInt(path.substring("/vms/".length())) : 0;
  }

  private static @Nullable String pool(@Nullable ObservedGuest guest) {
    return guest == null ? null : guest.pool();
  }
}
