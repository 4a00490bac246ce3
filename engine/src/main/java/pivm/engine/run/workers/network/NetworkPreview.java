package pivm.engine.run.workers.network;

import java.util.List;
import pivm.engine.model.operation.NetworkOperation;

/** Shows planned or pending changes to a node's interfaces file. */
public final class NetworkPreview {

  private NetworkPreview() {}

  /** Thrown if no preview is possible at the moment; the message contains the reason. */
  public static final class UnavailableException extends Exception {
    UnavailableException(String message) {
      super(message);
    }
  }

  /**
   * Returns the removed and added lines. Read-only.
   *
   * @throws UnavailableException if changes by others are pending, or the network has changed since
   *     the plan
   * @throws pivm.proxmox.ProxmoxException if the network can't be read
   */
  public static List<String> of(NetworkWorker worker, NetworkOperation.Stage stage)
      throws UnavailableException, InterruptedException {
    return worker.staging().preview(stage);
  }
}
