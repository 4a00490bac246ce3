package pivm.cli.guests;

import java.io.IOException;
import java.util.TreeSet;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.NamedGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.review.PreflightText;
import pivm.proxmox.json.Json;

/** {@code pivm preflight}: shows the information that PIVM displays before a destructive change. */
public final class PreflightCommand implements Command {
  private final FollowedCluster followed;

  PreflightCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name").connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    try (ClusterManager manager = followed.acting(call)) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      var wanted = new TreeSet<Integer>();
      wanted.add(vmid);
      var observer = manager.connection().observer();
      Inventory inventory = observer.observe(ObservationRequest.of(wanted));
      ObservedGuest guest = NamedGuest.in(inventory, vmid, manager.connection().place());
      inventory = observer.details(inventory, PlanningNeeds.forReview(wanted, inventory));
      inventory = observer.withUses(inventory);
      ObservedGuest detailed = inventory.guest(vmid);
      Preflight check =
          manager.context().preflights().of(detailed == null ? guest : detailed, inventory);
      show(call, manager, check);
      return ExitCode.DONE;
    }
  }

  private static void show(CommandCall call, ClusterManager manager, Preflight check) {
    if (call.output().json()) {
      var lines = PreflightText.lines(check, manager.context().time().now());
      call.output()
          .json(
              Json.object()
                  .put("vmid", check.vmid())
                  .put("complete", check.complete())
                  .put("lines", Json.array(lines.stream().map(Json.Str::new).toList()))
                  .build());
    } else {
      call.output().text(PlanPrinter.preflight(check));
    }
  }
}
