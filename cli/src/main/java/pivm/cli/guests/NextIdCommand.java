package pivm.cli.guests;

import java.io.IOException;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.orders.FreeVmid;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.plan.stored.ReservedVmids;
import pivm.proxmox.json.Json;

/**
 * {@code pivm next-id}: returns a free VMID. Unlike Proxmox's own {@code nextid}, it also reserves
 * the VMID for a while.
 */
public final class NextIdCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    ManifestHome git = call.followed().proposals();
    // Include guests that are declared in merged proposals but don't exist yet.
    int id;
    try (Manager manager = git == null ? call.manager() : git.open()) {
      id =
          manager.carryOut(
              new FreeVmid(manager.ask(InventoryQuery.OUTLINE), ReservedVmids.USUAL_TIME));
    }
    if (call.output().json()) {
      call.output().json(Json.object().put("vmid", id).build());
    } else {
      call.output().line(Integer.toString(id));
    }
    return ExitCode.DONE;
  }
}
