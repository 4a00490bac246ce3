package pivm.cli.guests;

import java.util.Objects;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.Request;
import pivm.engine.rails.Hold;

/** {@code pivm rollback}: rolls a guest back to a snapshot, and then puts the guest on hold. */
public final class RollbackCommand implements Command {
  private final FollowedCluster followed;

  RollbackCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  public static final String SNAPSHOT = "pre_automation_backup";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 1, 1, "its VMID or name")
        .value("--to", "SNAPSHOT", "default " + SNAPSHOT + ", taken before every change");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    String snapshot = call.parsed().text("--to", SNAPSHOT);
    try (ClusterManager manager = followed.acting(call)) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      Request request = new Request.Act(vmid, new GuestActionPlanner.Rollback(snapshot));
      Hold before = manager.answers().holds().get(vmid);
      ExitCode exit = new ApplyFlow(call, manager, request).apply();
      if (!Objects.equals(manager.answers().holds().get(vmid), before)) {
        call.printProgress(
            "Guest "
                + vmid
                + " is on hold until its manifest entry changes. To release it earlier: pivm guest release "
                + vmid);
      }
      return exit;
    }
  }
}
