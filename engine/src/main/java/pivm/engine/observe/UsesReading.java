package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.inventory.VolumeUses;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Uses the API to find the volumes that each guest uses. Proxmox has no call for this, so the
 * configuration and snapshots of every guest are read individually.
 */
final class UsesReading {

  /**
   * Maximum number of attempts, because a guest may migrate or lose a snapshot while it is being
   * read.
   */
  private static final int MAX_ATTEMPTS = 3;

  private final Proxmox proxmox;
  private final Inventory inventory;

  /**
   * Nodes whose guests are no longer queried, mapped to the reason. They are skipped because each
   * failed call can take half a minute to time out.
   */
  private final Map<String, String> silent = new ConcurrentHashMap<>();

  UsesReading(Proxmox proxmox, Inventory inventory) {
    this.proxmox = proxmox;
    this.inventory = inventory;
  }

  /** The volumes of a guest, or the reason why they are unknown. */
  private record Result(List<VolumeUses.Use> uses, @Nullable UnreadPart unread) {}

  /**
   * @param known the volumes of guests that need not be read, by VMID
   */
  VolumeUses read(Map<Integer, List<VolumeUses.Use>> known) {
    List<VolumeUses.Use> uses = new ArrayList<>();
    List<UnreadPart> unread = new ArrayList<>(hidden(inventory));
    List<ObservedGuest> guests = new ArrayList<>();
    for (ObservedGuest guest : inventory.guests().values()) {
      List<VolumeUses.Use> own = known.get(guest.vmid());
      if (own == null) {
        guests.add(guest);
      } else {
        uses.addAll(own);
      }
    }
    for (Result result : ParallelReads.mapSlow(guests, this::found)) {
      uses.addAll(result.uses());
      UnreadPart unknown = result.unread();
      if (unknown != null) {
        unread.add(unknown);
      }
    }
    uses.sort(Comparator.comparingInt(VolumeUses.Use::vmid));
    return new VolumeUses(uses, unread);
  }

  /**
   * Proxmox omits objects from its lists if the user isn't allowed to see them (pve-manager,
   * PVE/API2/Cluster.pm).
   */
  static List<UnreadPart> hidden(Inventory inventory) {
    List<UnreadPart> hidden = new ArrayList<>();
    AccessRights rights = inventory.rights();
    if (!rights.has("/vms", "VM.Audit")) {
      hidden.add(new UnreadPart("any guest that PIVM can't see", "VM.Audit on /vms is missing"));
    }
    for (String path : rights.byPath().keySet()) {
      String vmid = path.startsWith("/vms/") ? path.substring("/vms/".length()) : "";
      if (vmid.matches("[1-9]\\d{2,8}")
          && inventory.guest(Integer.parseInt(vmid)) == null
          && !rights.has(path, "VM.Audit")) {
        hidden.add(
            new UnreadPart(
                Subject.guest(Integer.parseInt(vmid)), "VM.Audit on " + path + " is missing"));
      }
    }
    return hidden;
  }

  private Result found(ObservedGuest listed) {
    String subject = listed.subject();
    @Nullable GuestLocation place = GuestLocation.of(listed);
    String reason = "it keeps changing";
    for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      String obstacle = obstacle(place.node());
      if (obstacle != null) {
        return unread(listed, obstacle);
      }
      try {
        return new Result(uses(subject, place), null);
      } catch (ProxmoxException.NodeUnreachable down) {
        reason = place.node() + " is not responding: " + ClusterAnswers.reason(down);
        silent.put(place.node(), reason);
        return unread(listed, reason);
      } catch (ProxmoxException refused) {
        refused.rethrowIfGeneral();
        reason = ClusterAnswers.reason(refused);
      }
      place = new GuestLookup(proxmox).locate(listed.vmid());
      if (place == null) {
        return new Result(List.of(), null);
      }
    }
    return unread(listed, reason);
  }

  private static Result unread(ObservedGuest guest, String reason) {
    return new Result(List.of(), new UnreadPart(guest.asSubject(), reason));
  }

  private @Nullable String obstacle(String node) {
    return inventory.node(node) != null && !inventory.online(node)
        ? node + " is offline"
        : silent.get(node);
  }

  private List<VolumeUses.Use> uses(String subject, GuestLocation place) {
    String path = place.path();
    List<VolumeUses.Use> uses = new ArrayList<>();
    for (Json.Obj entry : proxmox.call(ApiCall.get(path + "/pending")).objects()) {
      String key = entry.text("key", "");
      add(uses, subject, place, "", key, entry.text("value", ""));
      add(uses, subject, place, "", key, entry.text("pending", ""));
    }
    if (place.type() == GuestType.LXC) {
      // Only this API response contains the raw LXC settings, which can mount any path.
      Json.Obj config = proxmox.call(ApiCall.get(path + "/config")).asObject();
      String raw = GuestConfig.ofConfig(GuestType.LXC, config).value(GuestConfig.RAW);
      add(uses, subject, place, "", GuestConfig.RAW, raw == null ? "" : raw);
    }
    for (Json.Obj snapshot : proxmox.call(ApiCall.get(path + "/snapshot")).objects()) {
      String name = snapshot.text("name", "current");
      if (!name.equals("current")) {
        GuestConfig.ofConfig(
                place.type(),
                proxmox.call(ApiCall.get(path + "/snapshot/" + name + "/config")).asObject())
            .values()
            .forEach((key, value) -> add(uses, subject, place, name, key, value));
      }
    }
    return uses.stream().distinct().toList();
  }

  /** Adds the volumes that a config key's value refers to. */
  static void add(
      List<VolumeUses.Use> uses,
      String subject,
      GuestLocation place,
      String section,
      String key,
      String value) {
    List<String> named = VolumeUses.volumes(key, value);
    String disk = named.isEmpty() ? ExclusiveDisks.volume(place.type(), key, value) : null;
    for (String volume : disk == null ? named : List.of(disk)) {
      uses.add(new VolumeUses.Use(place.vmid(), subject, place.node(), key, section, volume));
    }
  }
}
