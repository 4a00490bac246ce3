package pivm.engine.run.workers.sdn;

import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * SDN's lock (pve-network, src/PVE/API2/Network/SDN.pm). It never expires and has no known owner,
 * and Proxmox accepts any token while it is free.
 */
final class SdnLock {
  static final String BREAK =
      "if nobody is changing SDN, run: pvesh delete /cluster/sdn/lock --force 1";
  private static final String PATH = "/cluster/sdn/lock";
  private static final String TOKEN = "lock-token";
  private final Proxmox proxmox;
  private final SdnProgress progress;
  private final boolean byCommands;

  /**
   * @param byCommands true if calls are sent with pvesh
   */
  SdnLock(Proxmox proxmox, SdnProgress progress, boolean byCommands) {
    this.proxmox = proxmox;
    this.progress = progress;
    this.byCommands = byCommands;
  }

  void take(boolean despitePending) {
    progress.note(SdnProgress.Mark.TOKEN, "");
    progress.note(
        SdnProgress.Mark.TOKEN,
        String.valueOf(
            proxmox
                .call(
                    despitePending
                        ? ApiCall.post(PATH).with("allow-pending", "1")
                        : ApiCall.post(PATH))
                .asText()));
  }

  /** False if the answer with the token hasn't arrived. */
  boolean hasToken() {
    return !progress.value(SdnProgress.Mark.TOKEN).isEmpty();
  }

  /**
   * True if the lock is taken. No call reads it, but a release without a token only succeeds if it
   * is free.
   */
  boolean isTaken() {
    return !isAccepted(ApiCall.delete(PATH));
  }

  Json send(ApiCall call) {
    if (byCommands
        && call.method() == ApiCall.Method.DELETE
        && call.path().startsWith("/cluster/sdn/fabrics/")) {
      // The schema of these calls lacks the token, so pvesh can't pass it.
      proxmox.call(withToken(ApiCall.delete(PATH)));
      try {
        return proxmox.call(call);
      } finally {
        take(true);
      }
    }
    return proxmox.call(withToken(call));
  }

  /** Never releases another user's lock. */
  void release() {
    if (hasToken()) {
      isAccepted(withToken(ApiCall.delete(PATH)));
    }
  }

  private ApiCall withToken(ApiCall call) {
    return call.with(TOKEN, progress.value(SdnProgress.Mark.TOKEN));
  }

  private boolean isAccepted(ApiCall call) {
    try {
      proxmox.call(call);
      return true;
    } catch (ProxmoxException refused) {
      if (isForeign(refused)) {
        return false;
      }
      throw refused;
    }
  }

  static boolean isForeign(ProxmoxException refused) {
    return String.valueOf(refused.getMessage()).contains("invalid lock token");
  }
}
