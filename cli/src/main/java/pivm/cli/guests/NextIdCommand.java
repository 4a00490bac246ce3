package pivm.cli.guests;

import java.io.IOException;
import java.util.TreeSet;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ManifestHome;
import pivm.engine.plan.stored.NextIdRange;
import pivm.engine.plan.stored.ReservedVmids;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * {@code pivm next-id}: returns a free VMID. Unlike Proxmox's own {@code nextid}, it also reserves
 * the VMID for a while.
 */
public final class NextIdCommand implements Command {

  private final FollowedCluster followed;

  NextIdCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options.connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    ManifestHome git = followed.proposals(call);
    // Include guests that are declared in merged proposals but don't exist yet.
    Workspace workspace = git == null ? call.workspace() : git.newest();
    var taken = new TreeSet<>(GuestListCommand.declared(workspace));
    Store store;
    NextIdRange range;
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      Inventory inventory = connection.observer().observe(ObservationRequest.of(new TreeSet<>()));
      VisibilityNote.requireFullVisibility(inventory, connection.user(), "No VMID can be assigned");
      taken.addAll(inventory.guests().keySet());
      taken.addAll(inventory.cluster().claims().keySet());
      store = connection.store(call.workspace());
      range = NextIdRange.of(call.settings(), connection.proxmox());
    }
    int id =
        new ReservedVmids(store)
            .take(range, taken, TimeSource.system().now(), ReservedVmids.USUAL_TIME);
    if (call.output().json()) {
      call.output().json(Json.object().put("vmid", id).build());
    } else {
      call.output().line(Integer.toString(id));
    }
    return ExitCode.DONE;
  }
}
