package pivm.engine.run;

import org.jspecify.annotations.Nullable;
import pivm.engine.observe.Observer;
import pivm.proxmox.Proxmox;

/**
 * The connection through which plans are made and run.
 *
 * @param observer reads the cluster; a run uses the same observer as its plan, so that the readings
 *     are comparable
 * @param user the connected user, {@code USER@REALM} or {@code USER@REALM!TOKEN}; null if unknown,
 *     in which case any user's tasks may belong to a run
 * @param cluster the cluster's identity, for the journal; null if unknown
 */
public record RunConnection(
    Proxmox proxmox, Observer observer, @Nullable String user, @Nullable String cluster) {
  /** Returns a copy that sends its calls through another client. */
  public RunConnection through(Proxmox other) {
    return new RunConnection(other, observer, user, cluster);
  }
}
