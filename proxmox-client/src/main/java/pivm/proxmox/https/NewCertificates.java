package pivm.proxmox.https;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxErrors;
import pivm.proxmox.ProxmoxException;

/**
 * Decides how long calls wait for a node's new certificate to be accepted by the other nodes. Each
 * of their workers rereads the certificates at most once a minute (pve-manager, {@code
 * check_cert_fingerprint} in CertCache.pm). Thread-safe.
 */
final class NewCertificates {
  static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration LONGEST = Duration.ofSeconds(65);

  /** The first refusal since a node last answered, so that a lasting fault is only awaited once. */
  private final Map<String, Instant> refused = new ConcurrentHashMap<>();

  boolean isAwaited(ApiCall call, ProxmoxException failure, Instant now) {
    return failure instanceof ProxmoxException.NodeUnreachable
        // Other reads fail at once, or a node with a wrong certificate would delay every command.
        && (!call.isRead() || call.path().matches("/nodes/[^/]+/(certificates|config|tasks/).*"))
        && ProxmoxErrors.isUnknownCertificate(String.valueOf(failure.getMessage()))
        && now.isBefore(refused.computeIfAbsent(node(call), _ -> now).plus(LONGEST));
  }

  void answered(ApiCall call) {
    if (!refused.isEmpty()) {
      refused.remove(node(call));
    }
  }

  private static String node(ApiCall call) {
    return call.path().replaceFirst("^(/nodes/[^/]+).*", "$1");
  }
}
