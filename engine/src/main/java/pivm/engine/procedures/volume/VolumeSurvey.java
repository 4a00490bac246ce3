package pivm.engine.procedures.volume;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;

/** Reads some volumes, and everything that may use them. */
public final class VolumeSurvey {
  private static final Set<String> GUEST_ENDS = Set.of("qmdestroy", "vzdestroy");

  private final Proxmox proxmox;
  private final Inventory inventory;
  private final Supplier<Inventory> listAgain;
  private @Nullable Inventory relisted;
  private final Map<String, List<Upid>> tasks = new TreeMap<>();
  private final List<String> withoutTasks = new ArrayList<>();
  private final Map<Integer, Long> destroyed = new HashMap<>();

  /**
   * A volume where it is listed.
   *
   * @param node for a shared storage, any node that has it
   */
  record Found(Storage storage, String node, Storage.Volume volume) {
    VolumeName name() {
      return new VolumeName(volume.id(), storage.shared() ? "" : node);
    }
  }

  /**
   * The tasks and configurations are read last, so that a disk that is being created doesn't look
   * orphaned.
   */
  public VolumeSurvey(Proxmox proxmox, Observer observer, List<VolumeName> names) {
    this(
        proxmox,
        observer,
        (storage, seen) -> names.stream().anyMatch(name -> concerns(name, storage, seen)),
        new TreeSet<>(names.stream().map(VolumeName::owner).toList()),
        !names.stream().allMatch(VolumeName::isBackup));
  }

  /** Reads all volumes of all storages. */
  public static VolumeSurvey ofAll(Proxmox proxmox, Observer observer) {
    return new VolumeSurvey(proxmox, observer, (_, _) -> true, new TreeSet<>(), true);
  }

  private VolumeSurvey(
      Proxmox proxmox,
      Observer observer,
      BiPredicate<Storage, Inventory> wanted,
      SortedSet<Integer> owners,
      boolean withUses) {
    this.proxmox = proxmox;
    Inventory first = observer.outline();
    var places = new TreeMap<String, SortedSet<String>>();
    for (StoragePlace place : StoragePlace.of(first)) {
      if (wanted.test(place.storage(), first)) {
        places.computeIfAbsent(place.node(), _ -> new TreeSet<>()).add(place.storage().id());
      }
    }
    PlanningNeeds lists =
        PlanningNeeds.listed(places).ofGuests(owners.contains(0) ? new TreeSet<>() : owners);
    Inventory listed = observer.details(first, lists);
    this.listAgain = () -> observer.details(first, lists);
    first.onlineNodes().forEach(node -> readTasks(node, first));
    if (!withUses) {
      this.inventory = listed;
    } else {
      Inventory again = observer.outline();
      this.inventory = observer.withUses(listed.withGuests(again.guests()));
    }
  }

  /** A backup is compared with the guest's other backups, and a disk with its possible aliases. */
  private static boolean concerns(VolumeName name, Storage storage, Inventory seen) {
    Storage own = seen.storage(name.storage());
    return own != null
        && (storage.id().equals(own.id())
            || (name.isBackup()
                ? storage.content().contains("backup")
                : storage.family().equals(own.family())));
  }

  /** Without Sys.Audit, Proxmox only lists the caller's own tasks. */
  private void readTasks(String node, Inventory seen) {
    if (!seen.rights().has("/nodes/" + node, "Sys.Audit")) {
      withoutTasks.add(node + " (Sys.Audit is missing)");
      return;
    }
    try {
      tasks.put(node, TaskQuery.active(node).limit(1000).running(proxmox));
    } catch (ProxmoxException unread) {
      unread.rethrowIfGeneral();
      withoutTasks.add(node);
    }
  }

  public Inventory inventory() {
    return inventory;
  }

  /** Returns the nodes whose running tasks are unknown. */
  List<String> withoutTasks() {
    return withoutTasks;
  }

  /** Says which running task may use something; null if none does. */
  @Nullable String busy(Predicate<Upid> which) {
    if (!withoutTasks.isEmpty()) {
      return "PIVM can't see the running tasks of "
          + SpelledNumbers.list(withoutTasks)
          + ", which may use it";
    }
    for (var ofNode : tasks.entrySet()) {
      for (Upid task : ofNode.getValue()) {
        if (which.test(task)) {
          return "the task %s on %s may be using it; try again when that task has ended"
              .formatted(task.type(), ofNode.getKey());
        }
      }
    }
    return null;
  }

  /**
   * True if a node's task history shows that this cluster had a guest with this VMID.
   *
   * @param since the time of a volume, which that guest can't have left if it was destroyed earlier
   */
  boolean wasDestroyedHere(int vmid, long since) {
    return since
        <= destroyed.computeIfAbsent(
            vmid,
            _ ->
                tasks.keySet().stream()
                    .flatMap(node -> TaskQuery.ended(node).guest(vmid).read(proxmox).stream())
                    .filter(task ->
                        GUEST_ENDS.contains(task.upid().type())
                            && task.upid().id().equals(Integer.toString(vmid)))
                    .flatMap(task -> Stream.ofNullable(task.endTime()))
                    .mapToLong(Instant::getEpochSecond)
                    .max()
                    .orElse(-1));
  }

