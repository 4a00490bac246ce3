package pivm.engine.answers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;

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
   * Asks for backups by VMID, the newest first.
   *
   * @param vmids empty for all, including those of guests that no longer exist
   */
  public record Backups(Set<Integer> vmids) implements Query<StoredFiles> {
    @Override
    public StoredFiles answer(ClusterSession cluster, Visibility viewer) {
      Inventory seen = InventoryQuery.OUTLINE.answer(cluster, viewer);
      StoredFiles stored = read(cluster.connection().observer(), seen, Set.of("backup"));
      return new StoredFiles(
          stored.files.stream()
              .filter(one -> vmids.isEmpty() || vmids.contains(one.owner()))
              .filter(one -> viewer.seesBackup(one.owner(), one.volume().id()))
              .sorted(
                  Comparator.comparingInt(Item::owner)
                      .thenComparingLong(one -> -one.volume().created()))
              .toList(),
          Stream.concat(stored.unread.stream(), hidden(seen)).toList());
    }

    /** Proxmox silently leaves out the backups that a token may not restore. */
    private Stream<UnreadPart> hidden(Inventory seen) {
      AccessRights rights = seen.rights();
      boolean guests =
          vmids.isEmpty()
              ? rights.has("/vms", "VM.Backup")
              : vmids.stream().allMatch(vmid -> rights.has("/vms/" + vmid, "VM.Backup"));
      return seen.storages().values().stream()
          .filter(BackupStatus::holdsBackups)
          .map(Storage::id)
          .filter(id ->
              !rights.has("/storage/" + id, "Datastore.Allocate")
                  && !(guests && rights.has("/storage/" + id, "Datastore.AllocateSpace")))
          .map(id ->
              new UnreadPart(
                  id,
                  "Proxmox only lists backups for a token with VM.Backup and Datastore.AllocateSpace"));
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
