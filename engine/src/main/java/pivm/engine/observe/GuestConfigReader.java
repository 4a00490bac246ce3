package pivm.engine.observe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Reads the configurations of guests, with one call per guest. If a guest migrates while it is
 * being read, it is read from its new node.
 */
final class GuestConfigReader {

  /** Maximum number of attempts for a guest that keeps migrating. */
  private static final int MAX_ATTEMPTS = 3;

  /**
   * The number of consecutive failures after which a node is no longer queried. The limit exists
   * because each failed call can take half a minute.
   */
  private static final int NODE_FAILURES = 2;

  private final Proxmox proxmox;
  private final SortedMap<String, Node> nodes;
  private final SortedMap<String, HaResource> ha;
  private final boolean rawLines;
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  /**
   * @param rawLines true to read containers' raw LXC settings as well, which takes a second call
   */
  GuestConfigReader(
      Proxmox proxmox,
      SortedMap<String, Node> nodes,
      SortedMap<String, HaResource> ha,
      boolean rawLines) {
    this.proxmox = proxmox;
    this.nodes = nodes;
    this.ha = ha;
    this.rawLines = rawLines;
  }

  /** The result of reading one guest. */
  private sealed interface Outcome {
    record Observed(ObservedGuest guest) implements Outcome {}

    /** The guest isn't on the node that the resource list showed. */
    record Moved(ObservedGuest guest) implements Outcome {}

    record Hidden(ObservedGuest guest, String reason) implements Outcome {}
  }

  /**
   * Reads the requested guests into the map, and removes those that no longer exist.
   *
   * @param unknown receives the guests that could not be read
   */
  void read(
      List<ObservedGuest> wanted,
      SortedMap<Integer, ObservedGuest> guests,
      List<UnreadPart> unknown) {
    List<ObservedGuest> todo = wanted;
    for (int attempt = 1; !todo.isEmpty(); attempt++) {
      List<ObservedGuest> moved = new ArrayList<>();
      for (Outcome outcome : ParallelReads.map(todo, this::attempt)) {
        switch (outcome) {
          case Outcome.Observed(ObservedGuest guest) -> guests.put(guest.vmid(), guest);
          case Outcome.Moved(ObservedGuest guest) -> moved.add(guest);
          case Outcome.Hidden(ObservedGuest guest, String reason) -> {
            guests.put(guest.vmid(), guest);
            unknown.add(new UnreadPart(guest.asSubject(), reason, isOffline(guest.node())));
          }
        }
      }
      if (attempt == MAX_ATTEMPTS) {
        moved.forEach(
            guest -> unknown.add(new UnreadPart(guest.asSubject(), "it is being migrated")));
        return;
      }
      todo = moved.isEmpty() ? List.of() : relocate(moved, guests);
    }
  }

  /**
   * Fills in missing guest names. The cluster's resource list has no names for guests on nodes that
   * have not reported their status recently. Guests that can't be read stay unchanged.
   */
  void readNames(SortedMap<Integer, ObservedGuest> guests) {
    List<ObservedGuest> nameless =
        guests.values().stream()
            .filter(guest -> guest.name().isEmpty() && guest.config() == null)
            .toList();
    for (Outcome outcome : ParallelReads.map(nameless, this::attempt)) {
      if (outcome instanceof Outcome.Observed(ObservedGuest guest)) {
        guests.put(guest.vmid(), guest);
      }
    }
  }

  private List<ObservedGuest> relocate(
      List<ObservedGuest> lost, SortedMap<Integer, ObservedGuest> guests) {
    Map<Integer, ObservedGuest> now = new HashMap<>();
    for (Json.Obj row : proxmox.call(GuestLookup.LIST).objects()) {
      ObservedGuest guest = ResourceReading.guest(row, nodes, ha);
      if (guest != null) {
        now.put(guest.vmid(), guest);
      }
    }
    List<ObservedGuest> found = new ArrayList<>();
    for (ObservedGuest guest : lost) {
      ObservedGuest again = now.get(guest.vmid());
      if (again == null) {
        guests.remove(guest.vmid());
      } else {
        guests.put(again.vmid(), again);
        found.add(again);
      }
    }
    return found;
  }

  private Outcome attempt(ObservedGuest guest) {
    String obstacle = obstacle(guest.node());
    if (obstacle != null) {
      return new Outcome.Hidden(GuestFacts.withPower(guest, PowerState.UNKNOWN), obstacle);
    }
    try {
      var outcome = new Outcome.Observed(read(guest));
      failures.remove(guest.node());
      return outcome;
    } catch (ProxmoxException.NotFound moved) {
      return new Outcome.Moved(guest);
    } catch (ProxmoxException.NodeUnreachable unreachable) {
      failures.merge(guest.node(), 1, Integer::sum);
      return new Outcome.Hidden(
          GuestFacts.withPower(guest, PowerState.UNKNOWN),
          guest.node() + " is not responding: " + ClusterAnswers.reason(unreachable));
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      return new Outcome.Hidden(guest, ClusterAnswers.reason(refused));
    }
  }

  private boolean isOffline(String name) {
    Node node = nodes.get(name);
    return node != null && !node.online();
  }

  private @Nullable String obstacle(String name) {
    if (isOffline(name)) {
      return name + " is offline";
    }
    return failures.getOrDefault(name, 0) >= NODE_FAILURES ? name + " is not responding" : null;
  }

  private ObservedGuest read(ObservedGuest guest) {
    var location = GuestLocation.of(guest);
    ObservedGuest seen = GuestFacts.with(guest, config(proxmox, location, rawLines));
    if (guest.power() != PowerState.UNKNOWN) {
      return seen;
    }
    return GuestFacts.withStatus(
        seen, proxmox.call(ApiCall.get(location.path() + "/status/current")).asObject());
  }

  static GuestConfig config(Proxmox proxmox, GuestLocation location, boolean rawLines) {
    GuestConfig config =
        GuestConfig.ofPending(
            location.type(), proxmox.call(ApiCall.get(location.path() + "/pending")));
    return rawLines && location.type() == GuestType.LXC
        ? ConfigReading.withRawLines(config, proxmox.call(ApiCall.get(location.path() + "/config")))
        : config;
  }
}
