package pivm.engine.observe;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;

/**
 * Lists the backups on a backup server. The server reads a file for each backup that it lists, so
 * it is asked once for all nodes, and only about the guests of interest if those are few.
 */
record BackupServerReading(Proxmox proxmox, Inventory inventory, List<UnreadPart> unknown) {
  private static final int MOST_GUESTS = 20;

  /** Returns the storage with the backups that are needed from it, as far as they can be read. */
  Storage of(Storage storage, PlanningNeeds needs) {
    List<String> nodes =
        needs.volumes().keySet().stream()
            .filter(node ->
                inventory.online(node)
                    && needs.volumes().getOrDefault(node, new TreeSet<>()).contains(storage.id()))
            .toList();
    if (nodes.isEmpty()) {
      return storage;
    }
    String node = nodes.stream().filter(storage::usableOn).findFirst().orElse(nodes.getFirst());
    ApiCall all = ApiCall.get("/nodes/" + node + "/storage/" + storage.id() + "/content");
    boolean listed = !storage.volumes().isEmpty();
    var owners = new TreeSet<>(needs.owners());
    owners.addAll(Objects.requireNonNullElse(storage.owners(), Set.of()));
    boolean some =
        !needs.owners().isEmpty()
            && owners.size() <= MOST_GUESTS
            && (!listed || storage.owners() != null);
    var volumes = new TreeMap<String, Storage.Volume>();
    for (ApiCall call :
        some ? owners.stream().map(vmid -> all.with("vmid", vmid)).toList() : List.of(all)) {
      SortedMap<String, Storage.Volume> read =
          ClusterAnswers.tolerate(
              proxmox,
              call,
              "storage " + storage.id() + " on " + node,
              unknown,
              InventoryDetails::volumes);
      if (read == null) {
        return storage;
      }
      volumes.putAll(read);
    }
    var byNode = new TreeMap<>(storage.volumes());
    nodes.forEach(one -> byNode.put(one, volumes));
    byNode.replaceAll((_, _) -> volumes);
    return storage.withVolumes(byNode, some ? owners : null);
  }
}
