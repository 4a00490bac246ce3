package pivm.engine.run.lock;

import java.util.function.Consumer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * A connection that checks the cluster lock just before each write, and refuses to send writes once
 * the lock is lost. If the lock is lost between the check and the call, the loss can't be detected
 * in time. This affects at most one call for each running step.
 */
public final class LockedProxmox implements Proxmox {

  /** The error message that is shown when the lock has been lost. */
  public static final String LOST =
      "the cluster lock was lost, so another manager may be changing the cluster; this manager has stopped making changes";

  private final Proxmox proxmox;
  private final ClusterLock.Held lock;

  private LockedProxmox(Proxmox proxmox, ClusterLock.Held lock) {
    this.proxmox = proxmox;
    this.lock = lock;
  }

  /** Wraps a connection so that it can only write while the lock is held. */
  public static Proxmox under(ClusterLock.Held lock, Proxmox proxmox) {
    return new LockedProxmox(proxmox, lock);
  }

  private void check(ApiCall call) {
    if (!call.isRead() && !holds(call)) {
      throw new ProxmoxException.Locked(call, LOST);
    }
  }

  private boolean holds(ApiCall call) {
    try {
      return lock.valid();
    } catch (ProxmoxException unseen) {
      throw new ProxmoxException.Unreachable(
          call, "the cluster lock can't be checked: " + unseen.getMessage(), false, unseen);
    }
  }

  @Override
  public Response answer(ApiCall call) {
    check(call);
    return proxmox.answer(call);
  }

  @Override
  public Response answer(ApiCall call, Consumer<String> lines) {
    check(call);
    return proxmox.answer(call, lines);
  }

  @Override
  public Response upload(ApiCall call, FileUpload file) {
    check(call);
    return proxmox.upload(call, file);
  }

  @Override
  public void close() {
    proxmox.close();
  }
}