  /** True if a node's task history shows that a guest was destroyed there, or has moved away. */
  boolean hasLeft(int vmid, String node) {
    return tasks.containsKey(node)
        && TaskQuery.ended(node).guest(vmid).limit(1000).read(proxmox).stream()
            .map(task -> task.upid().type())
            .anyMatch(type -> GUEST_ENDS.contains(type) || type.endsWith("migrate"));
  }

  /**
   * True if any node's task history shows that a guest was restored, started, moved or opened since
   * a time. Backups don't count.
   */
  boolean wasUsedSince(int vmid, Instant time) {
    return tasks.keySet().stream()
        .flatMap(
            node -> TaskQuery.all(node).guest(vmid).since(time).limit(1000).read(proxmox).stream())
        .anyMatch(task -> !task.upid().type().equals("vzdump"));
  }

  /**
   * Returns a volume as a node lists it; null if it doesn't.
   *
   * @param later true for a second listing, which is made after the first has ended
   */
  Storage.@Nullable Volume listed(String storage, String node, String volume, boolean later) {
    if (later && relisted == null) {
      relisted = listAgain.get();
    }
    Storage one = (later ? Objects.requireNonNull(relisted) : inventory).storage(storage);
    String place = one == null ? null : one.listedOn(node);
    return one == null || place == null
        ? null
        : Objects.requireNonNull(one.volumes().get(place)).get(volume);
  }

  /** Returns the places that have a volume. */
  List<Found> find(VolumeName name) {
    return all(storage -> storage.id().equals(name.storage())).stream()
        .filter(one -> one.volume().id().equals(name.id()) && isAt(name, one.storage(), one.node()))
        .toList();
  }

  /** True if the volume isn't there, although its storage could be listed. */
  public boolean lacks(VolumeName name) {
    return inventory.storage(name.storage()) != null
        && find(name).isEmpty()
        && unlisted(name).isEmpty();
  }

  private static boolean isAt(VolumeName name, Storage storage, String node) {
    return name.node().isEmpty() || storage.shared() || name.node().equals(node);
  }

  List<Found> all(Predicate<Storage> which) {
    List<Found> found = new ArrayList<>();
    for (Storage storage : inventory.storages().values().stream().filter(which).toList()) {
      storage
          .volumes()
          .forEach((node, volumes) ->
              volumes.values().forEach(one -> found.add(new Found(storage, node, one))));
    }
    return found;
  }

  /** Returns the nodes that may have a volume, but whose storage couldn't be listed. */
  List<String> unlisted(VolumeName name) {
    Storage storage = Objects.requireNonNull(inventory.storage(name.storage()));
    return inventory.nodes().keySet().stream()
        .filter(node ->
            storage.onNode(node) && isAt(name, storage, node) && storage.listedOn(node) == null)
        .toList();
  }

  /** True if each storage for backups was listed, and shows this guest's to this login. */
  boolean hasAllBackups(int vmid) {
    return inventory.storages().values().stream()
        .filter(BackupStatus::holdsBackups)
        .allMatch(
            one -> unlisted(one).isEmpty() && inventory.rights().listsBackup(vmid, one.id() + ":"));
  }

  private List<String> unlisted(Storage storage) {
    return unlisted(new VolumeName(storage.id() + ":", ""));
  }

  /** Describes what is missing from the listings of some storages. */
  List<String> gaps(Predicate<Storage> which) {
    List<String> gaps = new ArrayList<>();
    inventory.nodes().keySet().stream()
        .filter(node -> !inventory.online(node))
        .forEach(node -> gaps.add(node + " and its guests, since it is offline"));
    for (Storage storage : inventory.storages().values().stream().filter(which).toList()) {
      List<String> nodes = unlisted(storage).stream().filter(inventory::online).toList();
      if (!nodes.isEmpty()) {
        gaps.add(storage.id() + ", which can't be listed on " + SpelledNumbers.list(nodes));
      }
    }
    AccessRights rights = inventory.rights();
    if (!rights.has("/vms", "VM.Audit")) {
      gaps.add("the guests that this login can't see; it needs VM.Audit on /vms");
    }
    // Proxmox omits other volumes silently (pve-storage, Storage.pm check_volume_access).
    if (!rights.has("/storage", "Datastore.Allocate")
        && !(rights.has("/storage", "Datastore.Audit") && rights.has("/vms", "VM.Config.Disk"))) {
      gaps.add(
          "the disks that this login can't list; it needs Datastore.Audit on /storage and VM.Config.Disk on /vms");
    }
    return gaps;
  }

  /** Says which backup needs one of PIVM's snippets; null for none, and for other volumes. */
  @Nullable String backupNeeding(VolumeName name) {
    return FileRole.ownName(name.id()) == null
        ? null
        : new SnippetBackups(proxmox, inventory).needing(name.id());
  }
}
