package pivm.engine.plan.observed;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.Sighting;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.EarlierObservation;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.TimeSource;

/** Collects what is read through a connection, until it is recorded. Thread-safe. */
public final class Readings {
  /** Sorts first, because a replaced guest's firewall must not be compared with the old one's. */
  private static final String GUESTS = "";

  private final SortedMap<String, BiConsumer<Sighting, Inventory>> parts = new TreeMap<>();
  private @Nullable Inventory inventory;
  private int configs;
  private Instant began = Instant.MAX;
  private Instant ended = Instant.MIN;

  record Taken(Sighting sighting, Inventory inventory, Instant began, Instant ended) {}

  /** Returns a connection that collects. A mere copy of the cluster's files may be of any age. */
  public static ClusterConnection through(ClusterConnection plain) {
    return !plain.hasApi() || plain.observer() instanceof RecordingObserver
        ? plain
        : plain.with(new RecordingObserver(plain.observer(), new Readings()));
  }

  public static Readings of(ClusterConnection connection) {
    return connection.observer() instanceof RecordingObserver own ? own.readings() : new Readings();
  }

  public static Instant now() {
    return TimeSource.system().now().truncatedTo(ChronoUnit.MILLIS);
  }

  /** Of several readings, the last one with the most configurations counts. */
  synchronized void guests(
      Instant start, ObservationRequest request, Inventory seen, boolean rawLines) {
    int read = request.everyConfig() ? Integer.MAX_VALUE : request.managed().size();
    if (read >= configs) {
      configs = read;
      inventory = seen;
      add(
          GUESTS,
          start,
          (sighting, own) ->
              sighting.guests(withoutReused(own, request.earlier()), request::wants, rawLines));
    }
  }

  @SuppressWarnings("ReferenceEquality") // an equal configuration may have been read again
  private static Inventory withoutReused(Inventory seen, @Nullable EarlierObservation earlier) {
    if (earlier == null) {
      return seen;
    }
    var guests = new TreeMap<>(seen.guests());
    earlier
        .inventory()
        .guests()
        .forEach((vmid, old) ->
            guests.computeIfPresent(
                vmid, (_, now) -> now.config() == old.config() ? now.withConfig(null) : now));
    return seen.withGuests(guests);
  }

  /** Returns a listener for a reader that begins now. */
  public CollectionReading.Listener objects() {
    Instant start = now();
    return (row, found, inFull) -> {
      if (!row.shape().needsShell()) {
        var copy = new FoundObjects(new TreeMap<>(found.objects()), new TreeMap<>(found.unread()));
        add(row.word(), start, (sighting, seen) -> sighting.objects(row, copy, inFull, seen));
      }
    };
  }

  /** Adds a network that was read after the guests. */
  public void network(String node, NodeNetwork network) {
    add(
        Address.NETWORK + "/" + node,
        now(),
        (sighting, seen) -> sighting.network(node, network, seen.rights()));
  }

  void firewalls(@Nullable FirewallState state) {
    if (state != null) {
      add(ObjectKey.FIREWALL, now(), (sighting, _) -> sighting.firewalls(state));
    }
  }

  synchronized void rights(AccessRights exact) {
    inventory = inventory == null ? null : inventory.withRights(exact);
  }

  private synchronized void add(String name, Instant start, BiConsumer<Sighting, Inventory> part) {
    parts.put(name, part);
    began = start.isBefore(began) ? start : began;
    ended = now();
  }

  /** Returns null if nothing was read, or only from a node that may be cut off from the others. */
  synchronized @Nullable Taken take() {
    Inventory seen = inventory;
    Taken taken = null;
    if (seen != null && isCurrent(seen)) {
      var sighting = new Sighting();
      parts.values().forEach(part -> part.accept(sighting, seen));
      taken = new Taken(sighting, seen, began, ended);
    }
    clear();
    return taken;
  }

  static boolean isCurrent(Inventory seen) {
    Boolean quorate = seen.cluster().quorate();
    long online = seen.onlineNodes().size();
    return quorate == null ? online * 2 > seen.nodes().size() : quorate && online > 0;
  }

  synchronized void clear() {
    parts.clear();
    inventory = null;
    configs = 0;
    began = Instant.MAX;
  }
}
