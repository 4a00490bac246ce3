package pivm.cli.plan;

import java.util.Set;
import java.util.TreeSet;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.answers.FollowsGit;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;

/** Offers a person at a terminal to go back at once, if a change keeps guests from starting. */
record WayBackOffer(CommandCall call, Manager manager) {
  /**
   * @param off the guests that ran before, and are off
   */
  void make(ApplyOutcome failed, Set<Integer> off) throws InterruptedException {
    var guests = new TreeSet<>(failed.failedStarts());
    guests.retainAll(off);
    RunResult run = failed.run();
    if (run != null
        && !guests.isEmpty()
        && !run.interrupted()
        && isUndoable(failed.prepared().request())
        && !call.parsed().has("--yes")
        && manager.caller().actor() instanceof Actor.Human
        && !manager.ask(FollowsGit.AT_ALL)
        && new Prompt(call)
            .yes(
                guests.size() == 1
                    ? "Go back to the settings that it last started with, and start it?"
                    : "Go back to the settings that they last started with, and start them?")) {
      // The way back is a request of its own, even after a resume.
      try (Manager fresh = manager.with(manager.workspace())) {
        new ApplyFlow(call, fresh, new Request.Undo(run.run(), guests))
            .withoutConfirmations()
            .unasked()
            .apply();
      }
    }
  }

  private static boolean isUndoable(Request request) {
    return request instanceof Request.Act act
        ? !(act.action() instanceof GuestActionPlanner.Rollback)
        : request instanceof Request.Reconcile || request instanceof Request.ChangeOnce;
  }
}
