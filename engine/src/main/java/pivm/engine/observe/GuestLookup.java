package pivm.engine.observe;

import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Finds individual guests and reads their current state. */
public final class GuestLookup {

  /** Lists all guests with their nodes, even if nodes are offline. */
  static final ApiCall LIST = ApiCall.get("/cluster/resources").with("type", "vm");

  private static final int MAX_ATTEMPTS = 3;

  private final Proxmox proxmox;

  public GuestLookup(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  @Nullable GuestLocation locate(int vmid) {
    Json.Obj row = row(vmid);
    return row == null ? null : location(row, vmid);
  }

  /**
   * Reads a guest that was listed a moment ago, and follows it if it has moved since.
   *
   * @param read answers a call, given the guest's API path
   * @return an empty value if the guest is gone
   */
  public Json following(ObservedGuest listed, Function<String, Json> read) {
    try {
      return read.apply(listed.path());
    } catch (ProxmoxException.NotFound elsewhere) {
      GuestLocation now = locate(listed.vmid());
      return now == null ? Json.Null.NULL : read.apply(now.path());
    }
  }

  private Json.@Nullable Obj row(int vmid) {
    return proxmox.call(LIST).objects().stream()
        .filter(row -> row.integer("vmid", 0) == vmid && ResourceReading.type(row) != null)
        .findFirst()
        .orElse(null);
  }

  private static GuestLocation location(Json.Obj row, int vmid) {
    GuestType type = ResourceReading.type(row);
    if (type == null) {
      throw new IllegalArgumentException("no guest: " + row);
    }
    return new GuestLocation(type, vmid, row.text("node", ""));
  }

  @Nullable ObservedGuest guest(int vmid) {
    ProxmoxException.@Nullable NotFound last = null;
    for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      Json.Obj row = row(vmid);
      if (row == null) {
        return null;
      }
      try {
        return read(row, location(row, vmid));
      } catch (ProxmoxException.NotFound moved) {
        last = moved;
      }
    }
    throw last == null ? new IllegalStateException("not looked for") : last;
  }

  @Nullable ObservedGuest guest(GuestLocation expected) {
    Json.Obj row =
        Json.object()
            .put("type", expected.type().apiName())
            .put("vmid", expected.vmid())
            .put("node", expected.node())
            .build();
    try {
      return read(row, expected);
    } catch (ProxmoxException.NotFound notFound) {
      return guest(expected.vmid());
    }
  }

  private @Nullable ObservedGuest read(Json.Obj row, GuestLocation location) {
    ObservedGuest listed = ResourceReading.guest(row, new TreeMap<>(), new TreeMap<>());
    if (listed == null) {
      return null;
    }
    ObservedGuest guest =
        GuestFacts.with(listed, GuestConfigReader.config(proxmox, location, false));
    Json.Obj status = proxmox.call(ApiCall.get(location.path() + "/status/current")).asObject();
    guest = GuestFacts.withStatus(guest, status);
    return status.get("ha").asObject().flag("managed")
        ? GuestFacts.withHa(guest, ha(location))
        : guest;
  }

  /** Returns the HA resource; null if the token lacks the permission to read HA resources. */
  private @Nullable HaResource ha(GuestLocation location) {
    try {
      return ClusterReading.haResource(
          proxmox.call(ApiCall.get("/cluster/ha/resources/" + location.serviceId())).asObject());
    } catch (ProxmoxException.Forbidden | ProxmoxException.NotFound hidden) {
      return null;
    }
  }
}
