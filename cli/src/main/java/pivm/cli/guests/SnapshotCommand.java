package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

/** {@code pivm snapshot}. */
public final class SnapshotCommand implements Command {
  private final FollowedCluster followed;

  SnapshotCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST NAME",
            2,
            2,
            "VMIDs, ranges, names, tag:NAME or pool:NAME, joined by commas; then the snapshot's name")
        .value("--description", "TEXT", "description of the snapshot")
        .flag("--delete", "delete it instead");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    String name = words.get(1);
    if (!GuestActionPlanner.isSnapshotName(name)) {
      throw call.parsed()
          .usage(
              "NAME is "
                  + name
                  + "; it must be 2 to 40 letters, digits, - and _, starting with a letter");
    }
    GuestActionPlanner action =
        call.parsed().has("--delete")
            ? new GuestActionPlanner.DeleteSnapshot(name)
            : new GuestActionPlanner.Snapshot(name, call.parsed().text("--description", ""));
    try (Manager manager = followed.acting(call)) {
      var request = new Request.Act(manager.guests(List.of(words.getFirst())), action);
      return new ApplyFlow(call, manager, request).apply();
    }
  }
}
