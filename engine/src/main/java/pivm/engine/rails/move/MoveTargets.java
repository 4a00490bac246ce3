package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.plan.OperationCalls;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.GuestDisk;
import pivm.proxmox.config.GuestConfig;

/**
 * Chooses nodes for guests that have to move, and tracks how much memory and disk space the guests
 * placed so far will use. Guests of one group, such as {@code web-1} and {@code web-2}, are kept
 * apart.
 */
public final class MoveTargets {
  /** The percentage of a storage that must remain free after disks are copied to it. */
  private static final int DISK_HEADROOM = 10;

  private final Inventory inventory;
  private final RailPolicy policy;
  private final GuestGroups groups;
  private final boolean haMaintenance;
  private final Map<String, Long> memory;
  private final Map<List<String>, Long> space = new HashMap<>();
  private final Map<Integer, String> taken = new HashMap<>();

  /**
   * @param haMaintenance true if HA knows that the node is out of service
   * @param promised memory not yet included in the inventory, in bytes by node
   */
  public MoveTargets(
      Inventory inventory,
      RailPolicy policy,
      GuestGroups groups,
      boolean haMaintenance,
      Map<String, Long> promised) {
    this.groups = groups;
    this.inventory = inventory;
    this.policy = policy;
    this.haMaintenance = haMaintenance;
    this.memory = new HashMap<>(promised);
  }

  /** The size of the disks that a migration copies, in bytes by storage. */
  public static SortedMap<String, Long> copied(ObservedGuest guest, Inventory inventory) {
    var copied = new TreeMap<String, Long>();
    for (GuestDisk disk : GuestDisk.of(guest)) {
      String id = disk.storage();
      Storage storage = id == null ? null : inventory.storage(id);
      Long size = disk.size();
      if (storage != null && !storage.shared() && size != null) {
        copied.merge(storage.id(), size, Long::sum);
      }
    }
    return copied;
  }

  /**
   * Chooses a node.
   *
   * @param preferred the node to take if it is suitable; null for none
   */
  public NodePlacement.Choice choose(ObservedGuest guest, @Nullable String preferred) {
    var nodes = new TreeMap<String, Node>();
    List<String> excluded = new ArrayList<>();
    for (Node node : inventory.nodes().values()) {
      if (!node.name().equals(guest.node())) {
        String exclusionReason = exclusionReason(guest, node.name());
        if (exclusionReason == null) {
          nodes.put(node.name(), node);
        } else {
          excluded.add(node.name() + " " + exclusionReason);
        }
      }
    }
    if (nodes.isEmpty()) {
      return new NodePlacement.NoneSuitable(
          excluded.isEmpty() ? "there is no other node" : String.join("; ", excluded));
    }
    Node first = preferred == null ? null : nodes.get(preferred);
    if (first != null
        && among(guest, new TreeMap<>(Map.of(first.name(), first)))
            instanceof NodePlacement.Chosen chosen) {
      return chosen;
    }
    NodePlacement.Choice choice = among(guest, nodes);
    if (choice instanceof NodePlacement.NoneSuitable(String reason)) {
      excluded.addFirst(reason);
      return new NodePlacement.NoneSuitable(String.join("; ", excluded));
    }
    return choice;
  }

  private NodePlacement.Choice among(ObservedGuest guest, SortedMap<String, Node> nodes) {
    return NodePlacement.choose(
        need(guest),
        inventory.withNodes(nodes),
        policy,
        new NodePlacement.Allocations(memory, siblings(guest)));
  }

  /** A stopped guest needs no memory. */
  private static NodePlacement.Requirements need(ObservedGuest guest) {
    NodePlacement.Requirements requirements = GuestMovability.need(guest);
    return guest.power() == PowerState.STOPPED
        ? new NodePlacement.Requirements(
            0, requirements.storages(), requirements.bridges(), requirements.volumes())
        : requirements;
  }

  /** Records a guest's resource usage on its new node. */
  public void take(ObservedGuest guest, String target) {
    taken.put(guest.vmid(), target);
    memory.merge(target, need(guest).memory(), Long::sum);
    copied(guest, inventory)
        .forEach((storage, size) -> space.merge(List.of(target, storage), size, Long::sum));
  }

  /** The number of other running guests of the same group, by node. */
  private Map<String, Integer> siblings(ObservedGuest guest) {
    var counts = new HashMap<String, Integer>();
    for (int vmid : groups.others(guest.vmid())) {
      ObservedGuest other = inventory.guest(vmid);
      if (other != null && other.running()) {
        counts.merge(node(other), 1, Integer::sum);
      }
    }
    return counts;
  }

  private String node(ObservedGuest guest) {
    return taken.getOrDefault(guest.vmid(), guest.node());
  }

  /**
   * Returns the reason, other than memory, why a node can't take the guest; null if there is none.
   */
  private @Nullable String exclusionReason(ObservedGuest guest, String target) {
    if (!inventory.online(target)) {
      return "is offline";
    }
    GuestConfig config = guest.config();
    if (config != null) {
      var found =
          MigrationObstacles.obstacles(
              guest, config, guest.power() != PowerState.STOPPED, target, inventory);
      if (!found.isEmpty()) {
        return "can't take it: " + found.getFirst().why();
      }
    }
    String rule = guest.byHa() ? ruleAgainst(guest, target) : null;
    return rule == null ? spaceShortage(guest, target) : "is ruled out by the HA rule " + rule;
  }

  private @Nullable String spaceShortage(ObservedGuest guest, String target) {
    for (var disks : copied(guest, inventory).entrySet()) {
      Storage storage = inventory.storage(disks.getKey());
      Storage.Use use = storage == null ? null : storage.use().get(target);
      Long total = use == null ? null : use.total();
      Long available = use == null ? null : use.available();
      if (total != null && available != null) {
        long free = available - space.getOrDefault(List.of(target, disks.getKey()), 0L);
        if (free - disks.getValue() < total / 100 * DISK_HEADROOM) {
          return "would leave less than " + DISK_HEADROOM + " % of " + disks.getKey() + " free";
        }
      }
    }
    return null;
  }

  /**
   * HA won't move a guest to a node that is excluded by a strict rule or a negative affinity rule.
   * Outside of maintenance mode, HA also moves a guest back to a node with a higher priority
   * (pve-ha-manager, src/PVE/HA/Manager.pm {@code select_service_node}).
   */
  private @Nullable String ruleAgainst(ObservedGuest guest, String target) {
    String service = OperationCalls.serviceId(guest.type(), guest.vmid());
    HaResource ha = guest.ha();
    boolean returns = !haMaintenance && ha != null && !Boolean.FALSE.equals(ha.failback());
    for (var named : inventory.cluster().haRules().entrySet()) {
      HaRule rule = named.getValue();
      if (!rule.enabled() || !rule.services().contains(service)) {
        continue;
      }
      int targetPriority = rule.nodes().getOrDefault(target, -1);
      boolean against =
          rule.type().equals(HaRule.NODE_AFFINITY)
              ? (rule.strict() && targetPriority < 0)
                  || (returns && targetPriority < rule.nodes().getOrDefault(guest.node(), -1))
              : rule.apart() && hosts(target, rule);
      if (against) {
        return named.getKey();
      }
    }
    return null;
  }

  private boolean hosts(String target, HaRule rule) {
    return inventory.guests().values().stream()
        .filter(other -> other.byHa() && node(other).equals(target))
        .anyMatch(other ->
            rule.services().contains(OperationCalls.serviceId(other.type(), other.vmid())));
  }
}
