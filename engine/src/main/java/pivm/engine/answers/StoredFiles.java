package pivm.engine.answers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;

/**
 * The backups or images on all storages.
 *
 * @param unread the storages that may have more
 */
public record StoredFiles(List<Item> files, List<UnreadPart> unread) {
  /**
   * @param node empty on a shared storage
   * @param listedOn a node that can read it
   */
  public record Item(Storage.Volume volume, String node, String listedOn) {
    /** Returns the VMID that it belongs to; 0 for none. */
    public int owner() {
      return Objects.requireNonNullElse(volume.owner(), 0);
    }
  }

  /**
   * @param contents Proxmox's content types, such as {@code backup}
   */
  public static StoredFiles read(Observer observer, Inventory seen, Set<String> contents) {
    List<UnreadPart> unread = new ArrayList<>();
    var wanted = new TreeMap<String, SortedSet<String>>();
    places(seen, contents)
        .forEach(place ->
            wanted.computeIfAbsent(place.node(), _ -> new TreeSet<>()).add(place.storage().id()));
    List<Item> files = new ArrayList<>();
    for (StoragePlace place :
        places(observer.details(seen, PlanningNeeds.listed(wanted)), contents)) {
      String node = place.storage().shared() ? "" : place.node();
      var volumes = place.storage().volumes().get(place.node());
      if (volumes == null) {
        unread.add(
            new UnreadPart(
                place.storage().id() + (node.isEmpty() ? "" : " on " + node),
                "the storage can't be listed"));
      } else {
        volumes.values().stream()
            .filter(volume -> contents.contains(volume.content()))
            .forEach(volume -> files.add(new Item(volume, node, place.node())));
      }
    }
    seen.nodes().keySet().stream()
        .filter(node -> !seen.online(node))
        .forEach(
            node -> unread.add(new UnreadPart("the storages of " + node, "the node is offline")));
    return new StoredFiles(files, unread);
  }

  private static List<StoragePlace> places(Inventory seen, Set<String> contents) {
    return StoragePlace.of(seen).stream()
        .filter(place -> !Collections.disjoint(place.storage().content(), contents))
        .toList();
  }
}
