package pivm.cli.guests;

import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

/** {@code pivm guest setup}: runs the first-boot set-up defined in a guest's entry. */
public final class GuestSetupCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    try (Manager manager = call.followed().acting()) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      DesiredGuest guest = manager.declared().guests().guest(vmid);
      if (guest == null || guest.setup() == null) {
        throw new PivmException(
            ExitCode.FAILED,
            "Guest " + vmid + " has no setup in its entry. Nothing was changed.",
            "An example: \"setup\": {\"packages\": [\"nginx\"]}");
      }
      var request = new Request.Act(vmid, new GuestActionPlanner.SetUp(guest.setup()));
      return new ApplyFlow(call, manager, request).apply();
    }
  }
}
