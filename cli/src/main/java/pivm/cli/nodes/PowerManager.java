package pivm.cli.nodes;

import java.io.UncheckedIOException;
import java.util.HashMap;
import pivm.cli.gitops.FollowedRepository;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;

/** Opens the manager for shutting down and starting the cluster. */
public final class PowerManager {

  /** Opens a manager that uses the manifests from the cluster's git repository. */
  public static ClusterManager open(CommandCall call) throws InterruptedException {
    Workspace workspace;
    try {
      workspace = FollowedRepository.lastKnown(call);
    } catch (PivmException | UncheckedIOException unreadable) {
      call.printProgress(
          "The manifests from git can't be read, so PIVM uses the manifests in this folder.");
      workspace = call.workspace();
    }
    return open(call, workspace);
  }

  /**
   * Root on one of the cluster's nodes uses Proxmox's commands, unless {@code --via} says
   * otherwise. The timers' token then needs no right to power off nodes, and a UPS doesn't depend
   * on it.
   */
  static ClusterManager open(CommandCall call, Workspace workspace) {
    if (workspace.option("--via") != null || !ClusterConnection.isOwnNode(workspace)) {
      return ClusterManager.openForPower(workspace, call.caller());
    }
    var options = new HashMap<>(workspace.options());
    options.put("--via", "cli");
    return ClusterManager.openForPower(
        workspace.with(workspace.directory(), workspace.environment(), options), call.caller());
  }

  private PowerManager() {}
}
