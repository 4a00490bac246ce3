package pivm.engine.model.inventory;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import pivm.engine.model.backup.GuestJobs;

/** Finds the storages that don't work on an online node, although guests there need them. */
final class InactiveStorages {
  private InactiveStorages() {}

  /** Adds the configurations of the guests that may use such a storage. */
  private static Inventory withUsers(Inventory inventory, UnaryOperator<Inventory> withConfigs) {
    var unread = new TreeMap<Integer, ObservedGuest>();
    unread(inventory).forEach(guest -> unread.put(guest.vmid(), guest));
    if (unread.isEmpty()) {
      return inventory;
    }
    Inventory read = withConfigs.apply(inventory.withGuests(unread));
    var all = new TreeMap<>(inventory.guests());
    unread.forEach((vmid, guest) -> all.put(vmid, read.guests().getOrDefault(vmid, guest)));
    return inventory.withGuests(all);
  }

  private static List<ObservedGuest> unread(Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> guest.config() == null && !guest.template())
        .filter(guest ->
            inventory.storages().values().stream()
                .anyMatch(storage ->
                    isInactive(storage, guest.node(), inventory) && storage.holdsGuests()))
        .toList();
  }

  private static boolean isInactive(Storage storage, String node, Inventory inventory) {
    return inventory.online(node) && storage.onNode(node) && !storage.usableOn(node);
  }

  /** A shared storage has one risk for all nodes. */
  static List<ClusterHealth.Risk> risks(Inventory seen, UnaryOperator<Inventory> withConfigs) {
    Inventory inventory = withUsers(seen, withConfigs);
    List<ClusterHealth.Risk> risks = new ArrayList<>();
    for (Storage storage : inventory.storages().values()) {
      List<String> nodes =
          inventory.nodes().keySet().stream()
              .filter(node -> isInactive(storage, node, inventory))
              .toList();
      if (storage.shared()) {
        add(storage, nodes, inventory, risks);
      } else {
        nodes.forEach(node -> add(storage, List.of(node), inventory, risks));
      }
    }
    return risks;
  }

  private static boolean hasDiskOn(Storage storage, ObservedGuest guest) {
    return GuestDisk.of(guest).stream().anyMatch(disk -> storage.id().equals(disk.storage()));
  }

  private static void add(
      Storage storage, List<String> nodes, Inventory inventory, List<ClusterHealth.Risk> risks) {
    List<ObservedGuest> guests =
        inventory.guests().values().stream().filter(guest -> nodes.contains(guest.node())).toList();
    List<String> uses = new ArrayList<>();
    if (guests.stream().anyMatch(guest -> hasDiskOn(storage, guest))) {
      uses.add("it holds guests' disks");
    }
    if (guests.stream()
        .anyMatch(guest -> GuestJobs.of(inventory, guest).targets().containsKey(storage.id()))) {
      uses.add("a backup job writes to it");
    }
    if (!uses.isEmpty()) {
      risks.add(
          new ClusterHealth.Risk(
              ClusterHealth.subject(storage, nodes.getFirst()),
              storage.shared() ? null : nodes.getFirst(),
              ClusterHealth.Cause.STORAGE_INACTIVE,
              null,
              "inactive"
                  + (storage.shared() ? " on " + String.join(", ", nodes) : "")
                  + ", but "
                  + String.join(" and ", uses)
                  + "; see pvesm status on "
                  + nodes.getFirst()));
    }
  }
}
