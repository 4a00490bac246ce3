package pivm.engine.procedures.install;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.NodeClock;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * What the datacenter's {@code token-policy} demands of a new token (pve-access-control,
 * AccessControl.pm). Every user may read it.
 *
 * @param separates true if it must have permissions of its own
 * @param end when it expires; null if it needn't
 */
record TokenPolicy(boolean separates, @Nullable Instant end) {
  private static final long USUAL_LIFETIME = Duration.ofDays(365).toSeconds();

  static TokenPolicy of(Proxmox proxmox) {
    Json.Obj policy =
        proxmox.call(ApiCall.get("/cluster/options")).asObject().get("token-policy").asObject();
    long seconds =
        policy.integer("max-lifetime", policy.flag("require-expiry") ? USUAL_LIFETIME : 0);
    Instant now = TimeSource.system().now();
    // The margin is for a user who may not read the node's clock.
    return new TokenPolicy(
        policy.flag("require-privilege-separation"),
        seconds == 0
            ? null
            : now.plus(NodeClock.offset(proxmox, now))
                .plusSeconds(seconds - Math.min(300, seconds / 2)));
  }

  /** Adds a new token's expiry, if it has one, to what is said about it. */
  String withExpiry(String words) {
    return end == null
        ? words
        : (words.isEmpty() ? "" : words + "; ")
            + "it expires on "
            + LocalDate.ofInstant(end, ZoneOffset.UTC)
            + ", as the datacenter's token policy demands";
  }
}
