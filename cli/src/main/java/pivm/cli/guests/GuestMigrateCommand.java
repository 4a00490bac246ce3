package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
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
 * {@code pivm guest migrate}: moves guests to another node, and updates their entries if the
 * entries specify a node.
 */
public final class GuestMigrateCommand implements Command {
  private final FollowedCluster followed;

  GuestMigrateCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST NODE", 2, Integer.MAX_VALUE, "the guests, then the target node");
    RunOptionFlags.declare(options);
    ActionFlow.declare(Action.MOVE, options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    String node = words.getLast();
    try (Manager manager = followed.acting(call)) {
      SortedSet<Integer> vmids = manager.guests(words.subList(0, words.size() - 1));
      var move = new GuestActionPlanner.Migrate(node);
      return new ActionFlow(call, manager, followed)
          .run(new Request.Act(vmids, move).in(RunOptionFlags.of(call)));
    }
  }
}
