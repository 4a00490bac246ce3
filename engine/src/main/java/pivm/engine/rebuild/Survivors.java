package pivm.engine.rebuild;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.observe.SavedConfig;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.rails.backup.BackupNotes;
import pivm.engine.rails.rebuild.GuestSource;
import pivm.engine.rails.restore.UsableBackups;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/** The disks and backups of lost guests, as the new cluster sees them. */
final class Survivors {
  private final ClusterManager manager;
  private final RebuildChoices choices;
  private final Inventory inventory;
  private final Set<String> backupStorages = new TreeSet<>();
  private final Map<Integer, List<Storage.Volume>> backups = new TreeMap<>();

  private final Map<String, Boolean> hidden = new HashMap<>();

  /**
   * @param expected the former storages for backups, which the cluster may still lack
   */
  Survivors(
      ClusterManager manager,
      RebuildChoices choices,
      SortedSet<Integer> vmids,
      Set<String> expected) {
    this.manager = manager;
    this.choices = choices;
    Observer observer = manager.context().observer();
    Inventory seen = observer.observe(vmids);
    inventory = observer.details(seen, allStorages(seen));
    backupStorages.addAll(expected);
    for (Storage storage : inventory.storages().values()) {
      if (storage.enabled() && storage.allows("backup")) {
        backupStorages.add(storage.id());
      }
      storage.volumes().values().stream()
          .flatMap(held -> held.values().stream())
          .distinct()
          .filter(one -> one.content().equals("backup") && one.owner() != null)
          .forEach(one ->
              backups
                  .computeIfAbsent(Objects.requireNonNull(one.owner()), _ -> new ArrayList<>())
                  .add(one));
    }
    backupStorages.removeAll(choices.storages().keySet());
  }

  private static PlanningNeeds allStorages(Inventory seen) {
    return PlanningNeeds.listed(seen.storagesOn(seen.onlineNodes()));
  }

  Inventory inventory() {
    return inventory;
  }

  Set<Integer> owners() {
    return backups.keySet();
  }

  List<Storage.Volume> backups(int vmid) {
    return backups.getOrDefault(vmid, List.of());
  }

  /** Returns the storages for backups that can't be listed. */
  List<String> unlisted() {
    return backupStorages.stream()
        .filter(
            id -> inventory.nodes().keySet().stream().allMatch(node -> content(id, node) == null))
        .toList();
  }

  /** Returns a sentence for each storage that may have further backups. */
  List<String> unread() {
    var why = new TreeMap<String, String>();
    unlisted().forEach(id -> why.put(id, "the backups on " + id + " can't be listed"));
    inventory.storages().values().stream()
        .filter(Storage::hidesBackups)
        .map(Storage::id)
        .forEach(id ->
            why.put(
                id, id + " is disabled, and may have backups: pvesm set " + id + " --disable 0"));
    return List.copyOf(why.values());
  }

  /** Returns null if the node can't list the storage. */
  private @Nullable Map<String, Storage.Volume> content(@Nullable String id, String node) {
    Storage storage = inventory.storage(id);
    String listed = storage == null || !storage.usableOn(node) ? null : storage.listedOn(node);
    return storage == null || listed == null ? null : storage.volumes().get(listed);
  }

  GuestSource.Survival survival(String volume, String node) {
    String storage = volume.split(":", 2)[0];
    Map<String, Storage.Volume> held =
        choices.storages().containsKey(storage) ? Map.of() : content(storage, node);
    return held == null
        ? GuestSource.Survival.UNKNOWN
        : held.containsKey(volume) || isHidden(storage, volume, node)
            ? GuestSource.Survival.SURVIVES
            : GuestSource.Survival.LOST;
  }

  /**
   * Proxmox takes a volume without a guest for a VM's, so a storage that is only for containers
   * doesn't list it (pve-storage, Plugin.pm list_volumes).
   */
  private boolean isHidden(String id, String volume, String node) {
    Storage storage = inventory.storage(id);
    return storage != null
        && !choices.storages().containsKey(id)
        && storage.allows("rootdir")
        && !storage.allows("images")
        && hidden.computeIfAbsent(
            "/nodes/" + node + "/storage/" + id + "/content/" + volume, this::exists);
  }

  /**
   * A disk that is taken for lost is restored from an older backup, so a failed read must not pass
   * for that. Each type of storage words a missing volume differently.
   */
  private boolean exists(String path) {
    return switch (Reading.lookUp(
        () -> manager.context().proxmox().call(ApiCall.get(path)).asObject().has("size"),
        refused ->
            !(refused instanceof ProxmoxException.Forbidden)
                && !(refused instanceof ProxmoxException.NodeUnreachable)
                && !String.valueOf(refused.getMessage()).matches("(?is).*time(d )?out.*"))) {
      case Reading.Known<Optional<Boolean>>(var found) -> found.orElse(false);
      case Reading.Unreadable<Optional<Boolean>>(String reason, _) ->
          throw new PivmException(
              ExitCode.FAILED,
              "It isn't known whether a disk has survived, because "
                  + path
                  + " can't be read: "
                  + reason
                  + ". To try again: pivm rebuild");
    };
  }

