package pivm.cli.guests;

import java.util.Optional;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.CloneSnapshotRail;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;

/**
 * The snapshot that exists while a running container is cloned. Taking and deleting it are runs of
 * their own, within the rails.
 */
record CloneSnapshot(CommandCall call, int source, int copy) {
  /**
   * Shows the clone's plan if it would be refused even with the snapshot, and returns the exit code
   * for that.
   */
  Optional<ExitCode> refusal(Manager drafted, Request clone) throws InterruptedException {
    PlanningResult planned = drafted.plan(clone).planned();
    ReviewRequest now = planned.request();
    ReviewRequest then =
        now.withInventory(CloneSnapshotRail.assumed(now.inventory(), source, copy), now.now());
    ReviewedPlan reviewed = Rails.review(then);
    // A person is offered missing privileges with the clone's own plan.
    if (!reviewed.blocked() || (reviewed.notPermitted() && new Prompt(call).present())) {
      return Optional.empty();
    }
    PlanPrinter.show(call, planned.withReview(then, reviewed));
    call.printProgress("Nothing was changed.");
    return Optional.of(reviewed.notPermitted() ? ExitCode.NOT_PERMITTED : ExitCode.BLOCKED);
  }

  ExitCode take() throws InterruptedException {
    call.stopIfDryRun(
        "take a snapshot of the running container "
            + source
            + ", clone that to "
            + copy
            + ", and delete it again");
    call.printProgress(
        "note: a running container is cloned from a snapshot; the clone's own plan follows.");
    try (Manager manager = call.manager()) {
      return flow(
              manager,
              new GuestActionPlanner.Snapshot(
                  OwnSnapshot.forClone(copy), OwnSnapshot.MARK + "clones from it"))
          .apply();
    }
  }

  /** Returns false if it is still there. */
  boolean delete() throws InterruptedException {
    String name = OwnSnapshot.forClone(copy);
    boolean deleted = false;
    try (Manager manager = call.manager()) {
      deleted =
          flow(manager, new GuestActionPlanner.DeleteSnapshot(name))
                  .unasked()
                  .alreadyShown()
                  .apply()
              == ExitCode.DONE;
    } catch (PivmException | ProxmoxException failed) {
      call.printReason(String.valueOf(failed.getMessage()));
    }
    call.printProgress(
        deleted
            ? "The snapshot " + name + " was deleted again."
            : "The snapshot is still there: pivm snapshot " + source + " " + name + " --delete");
    return deleted;
  }

  private ApplyFlow flow(Manager manager, GuestActionPlanner action) {
    return new ApplyFlow(call, manager, new Request.Act(source, action))
        .withoutConfirmations()
        .silentOnSuccess();
  }
}
