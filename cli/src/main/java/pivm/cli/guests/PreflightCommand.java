package pivm.cli.guests;

import java.io.IOException;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.PreflightQuery;
import pivm.engine.orders.Manager;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.review.PreflightText;
import pivm.proxmox.json.Json;

/** {@code pivm preflight}: shows the information that PIVM displays before a destructive change. */
public final class PreflightCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name").connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    try (Manager manager = call.followed().acting()) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      show(call, manager.ask(new PreflightQuery(vmid)));
      return ExitCode.DONE;
    }
  }

  private static void show(CommandCall call, Preflight check) {
    if (call.output().json()) {
      var lines = PreflightText.lines(check, check.at());
      call.output()
          .json(
              Json.object()
                  .put("vmid", check.vmid())
                  .put("complete", check.complete())
                  .put("lines", Json.texts(lines))
                  .build());
    } else {
      call.output().text(PlanPrinter.preflight(check));
    }
  }
}
