package pivm.cli.guests;

import java.io.IOException;
import java.util.SortedSet;
import pivm.cli.plan.ActionFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.plan.RunOptionFlags;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.action.Action;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

/**
 * Runs an action on guests, with the same safety rails as any plan. If a manifest declares the
 * guest's power state, the manifest is updated so that the next plan doesn't revert the action.
 */
public final class GuestActionCommand implements Command {

  /** Creates the action from the command line. */
  @FunctionalInterface
  interface ActionFactory {
    GuestActionPlanner action(CommandCall call);
  }

  private final Action declared;
  private final FollowedCluster followed;
  private final ActionFactory actionFactory;

  GuestActionCommand(Action declared, FollowedCluster followed, ActionFactory actionFactory) {
    this.declared = declared;
    this.followed = followed;
    this.actionFactory = actionFactory;
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters(
        "GUEST", 1, Integer.MAX_VALUE, "VMIDs, ranges, names, tag:NAME or pool:NAME");
    if (declared == Action.SHUTDOWN || declared == Action.RESTART) {
      options.value(
          "--timeout",
          "SECONDS",
          "how long the guest may take to shut down (default "
              + GuestActionPlanner.SHUTDOWN_SECONDS
              + ")");
    } else {
      options.ignored("--timeout", 1);
    }
    RunOptionFlags.declare(options);
    ActionFlow.declare(declared, options);
  }

  static int timeout(CommandCall call) {
    return call.parsed().number("--timeout", GuestActionPlanner.SHUTDOWN_SECONDS, 1, 7200);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    GuestActionPlanner action = actionFactory.action(call);

    try (Manager manager = followed.acting(call)) {
      SortedSet<Integer> vmids = manager.guests(call.parsed().parameters());
      return new ActionFlow(call, manager, followed)
          .run(new Request.Act(vmids, action).in(RunOptionFlags.of(call)));
    }
  }
}
