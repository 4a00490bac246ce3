package pivm.cli.guests;

import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

/** {@code pivm guest backup}: backs up guests now. */
public final class GuestBackupCommand implements Command {

  private final FollowedCluster followed;

  GuestBackupCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 1, Integer.MAX_VALUE, "VMIDs, ranges, names, tag:NAME or pool:NAME")
        .value(
            "--storage",
            "ID",
            "storage for the backup (default: that of the guest's job, or of its last backup)")
        .value("--note", "TEXT", "a note that Proxmox shows beside the backup");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    try (Manager manager = followed.acting(call)) {
      var request =
          new Request.BackUp(
              manager.guests(call.parsed().parameters()),
              call.parsed().text("--storage"),
              call.parsed().text("--note"));
      return new ApplyFlow(call, manager, request).apply();
    }
  }
}
