package pivm.engine.run.follow;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.Upid;

/**
 * A call that was sent to Proxmox.
 *
 * @param node the node that received it
 * @param digest the config's digest just before the call; null if the guest didn't exist
 * @param upid null if the answer was lost
 */
public record SentCall(
    String step,
    Operation.Call operation,
    String node,
    @Nullable String digest,
    Instant sent,
    @Nullable Upid upid) {

  public SentCall withTask(Upid found) {
    return new SentCall(step, operation, node, digest, sent, found);
  }
}
