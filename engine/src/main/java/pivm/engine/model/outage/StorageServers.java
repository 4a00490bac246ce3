package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.GuestOutcome.Result;
import pivm.engine.model.outage.StartNeeds.Kind;
import pivm.proxmox.config.GuestConfig;

/**
 * Handles guests that act as storage servers. The prediction for such a server also affects the
 * guests whose disks it stores.
 */
final class StorageServers {
  private final Map<String, Integer> servers;
  private final Map<String, List<ObservedGuest>> users = new HashMap<>();

  StorageServers(Inventory inventory) {
    this.servers = new TreeMap<>(inventory.hosting().servers());
    for (ObservedGuest guest : inventory.guests().values()) {
      GuestConfig config = guest.config();
      if (config != null && guest.running() && !servers.isEmpty()) {
        StartNeeds.of(config).items().stream()
            .filter(item -> item.sort() == Kind.DISK || item.sort() == Kind.UNREPLICATED_DISK)
            .map(StartNeeds.Item::storage)
            .distinct()
            .forEach(id -> users.computeIfAbsent(id, _ -> new ArrayList<>()).add(guest));
      }
    }
  }

  List<GuestOutcome> follow(List<GuestOutcome> outcomes) {
    Map<Integer, GuestOutcome> all = new LinkedHashMap<>();
    outcomes.forEach(one -> all.put(one.guest().vmid(), one));
    servers.forEach((storage, vmid) -> {
      GuestOutcome server = all.get(vmid);
      if (server == null) {
        return;
      }
      for (ObservedGuest user : users.getOrDefault(storage, List.of())) {
        all.merge(
            user.vmid(),
            without(storage, server, user),
            (own, passed) -> passed.fate().compareTo(own.fate()) < 0 ? passed : own);
      }
    });
    return List.copyOf(all.values());
  }

  /** The reason doesn't name the server, because the user may not be allowed to see that guest. */
  private static GuestOutcome without(String storage, GuestOutcome server, ObservedGuest user) {
    boolean down = server.fate() == Result.STAYS_DOWN;
    String reason =
        "its storage "
            + storage
            + " is served by a guest that "
            + (down ? "stays down" : "has to start first");
    return new GuestOutcome(
        user, down ? Result.STAYS_DOWN : Result.UNKNOWN, null, Cause.STORAGE, reason, null);
  }
}