  /** Returns the other nodes that have a volume which the guest's own node lacks. */
  List<String> replicas(GuestConfig config, String home) {
    List<String> lost =
        GuestSource.volumes(config).stream()
            .map(GuestDisk::volume)
            .filter(id -> survival(id, home) != GuestSource.Survival.SURVIVES)
            .toList();
    return inventory.nodes().keySet().stream()
        .filter(node ->
            lost.stream().anyMatch(id -> survival(id, node) == GuestSource.Survival.SURVIVES))
        .toList();
  }

  /** Returns the disks with a guest's VMID that a node sees. */
  List<String> disks(int vmid, String node) {
    return inventory.storages().keySet().stream()
        .flatMap(id -> Stream.ofNullable(content(id, node)))
        .flatMap(held -> held.values().stream())
        .filter(one -> one.isDiskOf(vmid))
        .map(Storage.Volume::id)
        .toList();
  }

  /** Returns a note for each of those disks that a configuration doesn't name. */
  List<String> unattached(int vmid, String node, String config) {
    List<String> named = List.of(config.split("[\\s,=]+"));
    return disks(vmid, node).stream()
        .filter(id -> !named.contains(id))
        .map(id -> id + " isn't attached, and may be newer than its configuration")
        .toList();
  }

  /** True if a guest has a usable backup that is newer than the one that it came from. */
  boolean hasNewerBackup(LostGuest guest) {
    List<Storage.Volume> own = backups(guest.vmid());
    return own.stream()
        .filter(one -> one.id().equals(guest.source()))
        .anyMatch(used ->
            own.stream()
                .anyMatch(one ->
                    one.usableBackup()
                        && one.created() > used.created()
                        && BackupNotes.parse(one.notes()) == null));
  }

  /** Returns a node that can read a backup; the preferred one if it can. */
  String reader(String backup, String preferred) {
    return Stream.concat(Stream.of(preferred), inventory.nodes().keySet().stream())
        .filter(node -> survival(backup, node) == GuestSource.Survival.SURVIVES)
        .findFirst()
        .orElse(preferred);
  }

  /**
   * @param unread receives the storages of its disks that can't be listed
   */
  GuestSource source(LostGuest guest, @Nullable GuestConfig last, String node, Set<String> unread) {
    String chosen = choices.backup(guest.vmid());
    List<Storage.Volume> own =
        backups(guest.vmid()).stream()
            .filter(one -> chosen == null || chosen.equals(one.id()))
            .toList();
    if (chosen != null && own.isEmpty()) {
      return new GuestSource.Nothing("there is no backup " + chosen);
    }
    // A restore that broke off can leave half-written volumes under the former names.
    boolean restores = chosen != null || guest.hasTriedBackup();
    return GuestSource.choose(
        guest.type(),
        last,
        new GuestSource.Remains() {
          @Override
          public GuestSource.Survival disk(GuestDisk disk) {
            GuestSource.Survival found =
                restores ? GuestSource.Survival.LOST : survival(disk.volume(), node);
            if (found == GuestSource.Survival.UNKNOWN) {
              unread.add(String.valueOf(disk.storage()));
            }
            return found;
          }

          @Override
          public List<Storage.Volume> backups() {
            return own;
          }

          @Override
          public @Nullable String unlisted() {
            List<String> reasons = unread();
            return reasons.isEmpty() ? null : String.join("; ", reasons);
          }

          @Override
          public @Nullable GuestConfig saved(Storage.Volume backup) {
            return SavedConfig.in(
                manager.context().proxmox(), backup.id(), guest.type(), reader(backup.id(), node));
          }
        });
  }

  /**
   * Returns the configuration in the backup that a guest was restored from, or else in its newest;
   * null if it can't be read.
   */
  @Nullable GuestConfig saved(LostGuest guest, String node) {
    Storage.Volume backup =
        UsableBackups.newest(
            backups(guest.vmid()).stream()
                .filter(one -> !guest.hasTriedBackup() || one.id().equals(guest.source())));
    return backup == null
        ? null
        : SavedConfig.in(
            manager.context().proxmox(), backup.id(), guest.type(), reader(backup.id(), node));
  }

  /** Returns the advice for a guest whose backup didn't work; nothing if it has no older one. */
  List<String> older(int vmid, @Nullable String failed) {
    List<String> ids =
        backups(vmid).stream()
            .filter(Storage.Volume::usableBackup)
            .sorted(Comparator.comparingLong(Storage.Volume::created).reversed())
            .map(Storage.Volume::id)
            .toList();
    return ids.stream()
        .skip(failed == null ? 1 : ids.indexOf(failed) + 1)
        .limit(1)
        .map(id ->
            "to try the backup before it: " + manager.workspace().command("rebuild --backup " + id))
        .toList();
  }
}
