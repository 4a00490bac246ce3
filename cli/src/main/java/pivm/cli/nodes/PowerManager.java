package pivm.cli.nodes;

import java.io.UncheckedIOException;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.Manager;

/** Opens the manager for shutting down and starting the cluster. */
public final class PowerManager {

  /** Opens a manager that uses the manifests from the cluster's git repository. */
  public static Manager open(CommandCall call) throws InterruptedException {
    Workspace workspace;
    try {
      workspace = call.followed().lastKnown();
    } catch (PivmException | UncheckedIOException unreadable) {
      call.printProgress(
          "The manifests from git can't be read, so PIVM uses the manifests in this folder.");
      workspace = call.workspace();
    }
    return Manager.openForPower(workspace, call.caller());
  }

  private PowerManager() {}
}
