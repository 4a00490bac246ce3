package pivm.cli.guests;

import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

/**
 * {@code pivm guest recreate}: creates a guest again from its manifest, and keeps its data disks.
 */
public final class GuestRecreateCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name");
    ApplyFlow.declare(options, CommandOptions.CONFIRM, "--without-backup").manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    try (Manager manager = call.followed().acting()) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      var flow = new ApplyFlow(call, manager, new Request.Recreate(vmid));
      ExitCode exit = flow.apply();
      if (exit == ExitCode.DONE) {
        KeptBackups.print(call, manager, vmid, flow.outcome().prepared().planned().inventory());
      }
      return exit;
    }
  }
}
