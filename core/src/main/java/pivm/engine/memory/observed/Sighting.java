package pivm.engine.memory.observed;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.kinds.collection.ObjectScope;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.proxmox.config.GuestConfig;

/** What one reading has seen of a cluster. Its values still have their secrets. */
public final class Sighting {
  /** While a guest has one of these locks, its configuration is half written. */
  private static final Set<String> REWRITING =
      Set.of("create", "clone", "rollback", "migrate", "destroyed");

  private final List<Seen> objects = new ArrayList<>();
  private final SortedMap<String, Boolean> lists = new TreeMap<>();

  /**
   * @param parts empty if it is only known to exist
   */
  public record Seen(ObjectKey key, String name, Map<ObjectPart, Map<String, String>> parts) {}

  public List<Seen> objects() {
    return objects;
  }

  /**
   * Returns the {@linkplain ObjectKey#list lists} that were read, with true for the complete ones.
   */
  public SortedMap<String, Boolean> lists() {
    return lists;
  }

  /**
   * @param exactPower selects the guests whose power isn't just that of Proxmox's lagging list
   * @param rawLines true if the configurations include containers' raw lines
   */
  public Sighting guests(Inventory seen, IntPredicate exactPower, boolean rawLines) {
    boolean complete = seen.rights().seesAllGuests();
    boolean pools = seen.rights().hasBelow("/pool", "Pool.Audit");
    for (ObservedGuest guest : seen.guests().values()) {
      var parts = new EnumMap<ObjectPart, Map<String, String>>(ObjectPart.class);
      objects.add(new Seen(ObjectKey.guest(guest.vmid()), guest.subject(), parts));
      if (guest.lock() != null && REWRITING.contains(guest.lock())) {
        complete &= !guest.isBeingCreated();
        continue;
      }
      if (guest.rehearsalCopy()) {
        continue;
      }
      parts.put(ObjectPart.MAIN, only("type", guest.type().apiName()));
      parts.put(ObjectPart.NODE, only("node", guest.node()));
      if (pools || guest.pool() != null) {
        parts.put(ObjectPart.POOL, only("pool", guest.pool()));
      }
      if (seen.cluster().ha().isKnown()) {
        parts.put(ObjectPart.HA, guest.ha() == null ? Map.of() : ha(guest));
      }
      GuestConfig config = guest.config();
      if (config != null) {
        parts.put(ObjectPart.CONFIG, config.nextValues());
        if (rawLines) {
          parts.put(ObjectPart.DETAILS, only(GuestConfig.RAW, config.value(GuestConfig.RAW)));
        }
        // A backup may stop a guest, and starts it again.
        if (guest.power() != PowerState.UNKNOWN
            && !"backup".equals(guest.lock())
            && exactPower.test(guest.vmid())) {
          parts.put(ObjectPart.POWER, only("power", guest.value("power")));
        }
      }
    }
    lists.put(Address.GUESTS, complete);
    return this;
  }

  private static Map<String, String> only(String field, @Nullable String value) {
    return value == null ? Map.of() : Map.of(field, value);
  }

  private static Map<String, String> ha(ObservedGuest guest) {
    var values = new TreeMap<String, String>();
    for (String key :
        List.of("state", "failback", "max_restart", "max_relocate", "auto-rebalance")) {
      values.putAll(only("ha." + key, guest.value("ha." + key)));
    }
    return values;
  }

  /**
   * @param inFull selects the objects whose details were read
   */
  public Sighting objects(
      ClusterCollection row, FoundObjects found, Predicate<String> inFull, Inventory seen) {
    AccessRights rights = seen.rights();
    // Proxmox shortens the list of a pool's storages too.
    boolean details =
        !row.detailFields().isEmpty() && rights.hasBelow("/storage", "Datastore.Audit");
    found
        .objects()
        .forEach((id, object) -> {
          var parts = new EnumMap<ObjectPart, Map<String, String>>(ObjectPart.class);
          if (row.rules().isOwn(id)) {
            return;
          }
          objects.add(new Seen(new ObjectKey(row.word(), id), row.subject(id), parts));
          if (row.toSee(id).holds(rights)) {
            SortedMap<String, String> values = row.values(object);
            if (details && inFull.test(id)) {
              var own = new TreeMap<>(values);
              own.keySet().retainAll(row.detailFields());
              parts.put(ObjectPart.DETAILS, own);
            }
            values.keySet().removeAll(row.detailFields());
            parts.put(ObjectPart.MAIN, values);
          }
        });
    if (row.scope() instanceof ObjectScope.EachNode) {
      seen.nodes().keySet().stream()
          .filter(node -> !found.unread().containsKey(node))
          .forEach(node -> lists.put(row.word() + "/" + node, row.toSee(node).holds(rights)));
    } else if (found.unread().isEmpty()) {
      RequiredPrivileges all = row.toSee();
      boolean filtered =
          !all.paths().equals(row.toSee("any").paths())
              || all.paths().getFirst().startsWith("/sdn");
      lists.put(row.word(), filtered ? holdsBelow(all, rights) : all.holds(rights));
    }
    return this;
  }

  private static boolean holdsBelow(RequiredPrivileges needed, AccessRights rights) {
    return needed.privileges().stream()
        .anyMatch(one -> rights.hasBelow(needed.paths().getFirst(), one));
  }

  /** Adds the firewalls that were read whole. */
  public Sighting firewalls(FirewallState state) {
    var whole = new TreeMap<ObjectKey, FirewallConfig>();
    state
        .configs()
        .forEach((owner, config) -> {
          if (!state.partial().contains(owner)) {
            whole.put(ObjectKey.of(owner), config);
          }
        });
    whole.forEach((key, config) -> {
      var values = new TreeMap<String, String>();
      for (String part : FirewallParts.of(config)) {
        if (!part.equals(FirewallParts.RULES) || !config.rules().isEmpty()) {
          values.put(
              part,
              String.join(
                  "\n",
                  FirewallFile.lines(
                      FirewallParts.taking(FirewallConfig.EMPTY, config, Set.of(part)))));
        }
      }
      objects.add(new Seen(key, key.subject().text(), Map.of(ObjectPart.MAIN, values)));
    });
    return this;
  }

  /** Adds nothing while changes are pending, because Proxmox then hides the active network. */
  public Sighting network(String node, NodeNetwork network, AccessRights rights) {
    if (network.pending() == null) {
      network
          .interfaces()
          .forEach((name, one) -> {
            var key = ObjectKey.of(Address.network(node, name));
            var values = new TreeMap<>(one.settings());
            values.put("type", one.type());
            objects.add(new Seen(key, key.subject().text(), Map.of(ObjectPart.MAIN, values)));
          });
      lists.put(Address.NETWORK + "/" + node, holdsBelow(ObjectKey.toSeeBridge(""), rights));
    }
    return this;
  }
}
