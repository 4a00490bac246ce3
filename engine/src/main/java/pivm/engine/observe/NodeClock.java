package pivm.engine.observe;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** A second opinion on the time, before something in the cluster expires. */
public final class NodeClock {
  private static final Duration TOLERANCE = Duration.ofMinutes(5);

  private NodeClock() {}

  /** Returns this machine's time, or the node's if this machine's clock is ahead of it. */
  public static Instant agreed(Proxmox proxmox, Instant now) {
    Duration offset = offset(proxmox, now);
    return offset.plus(TOLERANCE).isNegative() ? now.plus(offset) : now;
  }

  /** Returns how far the node's clock is ahead; zero if it can't be read. */
  public static Duration offset(Proxmox proxmox, Instant now) {
    return offset(proxmox, "localhost", now);
  }

  /** Variant for another node than the one that answers. */
  public static Duration offset(Proxmox proxmox, String node, Instant now) {
    try {
      Long seconds =
          proxmox.call(ApiCall.get("/nodes/" + node + "/time")).asObject().integer("time");
      return seconds == null
          ? Duration.ZERO
          : Duration.between(now, Instant.ofEpochSecond(seconds));
    } catch (ProxmoxException | PivmException unreadable) {
      return Duration.ZERO;
    }
  }

  /** Returns a node's time zone; null if it can't be read. */
  public static @Nullable ZoneId zone(Proxmox proxmox, String node) {
    Json.Obj time;
    try {
      time = proxmox.call(ApiCall.get("/nodes/" + node + "/time")).asObject();
    } catch (ProxmoxException unread) {
      return null;
    }
    try {
      return ZoneId.of(time.text("timezone", ""));
    } catch (DateTimeException newerThanJava) {
      Long local = time.integer("localtime");
      return local == null
          ? null
          : ZoneOffset.ofTotalSeconds((int) (local - time.integer("time", local)));
    }
  }
}
